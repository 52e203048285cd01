#include "broker/log/changes/log_truncation.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "broker/log/changes/log_loader.h"
#include "broker/log/changes/segment_replacement.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {

LogTruncation::LogTruncation(const LogFiles& log, DurabilityTracker& durability)
    : log_(log.Clone()),
      journal_(durability.journal()),
      id_(durability.log()),
      synced_(durability.synced()),
      recoverable_(durability.recoverable()) {
  durability.IgnoreRunningSync();
}

absl::Status LogTruncation::TruncateTo(Offset offset) {
  if (log_.unfinished_reset)
    return ResetTo(log_.unfinished_reset->to, log_.unfinished_reset->producers);
  if (log_.unfinished_cut) offset = std::min(offset, *log_.unfinished_cut);
  if (offset >= log_.log_end() && !log_.unfinished_cut) return absl::OkStatus();
  // The leader's log differs even in deleted records, so the follower must copy the whole log.
  if (offset < log_.start) return ResetTo(Offset(0), {});
  // Compaction has removed older values in favour of the records that must be truncated. Only the
  // leader still has these values.
  if (offset < log_.compaction.end) return ResetTo(Offset(0), {});
  RETURN_IF_ERROR(FinishReplacement());
  // If `offset` is in the middle of a batch, remove the whole batch.
  Offset end = offset;
  RETURN_IF_ERROR(log_.SegmentOf(offset).VisitBatchOf(
      offset, [&end](const BatchHeader& header) { end = header.base_offset; }));
  // If that batch contains the log start, no records remain, and the log becomes empty there.
  if (end < log_.start) return ResetTo(log_.start, log_.derived->producers().Below(end));
  LOG(INFO) << log_.directory << ": truncates the log from offset " << log_.log_end() << " to "
            << end;
  if (end < recoverable_) {
    // After an earlier truncation or reset, the stored recovery point may still be too high.
    RETURN_IF_ERROR(Announce(log_.truncation_announced ? std::min(end, synced_) : end));
  }
  RETURN_IF_ERROR(TruncateJournal(end, end));
  log_.unfinished_cut = end;
  ASSIGN_OR_RETURN(const bool must_replay, log_.derived->TruncateTo(end));
  log_.must_replay_producers = log_.must_replay_producers || must_replay;
  RETURN_IF_ERROR(Cut(end));
  if (log_.must_replay_producers) {
    RETURN_IF_ERROR(ReplayProducers());
  }
  log_.unfinished_cut.reset();
  return absl::OkStatus();
}

absl::Status LogTruncation::FinishReplacement() {
  if (!log_.unfinished_replacement) return absl::OkStatus();
  SegmentReplacement replacement(log_, log_.unfinished_replacement->first,
                                 log_.unfinished_replacement->second);
  const absl::Status result = replacement.Run();
  replacement.ApplyTo(log_);
  return replacement.IsFatal(result) ? Fail(result) : result;
}

absl::Status LogTruncation::Announce(Offset recovery_point) {
  RETURN_IF_ERROR(AnnounceTruncation(*log_.fs, log_.directory, recovery_point));
  log_.truncation_announced = true;
  return absl::OkStatus();
}

absl::Status LogTruncation::TruncateJournal(Offset from, Offset end) {
  if (journal_ != nullptr) {
    RETURN_IF_ERROR(journal_->Truncate(id_, from));
  }
  durable_end_ = end;
  return absl::OkStatus();
}

// Deletes the newest segment first, so that a crash never leaves a gap. The deletions are durable
// before the remaining segment can get new batches.
absl::Status LogTruncation::Cut(Offset offset) {
  has_begun_to_cut_ = true;
  bool has_removed = false;
  // A segment that compaction reads must never become the newest one again.
  while (log_.segments.size() > 1 && log_.active().base_offset() >= offset &&
         log_.active().base_offset() > log_.compaction.end) {
    RETURN_IF_ERROR(log_.active().Remove(*log_.fs));
    log_.segments.pop_back();
    log_.active_since.reset();
    has_removed = true;
  }
  if (has_removed) {
    RETURN_IF_ERROR(log_.fs->SyncDirectory(log_.directory));
  }
  RETURN_IF_ERROR(log_.active().TruncateTo(offset));
  // Sync the truncation before anything is appended. Otherwise a power loss could restore removed
  // batches below new ones in a later segment, and nothing would detect that.
  const absl::Status synced = log_.active().Files(/*with_indexes=*/false).front()->Sync();
  return synced.ok() ? synced : Fail(synced);
}

absl::Status LogTruncation::ReplayProducers() {
  DerivedLogState& derived = *log_.derived;
  derived.BeginReplay(log_.segments.front()->base_offset());
  for (const auto& segment : log_.segments) {
    RETURN_IF_ERROR(
        segment->VisitHeaders(segment->base_offset(),
                              [&derived](const BatchHeader& header) { derived.AddBatch(header); }));
  }
  derived.EndReplay();
  log_.must_replay_producers = false;
  return absl::OkStatus();
}

absl::Status LogTruncation::ResetTo(Offset offset, ProducerState::Producers producers,
                                    std::optional<LeaderEpoch> epoch_before) {
  LOG(INFO) << log_.directory << ": deletes all records in [" << log_.log_start() << ", "
            << log_.log_end() << "); the log now starts at offset " << offset;
  // The stored recovery point of the log may be beyond the new log end. Also, the next step removes
  // the log's records from the journal. A crash before AnnounceReset() may then lose records that
  // the segments do not have durably.
  RETURN_IF_ERROR(Announce(std::min(offset, synced_)));
  RETURN_IF_ERROR(TruncateJournal(Offset(0), offset));
  RETURN_IF_ERROR(AnnounceReset(*log_.fs, log_.directory, offset, producers));
  ++log_.resets;
  log_.compaction = {};
  log_.unfinished_replacement.reset();
  auto segment =
      ApplyReset(*log_.fs, log_.directory, offset, log_.config.index_interval_bytes, producers);
  if (ErrorCodeOf(segment.status()) == v1::OUT_OF_RESOURCES) {
    log_.derived->Forget(offset, producers);
    log_.unfinished_reset = LogFiles::Reset{offset, std::move(producers)};
    return segment.status();
  }
  if (!segment.ok()) return Fail(segment.status());
  has_reset_ = true;
  log_.unfinished_reset.reset();
  log_.unfinished_cut.reset();
  log_.must_replay_producers = false;
  log_.active_since.reset();
  log_.segments.clear();
  log_.segments.push_back(*std::move(segment));
  log_.start = log_.first_batch = offset;
  return log_.derived->Reset(offset, producers, epoch_before);
}

void LogTruncation::ApplyTo(LogFiles& log, DurabilityTracker& durability) {
  log_.config = log.config;
  log = std::move(log_);
  durability.SegmentsRemoved(log.segments);
  if (durable_end_) durability.Truncated(*durable_end_);
  if (has_begun_to_cut_)
    durability.SegmentChanged(log.active().base_offset(), /*with_indexes=*/false);
  if (has_reset_) durability.Reset(log.start);
  if (!failure_.ok()) durability.Fail(failure_);
}

}  // namespace conclave::log
