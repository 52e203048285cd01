#include "broker/server/fetch/list_offsets_handler.h"

#include <algorithm>
#include <utility>

#include "broker/partition/replica/partition_reader.h"
#include "broker/replication/types.h"
#include "broker/server/bucket/tier_reads.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"

namespace conclave::broker {

namespace {

// Returns the start of the reader's first batch, with its timestamp.
absl::StatusOr<std::optional<log::TimestampedOffset>> FindFirstBatch(log::LogReader& files) {
  ASSIGN_OR_RETURN(const log::LogRead read, files.Read(/*max_bytes=*/1));
  return StartOfFirstBatch(read.batches);
}

constexpr Duration kTimeForTierSearch = Duration::Seconds(5);
// A request searches the bucket for this many of its next partitions at the same time.
constexpr int kTierSearchesAhead = 16;

bool NeedsTierSearch(const Replica& replica, const v1::ListOffsetsPartition& asked) {
  const Offset local_start = replica.reader().local_start();
  const bool is_local =
      asked.spec() == v1::OFFSET_SPEC_BATCH && Offset(asked.offset()) >= local_start;
  return !is_local && replica.reader().start() != local_start;
}

}  // namespace

ListOffsetsHandler::ListOffsetsHandler(const FetchContext& context, v1::ListOffsetsRequest request,
                                       const RequestContext& caller,
                                       Responder<v1::ListOffsetsResponse> respond,
                                       std::function<void()> on_finished)
    : context_(context),
      request_(std::move(request)),
      client_{caller.peer},
      deadline_(caller.deadline),
      respond_(std::move(respond)),
      on_finished_(std::move(on_finished)) {}

void ListOffsetsHandler::Advance() {
  while (response_.partitions_size() < request_.partitions_size()) {
    const v1::ListOffsetsPartition& asked = request_.partitions(response_.partitions_size());
    v1::ListOffsetsResult result;
    result.set_topic(asked.topic());
    result.set_topic_id(asked.topic_id());
    result.set_partition(asked.partition());
    result.set_offset(-1);
    result.set_timestamp_ms(-1);
    const absl::Status status = LookUp(asked, result);
    if (IsWaiting()) return;
    tier_search_.reset();
    searches_ahead_.erase(response_.partitions_size());
    if (!status.ok()) *result.mutable_error() = ErrorFromStatus(status);
    *response_.add_partitions() = std::move(result);
  }
  respond_(std::move(response_));
  std::exchange(on_finished_, nullptr)();
}

absl::Status ListOffsetsHandler::LookUp(const v1::ListOffsetsPartition& asked,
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
    const EpochStarts starts = replica.reader().RecentEpochStarts();
    result.mutable_epoch_starts()->insert(starts.begin(), starts.end());
  }
  if (asked.spec() == v1::OFFSET_SPEC_LATEST_TIERED) {
    if (!replica.metadata().tier.HasRecords()) return absl::OkStatus();
    result.set_offset(replica.metadata().tier.end().value() - 1);
    result.set_offset_leader_epoch(replica.metadata().tier.pointer.end_epoch());
    return absl::OkStatus();
  }
  if (asked.spec() == v1::OFFSET_SPEC_EARLIEST || asked.spec() == v1::OFFSET_SPEC_EARLIEST_LOCAL) {
    const PartitionReader log = replica.reader();
    const Offset start = asked.spec() == v1::OFFSET_SPEC_EARLIEST ? log.start() : log.local_start();
    result.set_offset(start.value());
    // The disk does not know the epochs of records that are only in the bucket.
    const LeaderEpoch otherwise =
        start < log.local_start() ? replication::kNoEpoch : leader.leader_epoch();
    result.set_offset_leader_epoch(log.EpochOf(start).value_or(otherwise).value());
    return absl::OkStatus();
  }
  if (!leader.IsHighWatermarkCurrent()) {
    return MakeError(v1::OFFSET_NOT_AVAILABLE, replica.name(),
                     ": the leader has just been elected and does not "
                     "know yet what is committed; try again");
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
    return MakeError(v1::INVALID_REQUEST, "the offset spec ", asked.spec(), " is unknown");
  }
  return SearchFiles(replica, asked, std::move(finished), result);
}

