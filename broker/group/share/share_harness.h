#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_HARNESS_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_HARNESS_H_

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "broker/group/coordinator_harness.h"
#include "broker/group/share/share_group.h"
#include "broker/group/types.h"
#include "broker/share/progress.h"
#include "broker/share/progress_protos.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

// A fixture with the calls of the share group "g". The topic "t" has two partitions.
class ShareHarness : public testing::Test, public CoordinatorHarness {
 protected:
  ShareHarness() { SetTopic("t", 2); }

  // Calls `method` on the coordinator. Returns an empty response after an error, and while the call
  // waits. code() distinguishes the two cases.
  template <class Response, class Part, class Request>
  Response Call(void (Part::*method)(RequestId, const Request&, Now), Request request) {
    if constexpr (requires { request.group(); }) request.set_group(group_);
    (coordinator->part<Part>().*method)(last_ = NewRequest(), request, now);
    CoordinatorHarness::Run();
    return code() == v1::NONE ? std::get<Response>(ReplyTo(last_)->response) : Response();
  }
  // Returns the error of the last call; nullopt if it has no answer yet.
  std::optional<v1::ErrorCode> code() const {
    const Reply* reply = ReplyTo(last_);
    return reply == nullptr ? std::nullopt : std::optional(ErrorCodeOf(reply->status));
  }

  v1::ShareHeartbeatResponse Heartbeat(const std::string& member, int32_t epoch,
                                       bool reads_all = false) {
    v1::ShareHeartbeatRequest request;
    request.set_member_id(member);
    request.set_member_epoch(epoch);
    request.set_reads_all_partitions(reads_all);
    if (epoch == kJoinEpoch) request.mutable_topics()->add_names("t");
    return Call<v1::ShareHeartbeatResponse>(&ShareMembership::Heartbeat, request);
  }

  v1::ClaimShareProgressResponse Claim(int32_t leader_epoch, std::optional<int64_t> start = 0,
                                       int32_t partition = 0) {
    v1::ClaimShareProgressRequest request;
    request.set_topic_id(P("t", 0).topic.ToBytes());
    request.set_partition(partition);
    request.set_leader_epoch(leader_epoch);
    if (start) request.mutable_start()->set_offset(*start);
    auto response = Call<v1::ClaimShareProgressResponse>(&ShareProgressStore::Claim, request);
    if (response.has_progress()) claim_ = share::ClaimId(response.progress().claim());
    return response;
  }

  // Stores an update of partition 0 with the id from the last Claim(), and returns its result.
  std::optional<v1::ErrorCode> Store(uint64_t number, int64_t end, const share::Pages& pages = {}) {
    v1::StoreShareProgressRequest request;
    auto& update = *request.add_updates();
    update.set_topic_id(P("t", 0).topic.ToBytes());
    *update.mutable_progress() = share::ToProto(share::ProgressUpdate{
        claim_, share::UpdateNumber(number), {Offset(end), LeaderEpoch(0)}, {}, pages});
    const auto response = Call<v1::StoreShareProgressResponse>(&ShareProgressStore::Store, request);
    return code() == v1::NONE ? response.errors(0).code() : code();
  }

  std::optional<v1::ErrorCode> Reset(int64_t start, int32_t partition = 0) {
    v1::ResetShareOffsetsRequest request;
    auto& offset = *request.add_offsets();
    offset.set_topic("t");
    offset.set_partition(partition);
    offset.set_offset(start);
    const auto response = Call<v1::ResetShareOffsetsResponse>(&ShareOffsetAdmin::Reset, request);
    return code() == v1::NONE ? response.offsets(0).error().code() : code();
  }

  v1::DescribeShareOffsetsResponse Offsets(v1::DescribeShareOffsetsRequest request = {}) {
    return Call<v1::DescribeShareOffsetsResponse>(&GroupCoordinator::DescribeShareOffsets,
                                                  std::move(request));
  }

  // These functions return the committed state of the group, and its progress in partition 0.
  const ShareGroup* Stored() const { return coordinator->committed().FindShareGroup(group_); }
  const share::Progress& Progress() { return Stored()->partitions.at(P("t", 0)).progress(); }

  static share::StoredRange Range(int64_t begin, int64_t end) {
    return {{Offset(begin), Offset(end)}};
  }

  std::string group_ = "g";
  share::ClaimId claim_;
  RequestId last_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_HARNESS_H_
