#include "broker/server/fetch/offset_listing.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"

namespace conclave::broker {

namespace {

// Returns the start of the reader's first batch, with its timestamp.
absl::StatusOr<std::optional<log::TimestampedOffset>> FindFirstBatch(log::LogReader& files) {
  ASSIGN_OR_RETURN(const log::LogRead read, files.Read(/*max_bytes=*/1));
  const auto header = ParseBatchHeader(read.batches, 0);
  if (!header) return std::nullopt;
  // A batch that compaction has emptied keeps only its greatest timestamp.
  const bool has_first = header->count > 0 && !header->is_log_append_time();
  return log::TimestampedOffset{header->base_offset,
                                has_first ? header->base_timestamp_ms : header->max_timestamp_ms,
                                header->leader_epoch};
}

}  // namespace

OffsetListing::OffsetListing(const FetchContext& context, v1::ListOffsetsRequest request,
                             const RequestContext& caller,
                             Responder<v1::ListOffsetsResponse> respond,
                             std::function<void()> on_finished)
    : context_(context),
      request_(std::move(request)),
      client_{caller.peer},
      deadline_(caller.deadline),
      respond_(std::move(respond)),
      on_finished_(std::move(on_finished)) {}

void OffsetListing::Advance() {
  while (response_.partitions_size() < request_.partitions_size()) {
    const v1::ListOffsetsPartition& asked = request_.partitions(response_.partitions_size());
    v1::ListOffsetsResult result;
    result.set_topic(asked.topic());
    result.set_topic_id(asked.topic_id());
    result.set_partition(asked.partition());
    result.set_offset(-1);
    result.set_timestamp_ms(-1);
    const absl::Status status = LookUp(asked, result);
    if (search_ != nullptr) return;
    if (!status.ok()) *result.mutable_error() = ErrorFromStatus(status);
    *response_.add_partitions() = std::move(result);
  }
  respond_(std::move(response_));
  std::exchange(on_finished_, nullptr)();
}

absl::Status OffsetListing::LookUp(const v1::ListOffsetsPartition& asked,
                                   v1::ListOffsetsResult& result) {
  std::unique_ptr<Search> finished = std::move(search_);
  ASSIGN_OR_RETURN(const Replica* const found, context_.LeaderFor(asked));
  const Replica& replica = *found;
  const replication::LeaderReplica& leader = *replica.leader();
  result.set_leader_epoch(leader.leader_epoch().value());
  result.set_log_start_offset(replica.reader().start().value());
  result.set_high_watermark(leader.high_watermark().value());
  result.set_log_end_offset(replica.reader().end().value());
  if (const Offset stable = replica.last_stable_offset(); stable < leader.high_watermark())
    result.set_last_stable_offset(stable.value());
  if (request_.with_markers()) {
    // Each list is large, so that repetitions could exhaust the memory.
    constexpr int kMaxMentions = 4;
    if (finished == nullptr && ++marker_lists_[replica.id()] > kMaxMentions)
      return MakeError(v1::INVALID_REQUEST,
                       "the request asks for the markers of this partition too often");
    for (const Offset marker : replica.reader().RecentMarkers(leader.high_watermark()))
      result.add_markers(marker.value());
  }
  if (asked.spec() == v1::OFFSET_SPEC_EARLIEST) {
    const Offset start = replica.reader().start();
    result.set_offset(start.value());
    result.set_offset_leader_epoch(
        replica.reader().EpochOf(start).value_or(leader.leader_epoch()).value());
    return absl::OkStatus();
  }
  if (!leader.IsHighWatermarkCurrent()) {
    return MakeError(v1::OFFSET_NOT_AVAILABLE,
                     absl::StrCat(replica.name(),
                                  ": the leader has just been elected and does not "
                                  "know yet what is committed; try again"));
  }
  if (asked.spec() == v1::OFFSET_SPEC_LATEST) {
    const Offset latest = replica.ReadLimit(request_.read_committed());
    result.set_offset(latest.value());
    const auto epoch =
        latest < leader.high_watermark() ? replica.reader().EpochOf(latest) : std::nullopt;
    result.set_offset_leader_epoch(epoch.value_or(leader.leader_epoch()).value());
    return absl::OkStatus();
  }
  if (!v1::OffsetSpec_IsValid(asked.spec())) {
    return MakeError(v1::INVALID_REQUEST,
                     absl::StrCat("the offset spec ", asked.spec(), " is unknown"));
  }
  return SearchFiles(replica, asked, std::move(finished), result);
}

absl::Status OffsetListing::SearchFiles(const Replica& replica,
                                        const v1::ListOffsetsPartition& asked,
                                        std::unique_ptr<Search> finished,
                                        v1::ListOffsetsResult& result) {
  auto taken = finished == nullptr ? std::nullopt : finished->Take(replica);
  if (!taken) return StartSearch(replica, asked);
  ASSIGN_OR_RETURN(const auto found, *std::move(taken));
  if (found) {
    result.set_offset(found->offset.value());
    result.set_timestamp_ms(found->timestamp_ms);
    result.set_offset_leader_epoch(found->leader_epoch.value());
  } else {
    // The client may continue at the high watermark. Records after this one were not searched.
    result.set_high_watermark(searched_until_.value());
    if (Offset(result.last_stable_offset()) >= searched_until_) result.clear_last_stable_offset();
  }
  return absl::OkStatus();
}

absl::Status OffsetListing::StartSearch(const Replica& replica,
                                        const v1::ListOffsetsPartition& asked) {
  if (context_.executor.clock().Now() >= deadline_) {
    return MakeError(v1::REQUEST_TIMED_OUT,
                     absl::StrCat(replica.name(), ": the time limit has passed before the search"));
  }
  const PartitionReader log = replica.reader();
  searched_until_ = replica.ReadLimit(request_.read_committed());
  const bool is_batch = asked.spec() == v1::OFFSET_SPEC_BATCH;
  const Offset from = std::max(Offset(asked.offset()), log.start());
  if (is_batch && from >= searched_until_) return absl::OkStatus();
  const bool is_max = asked.spec() == v1::OFFSET_SPEC_MAX_TIMESTAMP;
  const int64_t timestamp_ms = is_max ? 0 : asked.timestamp_ms();
  ASSIGN_OR_RETURN(log::LogReader reader,
                   is_batch ? log.BeginRead(from, /*max_bytes=*/1, searched_until_)
                            : log.BeginFindTimestamp(timestamp_ms, searched_until_));
  search_ = std::make_unique<Search>(
      context_.reads, client_, replica, std::move(reader),
      [is_batch, is_max, timestamp_ms](log::LogReader& files) {
        if (is_max) return files.FindMaxTimestamp();
        return is_batch ? FindFirstBatch(files) : files.FindTimestamp(timestamp_ms);
      },
      [this] { Advance(); });
  return absl::OkStatus();
}

}  // namespace conclave::broker
