#ifndef CONCLAVE_CLIENT_GROUP_GROUP_ADMIN_H_
#define CONCLAVE_CLIENT_GROUP_GROUP_ADMIN_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "client/admin/cluster_caller.h"
#include "client/group/coordinator_caller.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::client {

// Describes, lists and deletes consumer groups and share groups, and sets and deletes their
// offsets. Requests for one group go to its coordinator.
//
// Methods may be called from any thread. `done` is called once, on the executor, unless the
// executor stops before. Destroy the object on the executor, or after the executor has stopped. The
// transport and the executor must outlive it.
class GroupAdmin {
 public:
  struct Options {
    // Addresses of one or more brokers, as host:port.
    std::vector<std::string> bootstrap;
    // The time limit of a request, including all retries.
    Duration timeout = Duration::Seconds(30);
    // How long the client waits for the answer of one broker.
    Duration attempt_timeout = Duration::Seconds(5);
  };

  struct AvailableGroups {
    v1::ListGroupsResponse response;
    // The error of each broker whose groups are missing, by broker id. The id -1 stands for the
    // groups that have no coordinator.
    std::map<int32_t, absl::Status> failures;
  };

  template <class Response>
  using Done = absl::AnyInvocable<void(absl::StatusOr<Response>)>;

  GroupAdmin(Options options, Transport& transport, Executor& executor, const Random& random);

  // Describes a group. Fails with GROUP_ID_NOT_FOUND if the group does not exist. Retries after
  // retriable errors, and returns the last one at the time limit.
  void Describe(std::string group, Done<v1::GroupDescription> done);

  // Sets the committed offsets of a group that has no members. Creates the group if it does not
  // exist. Fails with NON_EMPTY_GROUP if the group has members. The response contains an error for
  // each partition that failed; the other offsets are set nevertheless. If the error of a partition
  // is retriable, the client retries, and the whole call fails with this error at the time limit.
  void SetOffsets(std::string group, std::vector<v1::OffsetCommit> offsets,
                  Done<v1::CommitOffsetsResponse> done);

  // Deletes a group and its committed offsets. Fails with NON_EMPTY_GROUP if the group has members,
  // and with GROUP_ID_NOT_FOUND if it does not exist. GROUP_ID_NOT_FOUND is also returned if the
  // answer to a first, successful attempt was lost.
  void Delete(std::string group, Done<v1::DeleteGroupResponse> done);

  // Deletes committed offsets of topics that no member of the group reads (KIP-496); see
  // group.proto. If the answer to a first attempt was lost, the response lacks the offsets that it
  // deleted.
  void DeleteOffsets(v1::DeleteOffsetsRequest request, Done<v1::DeleteOffsetsResponse> done);

  // Lists the groups of all brokers that are not fenced, sorted by name. Fails if one of these
  // brokers does not answer, because an incomplete list would look complete.
  void List(v1::ListGroupsRequest request, Done<v1::ListGroupsResponse> done);

  // Lists groups like List(), but skips the brokers that still fail after `attempt_timeout`. Fails
  // only if the cluster does not return its list of brokers.
  void ListAvailable(v1::ListGroupsRequest request, Done<AvailableGroups> done);

  // These methods show, set and delete the progress of a share group; see share.proto.
  // ResetShareOffsets and DeleteShareOffsets fail with NON_EMPTY_GROUP if the group has members.
  // Check the error of each item, too.
  void DescribeShareOffsets(v1::DescribeShareOffsetsRequest request,
                            Done<v1::DescribeShareOffsetsResponse> done);
  void ResetShareOffsets(v1::ResetShareOffsetsRequest request,
                         Done<v1::ResetShareOffsetsResponse> done);
  void DeleteShareOffsets(v1::DeleteShareOffsetsRequest request,
                          Done<v1::DeleteShareOffsetsResponse> done);

 private:
  struct Listing;

  CoordinatorCaller& CallerOf(const std::string& group);
  template <class Request, class Response>
  void CallCoordinator(const Method<Request, Response>& method, Request request,
                       Done<Response> done, absl::Status (*check)(const Response&) = nullptr);
  void StartListing(v1::ListGroupsRequest request, Duration retry_time, Done<AvailableGroups> done);
  void TryListing(std::shared_ptr<Listing> listing);
  void ListAt(std::shared_ptr<Listing> listing, const v1::DescribeClusterResponse& cluster);
  void Listed(std::shared_ptr<Listing> listing);

  const Options options_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  ClusterCaller cluster_;
  // The objects that send requests to each group's coordinator, by group id.
  std::map<std::string, std::unique_ptr<CoordinatorCaller>> callers_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_GROUP_ADMIN_H_