absl::Status ListOffsetsHandler::SearchFiles(const Replica& replica,
                                             const v1::ListOffsetsPartition& asked,
                                             std::unique_ptr<Search> finished,
                                             v1::ListOffsetsResult& result) {
  ASSIGN_OR_RETURN(auto found, FindInTier(replica, asked));
  if (IsWaiting()) return absl::OkStatus();
  if (!found || asked.spec() == v1::OFFSET_SPEC_MAX_TIMESTAMP) {
    auto taken = finished == nullptr ? std::nullopt : finished->Take(replica);
    if (!taken) return StartSearch(replica, asked);
    ASSIGN_OR_RETURN(const auto local, *std::move(taken));
    if (local && (!found || local->timestamp_ms > found->timestamp_ms)) found = local;
  }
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

absl::Status ListOffsetsHandler::CheckDeadline(const Replica& replica) const {
  if (context_.executor.clock().Now() < deadline_) return absl::OkStatus();
  return MakeError(v1::REQUEST_TIMED_OUT, replica.name(),
                   ": the time limit has passed before the search");
}

bool ListOffsetsHandler::TierSearch::Covers(const Replica& replica) const {
  return id == replica.id() && start == replica.metadata().tier.start() &&
         end >= replica.reader().local_start();
}

ListOffsetsHandler::TierSearch ListOffsetsHandler::StartTierSearch(
    const Replica& replica, const v1::ListOffsetsPartition& asked) const {
  const PartitionTier& tier = replica.metadata().tier;
  return {replica.id(), tier.start(), tier.end(),
          SearchTier(*context_.bucket, context_.executor, context_.bucket_id(), replica.id(),
                     tier.pointer, asked)};
}

void ListOffsetsHandler::SearchAhead(v1::OffsetSpec spec) {
  const int next = response_.partitions_size() + 1;
  const int end = std::min(next + kTierSearchesAhead, request_.partitions_size());
  for (int i = next; i < end; ++i) {
    const v1::ListOffsetsPartition& asked = request_.partitions(i);
    if (asked.spec() != spec || searches_ahead_.contains(i)) continue;
    const absl::StatusOr<const Replica*> replica = context_.LeaderFor(asked);
    if (replica.ok() && NeedsTierSearch(**replica, asked))
      searches_ahead_.emplace(i, StartTierSearch(**replica, asked));
  }
}

absl::StatusOr<std::optional<log::TimestampedOffset>> ListOffsetsHandler::FindInTier(
    const Replica& replica, const v1::ListOffsetsPartition& asked) {
  if (!NeedsTierSearch(replica, asked)) return std::nullopt;
  if (tier_search_ && tier_search_->Covers(replica)) return *tier_search_->result;
  RETURN_IF_ERROR(CheckDeadline(replica));
  if (has_given_up_bucket_)
    return MakeError(v1::STORAGE_ERROR, replica.name(),
                     ": the search needs the bucket, which does not answer in time; try again");
  const uint64_t number = ++tier_searches_;
  auto ahead = searches_ahead_.extract(response_.partitions_size());
  if (!ahead.empty() && ahead.mapped().Covers(replica)) {
    tier_search_.emplace(std::move(ahead.mapped()));
  } else {
    tier_search_.emplace(StartTierSearch(replica, asked));
  }
  SearchAhead(asked.spec());
  if (tier_search_->running.is_ready()) {
    tier_search_->result = tier_search_->running.Take();
    return *tier_search_->result;
  }
  const auto resume = [this, number] {
    if (number != tier_searches_ || !tier_search_ || tier_search_->result) return;
    has_given_up_bucket_ = !tier_search_->running.is_ready();
    if (has_given_up_bucket_) {
      tier_search_.reset();
    } else {
      tier_search_->result = tier_search_->running.Take();
    }
    Advance();
  };
  tier_search_->running.OnReady(
      [this, resume] { context_.executor.Post(lifetime_.Guard(resume)); });
  context_.executor.PostAfter(kTimeForTierSearch, lifetime_.Guard(resume));
  return std::nullopt;
}

absl::Status ListOffsetsHandler::StartSearch(const Replica& replica,
                                             const v1::ListOffsetsPartition& asked) {
  RETURN_IF_ERROR(CheckDeadline(replica));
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
