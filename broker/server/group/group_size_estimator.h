#ifndef CONCLAVE_BROKER_SERVER_GROUP_GROUP_SIZE_ESTIMATOR_H_
#define CONCLAVE_BROKER_SERVER_GROUP_GROUP_SIZE_ESTIMATOR_H_

#include <cstddef>
#include <string>
#include <type_traits>

#include "broker/group/classic/classic_group.h"
#include "broker/group/image.h"
#include "broker/group/new_partitions.h"
#include "broker/group/topic_view.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::broker {

// Estimates the memory of one group, and what a request can add to it. A request that only replaces
// state adds nothing, so that a running group keeps working at the limit.
//
// Not thread-safe. Use it only until the group changes.
class GroupSizeEstimator {
 public:
  // `stored` is nullptr if the group has no stored state. `classic` is nullptr if it has no state
  // of the classic protocol.
  GroupSizeEstimator(const std::string& name, const group::Group* stored,
                     const group::ClassicGroup* classic, const group::TopicView& topics);

  StateSize Measure() const;
  static StateSize GrowthByTopics(group::NewPartitions count);

  // Returns the memory that a request can add. Each request type of GroupService needs an overload
  // or an entry in kNeedsNoRoom; otherwise GroupService does not compile.
  StateSize GrowthBy(const v1::MemberMessage& message) const;
  StateSize GrowthBy(const v1::ConsumerHeartbeatRequest& request) const;
  StateSize GrowthBy(const v1::ShareHeartbeatRequest& request) const;
  StateSize GrowthBy(const v1::JoinGroupRequest& request) const;
  StateSize GrowthBy(const v1::SyncGroupRequest& request) const;
  StateSize GrowthBy(const v1::CommitOffsetsRequest& request) const;
  StateSize GrowthBy(const v1::CopyOffsetsRequest& request) const;
  StateSize GrowthBy(const v1::ResetShareOffsetsRequest& request) const;
  StateSize GrowthBy(const v1::ClaimShareProgressRequest& request) const;
  // Returns true if the request increases the number of stored ranges of unfinished records in a
  // partition, and that number is then greater than 16.
  bool AddsRanges(const v1::StoreShareProgressRequest& request) const;
  // True for the request types that skip the memory check. They add no state, or finish work that
  // has begun.
  template <class Request>
  static constexpr bool kNeedsNoRoom = std::is_same_v<Request, v1::ClassicHeartbeatRequest> ||
                                       std::is_same_v<Request, v1::LeaveGroupRequest> ||
                                       std::is_same_v<Request, v1::FetchOffsetsRequest> ||
                                       std::is_same_v<Request, v1::DeleteGroupRequest> ||
                                       std::is_same_v<Request, v1::DeleteOffsetsRequest> ||
                                       std::is_same_v<Request, v1::DescribeShareOffsetsRequest> ||
                                       std::is_same_v<Request, v1::DeleteShareOffsetsRequest> ||
                                       std::is_same_v<Request, v1::EndGroupTransactionRequest> ||
                                       std::is_same_v<Request, v1::StoreShareProgressRequest>;

 private:
  using Names = google::protobuf::RepeatedPtrField<std::string>;

  size_t StoredBytes() const;
  size_t MemberBytes() const;
  size_t ClassicBytes() const;
  // Adds the size of an empty group to `growth` if the request creates the group.
  StateSize WithGroup(StateSize growth) const;
  StateSize GrowthBySubscription(const std::string& member, const Names& topics,
                                 const std::string& pattern) const;
  size_t GrowthByOffset(const PartitionId& id, const std::string& metadata) const;
  size_t GrowthByProgress(const PartitionId& id) const;
  const group::ClassicMember* FindClassicMember(const std::string& id) const;

  const size_t name_bytes_;
  const bool exists_;
  // The stored state of the group; an empty group if the group does not exist.
  const group::Group& stored_;
  const group::ClassicGroup* const classic_;
  const group::TopicView& topics_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_GROUP_SIZE_ESTIMATOR_H_
