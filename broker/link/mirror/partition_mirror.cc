#include "broker/link/mirror/partition_mirror.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/link/mirror/alignment.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/mirror/gap_limits.h"
#include "broker/link/mirror/record_comparison.h"
#include "broker/link/source/source_fetcher.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_settings.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/data/config/topic_config.h"
#include "common/data/link/followed_settings.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "glog/logging.h"

namespace conclave::link {
namespace {

constexpr int64_t kRecordsToCheck = 32;
// A deposed leader of the source may report an old end, until the metadata names the new leader.
constexpr Duration kShortSourcePatience = Duration::Seconds(15);
// A mirror counts as complete if it has had all records within this time.
constexpr Duration kCompleteMirrorAge = Duration::Seconds(2);
// The mirror stores its completion time in the metadata at most this often, even if
// `delete.retention.ms` is small.
constexpr Duration kMinRenewalInterval = Duration::Seconds(15);

// The source may have begun to compact while the link was not following it. The checks for
// differences and for missed tombstones must not use the old settings.
Future<absl::Status> CheckCompactionSettings(const SourceAndMirror& logs) {
  const std::string& topic = logs.leader.topic;
  if (logs.log.start == logs.log.end) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const auto settings, co_await ReadSettings(logs.source, logs.leader.endpoint,
                                                                 SettingsOwner::kTopic, {topic}));
  CO_RETURN_IF_ERROR(settings.at(topic).status());
  CO_ASSIGN_OR_RETURN(const FollowedSettings followed, FollowSettings(settings.at(topic)->values));
  const auto compaction = ResolveTopicConfig(followed.values, 1).compaction;
  if (!compaction || (logs.log.tombstone_retention &&
                      *logs.log.tombstone_retention <= compaction->delete_retention))
    co_return absl::OkStatus();
  co_return MakeError(v1::NOT_READY,
                      "the link has not copied the source's new settings for compaction yet");
}

}  // namespace

v1::CopyReport PartitionMirror::Report() const {
  const MirrorLogState log = target_.Describe().value_or(MirrorLogState());
  v1::CopyReport report;
  progress_.AddTo(report, log.committed, Now());
  retries_.AddTo(report, Now());
  if (agreed_source_epoch_ && MayCopy()) report.set_agreed_source_epoch(*agreed_source_epoch_);
  report.set_copied_start(std::max(log.start.value(), target_.record().begin_offset()));
  const v1::ErrorCode code = ErrorCodeOf(retries_.failure());
  report.set_is_gone_at_source(code == v1::UNKNOWN_TOPIC_OR_PARTITION ||
                               code == v1::UNKNOWN_TOPIC_ID);
  report.set_is_replicated(log.is_replicated);
  return report;
}

void PartitionMirror::ReleaseStart(Offset offset) {
  const auto log = target_.Describe();
  if (!log.ok() || !agreed_source_epoch_ || !MayCopy()) return;
  start_hold_.Release(offset);
  FollowStart(*log);
}

void PartitionMirror::FollowStart(const MirrorLogState& log) {
  start_hold_.Release(Offset(target_.record().begin_offset()));
  const Offset start = start_hold_.AllowedStart(progress_.source_start(), Now());
  if (start > log.start) target_.RequestStart(start);
}

Future<bool> PartitionMirror::Run() {
  for (;;) {
    const absl::Status result = co_await (stop_ && !target_.is_paused() ? StoreStop() : Attempt());
    agreed_source_epoch_.reset();
    if (retries_.Note(result, Now()))
      LOG(WARNING) << setup_.topic << "-" << setup_.partition
                   << ": the link cannot copy, and keeps trying: " << result.message();
    co_await Delay(setup_.executor, retries_.Pause(Now()));
    // An idle partition asks for the end of the source every ten seconds, to report its lag.
    for (int i = 0; i < 20 && IsIdle(); ++i)
      co_await Delay(setup_.executor, Duration::Milliseconds(500));
  }
}

