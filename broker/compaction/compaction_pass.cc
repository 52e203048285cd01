#include "broker/compaction/compaction_pass.h"

#include <algorithm>
#include <utility>

#include "broker/log/checkpoints/compaction_state.h"
#include "common/base/error/status_macros.h"

namespace conclave::compaction {
namespace {

log::AbortedTransactions AbortedBelow(const log::PartitionLog& log, Offset end) {
  return log.transactions().AbortedIn(Offset(), end);
}

}  // namespace

CompactionPass::CompactionPass(const log::PartitionLog& log, const CompactionPlan& plan,
                               Offset high_watermark, size_t key_bytes)
    : plan_(plan),
      resets_(log.resets()),
      filter_({log.compaction().clean_end, plan.tombstones_end, high_watermark, key_bytes,
               AbortedBelow(log, plan.end)},
              log.producers().producers()) {}

// --- On any thread

void CompactionPass::Work(size_t max_bytes) {
  status_ = ReadBatches(max_bytes);
  if (!status_.ok() || !is_writing()) return;
  const uint64_t before = writer_->size_bytes();
  status_ = is_phase_complete_ ? writer_->Finish() : writer_->Write();
  statistics_.written_bytes += writer_->size_bytes() - before;
}

absl::Status CompactionPass::ReadBatches(size_t max_bytes) {
  const uint64_t limit = statistics_.read_bytes + max_bytes;
  // A small batch may decompress to hundreds of megabytes.
  const uint64_t decoded_limit = filter_.decoded_bytes() + 4 * max_bytes;
  while (!is_phase_complete_ && statistics_.read_bytes < limit &&
         filter_.decoded_bytes() < decoded_limit) {
    ASSIGN_OR_RETURN(auto batch, reader_->Next());
    ASSIGN_OR_RETURN(const auto needs_more, batch ? HandleBatch(*batch) : false);
    is_phase_complete_ = !needs_more;
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> CompactionPass::HandleBatch(StoredBatch& batch) {
  statistics_.read_bytes += batch.bytes.size();
  if (phase_ == Phase::kReadKeys) return filter_.AddKeys(batch);
  const int32_t records = batch.header.count;
  const auto changed = filter_.Apply(batch);
  if (!changed.ok()) return changed;
  if (phase_ == Phase::kFindChange) {
    has_found_change_ = *changed;
    return !has_found_change_;
  }
  statistics_.removed_records += static_cast<uint64_t>(records - batch.header.count);
  writer_->Add(batch);
  return true;
}

// --- On the thread of the log

absl::StatusOr<CompactionPass::Step> CompactionPass::Advance(log::PartitionLog& log, WallTime now) {
  if (log.resets() != resets_) phase_ = Phase::kEnded;
  if (has_ended()) return std::nullopt;
  const bool uses_segments =
      phase_ != Phase::kReplace && phase_ != Phase::kStoreResult && !segments_.empty();
  if (uses_segments && segments_.front().base < log.oldest_segment()) {
    // Retention has deleted a segment of this phase. Continue with the remaining ones.
    status_ = absl::OkStatus();
    if (phase_ != Phase::kReadKeys) return ContinueAt(log.oldest_segment(), log, now);
    BeginReadingKeys(log, now);
  }
  if (!status_.ok()) return status_;
  return is_phase_complete_ ? FinishPhase(log, now) : std::nullopt;
}

CompactionPass::Step CompactionPass::FinishPhase(log::PartitionLog& log, WallTime now) {
  switch (phase_) {
    case Phase::kNew:
      return StoreBegin(log);
    case Phase::kStoreBegin:
      BeginReadingKeys(log, now);
      return std::nullopt;
    case Phase::kReadKeys:
      return ContinueAt(log.oldest_segment(), log, now);
    case Phase::kFindChange:
      return has_found_change_ ? BeginWriting(log, segments_)
                               : ContinueAt(segments_.back().end, log, now);
    case Phase::kCreate:
      writer_.emplace(std::move(*created_));
      BeginPhase(Phase::kWrite, segments_);
      return std::nullopt;
    case Phase::kWrite:
      return BeginChange(Phase::kReplace, log.BeginReplacement(writer_->TakeSegment()));
    case Phase::kReplace:
      for (const log::ClosedSegment& old : segments_) statistics_.replaced_bytes += old.size_bytes;
      return ContinueAt(segments_.back().end, log, now);
    case Phase::kStoreResult:
    case Phase::kEnded:
      phase_ = Phase::kEnded;
  }
  return std::nullopt;
}

void CompactionPass::BeginPhase(Phase phase, std::vector<log::ClosedSegment> segments) {
  phase_ = phase;
  segments_ = std::move(segments);
  reader_.emplace(segments_);
  is_phase_complete_ = has_found_change_ = false;
}

CompactionPass::Step CompactionPass::BeginChange(Phase phase, log::FileChange change) {
  phase_ = phase;
  is_phase_complete_ = true;
  reader_.reset();
  writer_.reset();
  return change;
}

void CompactionPass::BeginReadingKeys(const log::PartitionLog& log, WallTime now) {
  std::vector<log::ClosedSegment> dirty = log.ClosedSegments(plan_.end, now);
  std::erase_if(dirty, [this](const auto& segment) { return segment.end <= filter_.keys_end(); });
  BeginPhase(Phase::kReadKeys, std::move(dirty));
}

CompactionPass::Step CompactionPass::BeginWriting(log::PartitionLog& log,
                                                  std::vector<log::ClosedSegment> segments) {
  segments_ = std::move(segments);
  return BeginChange(Phase::kCreate,
                     log.BeginReplacementCreation(segments_.front().base, created_));
}

CompactionPass::Step CompactionPass::ContinueAt(Offset from, log::PartitionLog& log, WallTime now) {
  std::vector<log::ClosedSegment> next = log.ClosedSegments(plan_.end, now);
  std::erase_if(next, [this, from](const log::ClosedSegment& segment) {
    return segment.base < from || segment.base >= filter_.keys_end();
  });
  if (next.empty()) return StoreResult(log, now);
  // Retention deletes a segment by the age of its newest record. If old records were always merged
  // with new ones, they would never expire.
  const log::LogConfig& config = log.config();
  std::optional<Duration> max_span;
  if (config.retention_age) max_span = std::min(*config.retention_age, config.segment_age);
  const uint64_t max_bytes =
      std::min(static_cast<uint64_t>(config.segment_bytes), plan_.max_merged_bytes);
  next.resize(SegmentsToMerge(next, max_bytes, max_span));
  if (next.size() > 1) return BeginWriting(log, std::move(next));
  BeginPhase(Phase::kFindChange, std::move(next));
  return std::nullopt;
}

CompactionPass::Step CompactionPass::StoreBegin(log::PartitionLog& log) {
  log::CompactionState state = log.compaction();
  state.end = plan_.end;
  state.tombstones_removed_below = std::max(state.tombstones_removed_below, plan_.tombstones_end);
  return BeginChange(Phase::kStoreBegin, log.BeginCompactionStore(state));
}

CompactionPass::Step CompactionPass::StoreResult(log::PartitionLog& log, WallTime now) {
  log::CompactionState state = log.compaction();
  state.clean_end = filter_.keys_end();
  std::erase_if(state.tombstones, [this](const log::TombstoneRange& range) {
    return range.end <= plan_.tombstones_end;
  });
  if (const auto end = filter_.new_tombstones_end()) log::AddTombstoneRange({*end, now}, state);
  return BeginChange(Phase::kStoreResult, log.BeginCompactionStore(state));
}

}  // namespace conclave::compaction
