#include "broker/server/share/progress_claim.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "broker/partition/replica/partition_reader.h"
#include "broker/server/fetch/list_offsets_handler.h"
#include "broker/share/progress_protos.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"
#include "common/network/rpc/responder.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {
namespace {

using ShareStart = ShareGroupConfig::Start;
using ClaimResult = absl::StatusOr<v1::ClaimShareProgressResponse>;

Future<ClaimResult> SendClaim(const ShareContext& context,
                              const v1::ClaimShareProgressRequest& request) {
  const Future<ClaimResult>::Promise answer;
  context.claim(request, [answer](const ClaimResult& response) { answer.Set(response); });
  return answer.future();
}

Future<absl::StatusOr<Offset>> FindStartOffset(const ShareContext& context, PartitionId id,
                                               ShareStart start) {
  v1::ListOffsetsRequest request;
  v1::ListOffsetsPartition& asked = *request.add_partitions();
  asked.set_topic_id(id.topic.ToBytes());
  asked.set_partition(id.index.value());
  if (start.kind == ShareStart::kEarliest) asked.set_spec(v1::OFFSET_SPEC_EARLIEST);
  if (start.kind == ShareStart::kLatest) asked.set_spec(v1::OFFSET_SPEC_LATEST);
  asked.set_timestamp_ms(
      std::max<int64_t>(0, context.Now().wall.unix_millis() - start.age.milliseconds()));
  absl::StatusOr<v1::ListOffsetsResponse> response;
  const Future<bool>::Promise finished;
  ListOffsetsHandler listing(
      context.fetch, std::move(request), {},
      RespondTo<v1::ListOffsetsResponse>([&](auto result) { response = std::move(result); }),
      [finished] { finished.Set(true); });
  listing.Start();
  co_await finished.future();
  CO_RETURN_IF_ERROR(response.status());
  const v1::ListOffsetsResult& found = response->partitions(0);
  CO_RETURN_IF_ERROR(StatusFromError(found.error()));
  co_return Offset(found.offset() >= 0 ? found.offset() : found.high_watermark());
}

// `latest` remembers the end of the log, so that a slow coordinator makes the group skip nothing.
Future<ClaimResult> TryClaim(const ShareContext& context, const std::string& group, PartitionId id,
                             ShareStart start, std::optional<Offset>& latest) {
  CO_ASSIGN_OR_RETURN(const Replica* replica, context.Leader(id));
  if (!latest && replica->leader()->IsHighWatermarkCurrent()) latest = replica->high_watermark();
  v1::ClaimShareProgressRequest request;
  request.set_group(group);
  request.set_topic_id(id.topic.ToBytes());
  request.set_partition(id.index.value());
  request.set_leader_epoch(replica->leader()->leader_epoch().value());
  ClaimResult first = co_await SendClaim(context, request);
  if (!first.ok() || first->has_progress()) co_return first;
  if (first->is_new_partition()) start.kind = ShareStart::kEarliest;
  CO_ASSIGN_OR_RETURN(Offset offset, co_await FindStartOffset(context, id, start));
  if (start.kind == ShareStart::kLatest) offset = latest.value_or(offset);
  CO_ASSIGN_OR_RETURN(replica, context.Leader(id));
  *request.mutable_start() = share::ToProto(PositionInLog(*replica, offset));
  co_return co_await SendClaim(context, request);
}

}  // namespace

share::LogPosition PositionInLog(const Replica& replica, Offset offset) {
  return {offset, replica.reader().EpochOf(offset - 1).value_or(replica.leader()->leader_epoch())};
}

share::LogPosition LastCommonPosition(const Replica& replica, share::LogPosition end) {
  const PartitionReader log = replica.reader();
  if (end.epoch < LeaderEpoch(0)) return PositionInLog(replica, std::min(end.offset, log.end()));
  const Offset limit = log.EndOfEpoch(end.epoch).end;
  return limit < end.offset ? PositionInLog(replica, limit) : end;
}

Future<absl::StatusOr<share::Progress>> ClaimAtCoordinator(const ShareContext& context,
                                                           std::string group, PartitionId id,
                                                           ShareStart start) {
  const MonotonicTime deadline = context.Now().mono + Duration::Seconds(30);
  std::optional<Offset> latest;
  for (Backoff backoff(Duration::Milliseconds(20), Duration::Milliseconds(300));;) {
    const ClaimResult result = co_await TryClaim(context, group, id, start, latest);
    if (result.ok()) co_return share::FromProto(result->progress());
    if (!IsRetriable(result.status()) || context.Now().mono >= deadline) co_return result.status();
    co_await Delay(context.executor(), backoff.Next());
  }
}

}  // namespace conclave::broker