Future<absl::Status> PartitionMirror::Attempt() {
  const v1::LinkedPartitionRecord record = target_.record();
  CO_ASSIGN_OR_RETURN(const std::shared_ptr<SourceConnectionPool> source, setup_.source());
  CO_ASSIGN_OR_RETURN(const SourceAndMirror logs,
                      co_await SourceAndMirror::Open(source->cluster(), target_, setup_.topic,
                                                     setup_.source_topic_id, setup_.partition));
  progress_.OnListed(logs.bounds, Now());
  NoteTombstoneRetention(logs.log);
  if (IsIdle() || target_.record().version() != record.version()) co_return absl::OkStatus();
  std::shared_ptr<const void> turn = co_await source->AwaitTurnToCompare();
  if (record.state() == v1::COPY_STATE_COPYING) {
    const std::optional<MonotonicTime> complete_at = progress_.complete_at();
    if (!complete_at || Now() - *complete_at > kCompleteMirrorAge)
      CO_RETURN_IF_ERROR(co_await CheckCompactionSettings(logs));
    CO_RETURN_IF_ERROR(co_await CheckSource(*source, logs));
    turn.reset();
    CO_RETURN_IF_ERROR(co_await FollowSourceEpoch(logs));
    if (!MayCopy()) co_return absl::OkStatus();
    CO_ASSIGN_OR_RETURN(const bool is_distant, co_await ApproachSourceStart(logs));
    if (is_distant) co_return absl::OkStatus();
    co_return co_await Follow(*source, logs);
  }
  // Another replica may still have records that the comparison would not see.
  if (!logs.log.is_replicated && logs.log.end > Offset(0))
    co_return MakeError(v1::NOT_ENOUGH_REPLICAS,
                        "the leader waits until its followers are in sync");
  CO_ASSIGN_OR_RETURN(v1::LinkedPartitionRecord next, co_await PlanAlignment(logs, record));
  turn.reset();
  last_copied_epoch_.reset();
  start_hold_ = {};
  next.clear_skipped_end();
  next.clear_source_epoch();
  co_return co_await target_.Store(std::move(next));
}

Future<absl::Status> PartitionMirror::CheckSource(SourceConnectionPool& source,
                                                  const SourceAndMirror& logs) {
  const Offset needed = std::max(logs.log.end, Offset(target_.record().begin_offset()));
  if (logs.bounds.end < needed) {
    const std::string difference =
        absl::StrCat("the source ends at offset ", logs.bounds.end.value(),
                     ", but the copy ends at offset ", needed.value());
    if (!source_is_short_since_) source_is_short_since_ = Now();
    if (Now() - *source_is_short_since_ < kShortSourcePatience)
      co_return MakeError(v1::NOT_READY, difference);
    // This fails, or finds a newer epoch, if the broker that has answered is cut off from the
    // others.
    CO_RETURN_IF_ERROR(co_await logs.source.RefreshFromAll());
    CO_ASSIGN_OR_RETURN(
        const auto newest,
        logs.source.metadata()->GetLeader(setup_.topic, setup_.source_topic_id, setup_.partition));
    co_return newest.epoch == logs.leader.epoch ? StopAsDiverged(difference)
                                                : MakeError(v1::NOT_READY, difference);
  }
  source_is_short_since_.reset();
  if (logs.bounds.start > std::max(needed, Offset(target_.record().skipped_end())))
    CO_RETURN_IF_ERROR(co_await SkipOrStop(source, logs, needed));
  CO_ASSIGN_OR_RETURN(const RecordComparison ends,
                      co_await logs.CompareEnds(kRecordsToCheck, last_copied_epoch_));
  if (!ends.difference().empty()) co_return StopAsDiverged(ends.difference());
  // Compaction removes the last record of a log only if that is an old tombstone. But the copy may
  // end with a gap from a replica of the source that had compacted more than the current leader.
  const Offset from = std::max(logs.log.tombstones_removed_below, logs.common_start());
  if (!ends.last_uncopied() || *ends.last_uncopied() < from) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const std::optional<Offset> lacking,
                      co_await logs.FindRecordWithoutSuccessor(std::max(from, ends.agreed_end())));
  if (!lacking) co_return absl::OkStatus();
  co_return StopAsDiverged(absl::StrCat("the copy lacks the record at offset ", lacking->value()));
}

// A comparison of records is not enough, because compaction may already have removed the records
// that the source has written in place of the truncated ones.
Future<absl::Status> PartitionMirror::FollowSourceEpoch(const SourceAndMirror& logs) {
  v1::LinkedPartitionRecord record = target_.record();
  if (!logs.log.tombstone_retention || !logs.log.has_cut_level) {
    if (!record.has_source_epoch()) co_return absl::OkStatus();
    record.clear_source_epoch();
    co_return co_await target_.Store(std::move(record));
  }
  if (record.has_source_epoch()) {
    if (record.source_epoch() >= logs.leader.epoch) co_return absl::OkStatus();
    CO_ASSIGN_OR_RETURN(const Offset end,
                        co_await ReadEndOfEpoch(logs.source, logs.leader, record.source_epoch()));
    if (end >= Offset(0) && std::max(end, logs.common_start()) < logs.log.end)
      co_return StopAsDiverged(
          absl::StrCat("the source has replaced the records from offset ", end.value(), " on"));
  }
  record.set_source_epoch(logs.leader.epoch);
  co_return co_await target_.Store(std::move(record));
}

