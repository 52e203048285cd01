#include "broker/compaction/compaction_pass.h"

#include <algorithm>
#include <utility>

#include "broker/log/compaction_state.h"
#include "common/error/status_macros.h"

namespace conclave::compaction {

absl::StatusOr<std::unique_ptr<CompactionPass>> CompactionPass::Begin(log::PartitionLog& log,
                                                                      const CompactionPlan& plan,
                                                                      Offset high_watermark,
                                                                      size_t key_bytes,
                                                                      WallTime now) {
  RETURN_IF_ERROR(log.DiscardReplacement());
  log::CompactionState state = log.compaction();
  state.end = plan.end;
  state.tombstones_removed_below = std::max(state.tombstones_removed_below, plan.tombstones_end);
  RETURN_IF_ERROR(log.StoreCompaction(state));
  std::unique_ptr<CompactionPass> pass(new CompactionPass(
      log, plan, {state.clean_end, plan.tombstones_end, high_watermark, key_bytes}));
  pass->BeginReadingKeys(log, now);
  return pass;
}

// --- On any thread

void CompactionPass::Work(size_t max_bytes) {
  segments_to_close_.clear();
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

absl::StatusOr<bool> CompactionPass::Advance(log::PartitionLog& log, WallTime now) {
  if (log.resets() != resets_) return false;
  if (!segments_.empty() && segments_.front().base < log.oldest_segment()) {
    // Retention has deleted a segment of this phase. Continue with the remaining ones.
    if (phase_ == Phase::kReadKeys) {
      BeginReadingKeys(log, now);
      return true;
    }
    writer_.reset();
    RETURN_IF_ERROR(log.DiscardReplacement());
    return ContinueAt(log.oldest_segment(), log, now);
  }
  if (!status_.ok()) return status_;
  return is_phase_complete_ ? FinishPhase(log, now) : true;
}

absl::StatusOr<bool> CompactionPass::FinishPhase(log::PartitionLog& log, WallTime now) {
  if (phase_ == Phase::kReadKeys) return ContinueAt(log.oldest_segment(), log, now);
  if (has_found_change_) {
    RETURN_IF_ERROR(BeginWriting(log, segments_));
    return true;
  }
  if (is_writing()) {
    RETURN_IF_ERROR(log.Replace(writer_->TakeSegment()));
    for (const log::ClosedSegment& old : segments_) statistics_.replaced_bytes += old.size_bytes;
  }
  return ContinueAt(segments_.back().end, log, now);
}

void CompactionPass::BeginPhase(Phase phase, std::vector<log::ClosedSegment> segments) {
  phase_ = phase;
  segments_to_close_ = std::exchange(segments_, std::move(segments));
  reader_.emplace(segments_);
  is_phase_complete_ = has_found_change_ = false;
}

void CompactionPass::BeginReadingKeys(const log::PartitionLog& log, WallTime now) {
  std::vector<log::ClosedSegment> dirty = log.ClosedSegments(plan_.end, now);
  std::erase_if(dirty, [this](const auto& segment) { return segment.end <= filter_.keys_end(); });
  BeginPhase(Phase::kReadKeys, std::move(dirty));
}

absl::Status CompactionPass::BeginWriting(log::PartitionLog& log,
                                          std::vector<log::ClosedSegment> segments) {
  ASSIGN_OR_RETURN(auto replacement, log.CreateReplacement(segments.front().base));
  writer_.emplace(std::move(replacement));
  BeginPhase(Phase::kWrite, std::move(segments));
  return absl::OkStatus();
}

absl::StatusOr<bool> CompactionPass::ContinueAt(Offset from, log::PartitionLog& log, WallTime now) {
  std::vector<log::ClosedSegment> next = log.ClosedSegments(plan_.end, now);
  std::erase_if(next, [this, from](const log::ClosedSegment& segment) {
    return segment.base < from || segment.base >= filter_.keys_end();
  });
  if (next.empty()) {
    RETURN_IF_ERROR(StoreResult(log, now));
    return false;
  }
  // Retention deletes a segment by the age of its newest record. If old records were always merged
  // with new ones, they would never expire.
  const log::LogConfig& config = log.config();
  std::optional<Duration> max_span;
  if (config.retention_age) max_span = std::min(*config.retention_age, config.segment_age);
  const uint64_t max_bytes =
      std::min(static_cast<uint64_t>(config.segment_bytes), plan_.max_merged_bytes);
  next.resize(SegmentsToMerge(next, max_bytes, max_span));
  if (next.size() == 1) {
    BeginPhase(Phase::kFindChange, std::move(next));
  } else if (absl::Status status = BeginWriting(log, std::move(next)); !status.ok()) {
    return status;
  }
  return true;
}

absl::Status CompactionPass::StoreResult(log::PartitionLog& log, WallTime now) const {
  log::CompactionState state = log.compaction();
  state.clean_end = filter_.keys_end();
  std::erase_if(state.tombstones, [this](const log::TombstoneRange& range) {
    return range.end <= plan_.tombstones_end;
  });
  if (const auto end = filter_.new_tombstones_end()) log::AddTombstoneRange({*end, now}, state);
  return log.StoreCompaction(state);
}

}  // namespace conclave::compaction