// Kafka Streams deletes the records of its repartition topics as soon as it has read them. Other
// topics may have readers without a group, which would pass the gap without an error.
Future<absl::Status> PartitionMirror::SkipOrStop(SourceConnectionPool& source,
                                                 const SourceAndMirror& logs, Offset needed) {
  const std::string deletion =
      absl::StrCat("the source has deleted the offsets ", needed.value(), " to ",
                   logs.bounds.start.value() - 1, " before the link has copied them. ");
  const SourcePartition partition(setup_.topic, setup_.partition);
  bool is_consumed = false;
  if (logs.log.has_cut_level && setup_.topic.ends_with("-repartition")) {
    CO_ASSIGN_OR_RETURN(const auto readers, co_await target_.ListGroups());
    CO_ASSIGN_OR_RETURN(is_consumed,
                        co_await source.HaveGroupsPassed(partition, logs.bounds.start, readers));
  }
  if (!is_consumed)
    co_return Stop(v1::COPY_STATE_OVERTAKEN, deletion +
                                                 "'conclave link repair' continues without them, "
                                                 "and deletes the earlier records here, too");
  LOG(WARNING) << setup_.topic << "-" << setup_.partition << ": " << deletion
               << "The link continues, because all groups of the source have read them";
  v1::LinkedPartitionRecord record = target_.record();
  record.set_skipped_end(logs.bounds.start.value());
  co_return co_await target_.Store(std::move(record));
}

Future<absl::Status> PartitionMirror::Follow(SourceConnectionPool& source,
                                             const SourceAndMirror& logs) {
  const std::shared_ptr<SourceFetcher> queue = source.QueueOf(logs.leader.endpoint);
  size_t largest_batch = 0;
  // The leader has fetched `bytes` since the log ended at `mark`. It waits for the commit of that
  // offset before it exceeds its limit, so fetching and replication overlap.
  size_t bytes = 0;
  Offset mark = logs.log.end;
  for (Offset from = std::max(logs.log.end, logs.bounds.start);;) {
    const size_t limit = std::max(source.BytesOfPartition(), largest_batch);
    CO_ASSIGN_OR_RETURN(const FetchedRecords fetched,
                        co_await queue->Fetch({logs.leader, from, static_cast<int32_t>(limit)}));
    if (!MayCopy() || setup_.source().value_or(nullptr).get() != &source)
      co_return absl::OkStatus();
    CO_ASSIGN_OR_RETURN(const size_t largest, co_await Append(fetched, from));
    largest_batch = std::max(largest_batch, largest);
    agreed_source_epoch_ = logs.leader.epoch;
    retries_.Note(absl::OkStatus(), Now());
    CO_ASSIGN_OR_RETURN(const MirrorLogState log, target_.Describe());
    from = std::max(from, log.end);
    FollowStart(log);
    if (bytes += fetched.batches.size(); bytes >= limit / 2) {
      CO_RETURN_IF_ERROR(co_await target_.AwaitCommit(std::exchange(mark, log.end)));
      bytes = 0;
    }
    // A deposed leader of the source may go on answering without an error.
    logs.source.RefreshIfOld();
    CO_ASSIGN_OR_RETURN(
        const auto newest,
        logs.source.metadata()->GetLeader(setup_.topic, setup_.source_topic_id, setup_.partition));
    if (newest.epoch > logs.leader.epoch) co_return absl::OkStatus();
  }
}

Future<absl::StatusOr<size_t>> PartitionMirror::Append(const FetchedRecords& fetched, Offset from) {
  CHECK(MayCopy());
  setup_.fetched_bytes += fetched.batches.size();
  if (fetched.bounds.end < from || fetched.bounds.start > from)
    co_return MakeError(v1::NOT_READY, "the source does not have offset ", from.value());
  CO_ASSIGN_OR_RETURN(const MirrorLogState log, target_.Describe());
  CO_ASSIGN_OR_RETURN(const BatchRange range, CommittedBatches(fetched, from));
  progress_.OnFetched(fetched.bounds, log.committed, fetched.batches.size(), Now());
  CO_RETURN_IF_ERROR(CheckTombstones(log, range.has_gaps));
  const auto& markers = target_.record().rewind().markers();
  if (log.open_transaction && (markers.empty() || markers.rbegin()->size() < kBatchHeaderBytes ||
                               ParseBatchHeader(*markers.rbegin()).base_offset < log.end))
    co_return StopAsDiverged(
        absl::StrCat("the copy has an open transaction at offset ", log.open_transaction->value()));
  // The source may start within a batch. The gap before that batch ends at an offset that is not
  // known until the batch arrives.
  if (range.end == log.end || (range.end == from && from < fetched.bounds.end)) co_return 0;
  CO_RETURN_IF_ERROR(CheckGapSize(log, fetched.bounds.start, range.end));
  auto batches = BatchesToAppend(range, log.end, fetched.bounds.start, target_.record().rewind());
  if (ErrorCodeOf(batches.status()) == v1::LOG_TRUNCATED)
    co_return StopAsDiverged(std::string(batches.status().message()));
  CO_RETURN_IF_ERROR(batches.status());
  size_t largest = 0;
  for (const ProducedBatch& batch : range.batches) {
    largest = std::max(largest, batch.bytes.size());
    last_copied_epoch_ = std::max(last_copied_epoch_, std::optional(batch.header.leader_epoch));
  }
  CO_RETURN_IF_ERROR(co_await target_.Append(*std::move(batches)));
  co_return largest;
}

void PartitionMirror::NoteTombstoneRetention(const MirrorLogState& log) {
  if (log.tombstone_retention)
    lowest_retention_ms_ = std::min(lowest_retention_ms_, log.tombstone_retention->milliseconds());
}

// The source removes a tombstone no earlier than `delete.retention.ms` after it was written.
absl::Status PartitionMirror::CheckTombstones(const MirrorLogState& log, bool has_gaps) {
  const v1::LinkedPartitionRecord& record = target_.record();
  // If the source ends compaction, the check continues until the mirror has caught up.
  const bool was_compacted =
      lowest_retention_ms_ != INT64_MAX ||
      (record.has_tombstone_retention_ms() && record.tombstone_retention_ms() != INT64_MAX);
  if (!log.tombstone_retention && !was_compacted) return absl::OkStatus();
  if (log.end <= std::max(log.start, Offset(record.begin_offset()))) empty_at_ = Now();
  const int64_t now_ms = setup_.executor.clock().WallNow().unix_millis();
  const std::optional<MonotonicTime> complete_at = std::max(progress_.complete_at(), empty_at_);
  const int64_t complete_ms =
      complete_at ? now_ms - (Now() - *complete_at).milliseconds() : record.complete_unix_ms();
  // A higher setting does not bring back the tombstones that the source has removed under a lower
  // one.
  if (complete_at && Now() - *complete_at < kCompleteMirrorAge) lowest_retention_ms_ = INT64_MAX;
  NoteTombstoneRetention(log);
  if (has_gaps && now_ms - complete_ms > lowest_retention_ms_) {
    return Stop(v1::COPY_STATE_MISSED_TOMBSTONES,
                "the copy has been behind for longer than delete.retention.ms, so it may keep keys "
                "that the source has deleted. Raise that setting at the source. 'conclave link "
                "repair' then copies the partition again");
  }
  // The next leader needs this time. If the controller does not store it, a later fetch tries
  // again.
  const bool has_changed =
      log.has_cut_level && lowest_retention_ms_ != record.tombstone_retention_ms();
  const int64_t interval_ms =
      std::max(lowest_retention_ms_ / 4, kMinRenewalInterval.milliseconds());
  if ((has_changed || complete_ms - interval_ms > record.complete_unix_ms()) &&
      (!renewal_ || renewal_->is_ready())) {
    v1::LinkedPartitionRecord renewed = record;
    renewed.set_complete_unix_ms(complete_ms);
    if (has_changed) renewed.set_tombstone_retention_ms(lowest_retention_ms_);
    renewal_.emplace(target_.Store(std::move(renewed)));
  }
  return absl::OkStatus();
}

absl::Status PartitionMirror::Stop(v1::CopyState state, const std::string& problem) {
  CHECK(IsStopped(state));
  LOG(ERROR) << setup_.topic << "-" << setup_.partition << ": the link stops: " << problem;
  stop_.emplace(state, problem);
  source_is_short_since_.reset();
  return MakeError(v1::LOG_TRUNCATED, problem);
}

absl::Status PartitionMirror::StopAsDiverged(const std::string& difference) {
  return Stop(v1::COPY_STATE_DIVERGED,
              difference +
                  ". The source was truncated, for example by an unclean election, or has switched "
                  "compaction off. 'conclave link "
                  "repair' sets the differing records aside and continues; 'conclave link promote "
                  "--force' keeps them instead");
}

Future<absl::Status> PartitionMirror::StoreStop() {
  CHECK(stop_);
  v1::LinkedPartitionRecord record = target_.record();
  if (record.state() == v1::COPY_STATE_COPYING) {
    record.set_state(stop_->first);
    record.set_problem(stop_->second);
    CO_RETURN_IF_ERROR(co_await target_.Store(std::move(record)));
  }
  stop_.reset();
  co_return absl::OkStatus();
}

}  // namespace conclave::link
