#include "broker/log/partition_log.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/journal/kept_records.h"
#include "broker/log/known_damage.h"
#include "broker/log/log_loader.h"
#include "broker/log/segment_swap.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"

namespace conclave::log {
namespace {

// March 1973. A smaller number is probably a timestamp in seconds, or not a timestamp at all.
constexpr int64_t kMinPlausibleMs = 100'000'000'000;

// Returns `timestamp_ms` if it is plausible, and otherwise the time of the last write to `segment`.
WallTime PlausibleTime(std::optional<int64_t> timestamp_ms, const Segment& segment, WallTime now) {
  if (timestamp_ms && *timestamp_ms <= now.unix_millis() && *timestamp_ms >= kMinPlausibleMs) {
    return WallTime::FromUnixMillis(*timestamp_ms);
  }
  return segment.LastWritten().value_or(now);
}

}  // namespace

absl::Status PartitionLog::CreateFiles(FileSystem& fs, const std::string& directory) {
  return Segment::Create(fs, directory, Offset(0), LogConfig().index_interval_bytes).status();
}

absl::StatusOr<std::unique_ptr<PartitionLog>> PartitionLog::Open(FileSystem& fs,
                                                                 std::string directory,
                                                                 OpenOptions options) {
  std::unique_ptr<PartitionLog> log(new PartitionLog(fs, std::move(directory), options));
  RETURN_IF_ERROR(log->Load(options));
  log->FindKnownDamage();
  // Delete segments that a crash has kept from being deleted. If this fails, they stay but are not
  // read.
  if (absl::Status removed = log->RemoveBefore(log->log_start_); !removed.ok()) {
    LOG(ERROR) << log->directory_
               << ": deleted segments stay on disk for now: " << Describe(removed);
  }
  return log;
}

absl::Status PartitionLog::Load(const OpenOptions& options) {
  ASSIGN_OR_RETURN(const auto kept, journal::ReadKeptRecords(fs_, directory_));
  std::vector<const journal::JournaledRecords::Log*> journaled;
  if (kept) journaled.push_back(&*kept);
  if (options.journaled != nullptr) journaled.push_back(options.journaled);
  LoadOptions load;
  // Committed records before the first journaled one were synced in the segments.
  Offset synced = options.committed;
  for (const auto* records : journaled) synced = std::min(synced, journal::FirstOffset(*records));
  load.recovery_point = std::max(options.recovery_point, synced);
  load.clean_stop = options.clean_stop;
  load.no_torn_writes = options.no_torn_writes;
  load.quarantine_directory = options.quarantine_directory;
  load.index_interval_bytes = options.config.index_interval_bytes;
  load.progress = options.progress;
  load.can_restore = [&journaled](Offset from, uint64_t bytes) {
    return std::any_of(journaled.begin(), journaled.end(), [from, bytes](const auto* records) {
      return journal::BytesFrom(*records, from) >= bytes;
    });
  };
  ASSIGN_OR_RETURN(auto loaded, LoadLog(fs_, directory_, load));
  segments_ = std::move(loaded.segments);
  derived_ = std::move(loaded.derived);
  compaction_ = std::move(loaded.compaction);
  log_start_ = loaded.start;
  bytes_cut_ = loaded.bytes_cut;
  durability_.Opened(loaded.durable, segments_);
  // The previous process may have created or deleted files without syncing the directory.
  if (!options.clean_stop) durability_.DirectoryChanged();
  ASSIGN_OR_RETURN(const auto announced, fs_.Exists(JoinPath(directory_, kTruncatedToFile)));
  truncation_announced_ = announced;
  for (const auto& segment : segments_) {
    const bool newest = segment == segments_.back();
    if (segment->next_offset() > synced_offset() || (newest && !options.clean_stop)) {
      durability_.SegmentChanged(segment->base_offset(), /*with_indexes=*/!newest);
    }
  }
  for (const journal::JournaledRecords::Log* records : journaled) {
    RETURN_IF_ERROR(ApplyJournal(*records, !options.quarantine_directory.empty()));
  }
  return kept ? RemoveAppliedRecords(*kept, options.quarantine_directory) : absl::OkStatus();
}

absl::Status PartitionLog::RemoveAppliedRecords(const journal::JournaledRecords::Log& kept,
                                                const std::string& quarantine_directory) {
  if (kept.end <= log_end()) return journal::RemoveKeptRecords(fs_, directory_);
  absl::Status status = CreateDirectories(fs_, quarantine_directory);
  if (status.ok()) {
    status = fs_.Rename(JoinPath(directory_, journal::kKeptRecordsFile),
                        JoinPath(quarantine_directory, journal::kKeptRecordsFile));
  }
  if (status.ok()) status = fs_.SyncDirectory(quarantine_directory);
  return status.ok() ? fs_.SyncDirectory(directory_) : status;
}

absl::Status PartitionLog::ApplyJournal(const journal::JournaledRecords::Log& journaled,
                                        bool accepts_loss) {
  const Offset before = log_end();
  for (const std::string& batches : journaled.batches) {
    const Buffer run{std::string(batches)};
    ASSIGN_OR_RETURN(const auto checked, CheckBatchRun(run));
    std::span<const PlacedBatch> missing = checked;
    while (!missing.empty() && missing.front().header.next_offset() <= log_end()) {
      missing = missing.subspan(1);
    }
    if (missing.empty()) continue;
    if (missing.front().header.base_offset != log_end()) break;
    const absl::Status status = AppendAsFollower(run, missing, WallTime());
    if (ErrorCodeOf(status) == v1::STORAGE_ERROR) {
      // Like a full disk, this is no damage: the log may be the only complete copy. The caller must
      // try again instead of replacing it.
      return MakeError(v1::OUT_OF_RESOURCES,
                       absl::StrCat("cannot copy records from the journal; repair the disk: ",
                                    std::string(status.message())));
    }
    if (!status.ok()) return status;
  }
  // The time at which these batches were first appended is not known.
  active_since_.reset();
  if (log_end() > before) {
    LOG(INFO) << directory_ << ": the journal had the records from offset " << before << " to "
              << log_end() << ", which the segments have lost";
  }
  if (log_end() < journaled.end) {
    const absl::Status damage =
        DamageError({directory_, 0, log_end(), journaled.end,
                     "the disk has lost records that were synced, and the journal does not have "
                     "them either"});
    if (!accepts_loss) return damage;
    LOG(WARNING) << Describe(damage);
  }
  // The segments must have the records durably, because the journal will be deleted.
  return synced_offset() < std::min(journaled.end, log_end()) ? SyncNow() : absl::OkStatus();
}

// Checks whether known damage still exists. An operator may have restored the file from a copy, or
// retention may have deleted it.
void PartitionLog::FindKnownDamage() {
  const auto known = ReadKnownDamage(fs_, directory_);
  if (!known.ok()) {
    // The file stays as it is: a later start may be able to read it.
    LOG(WARNING) << "cannot read the list of known damage: " << Describe(known.status());
    return;
  }
  for (const Offset at : *known) {
    if (at < log_start() || at >= log_end()) continue;
    const auto damage = DamageOf(Read(at, 1, log_end()).status());
    if (!damage) continue;
    if (!known_damage_) known_damage_ = damage;
    damaged_at_.push_back(at);
  }
  if (damaged_at_ == *known) return;
  if (absl::Status stored = StoreKnownDamage(fs_, directory_, damaged_at_); !stored.ok()) {
    LOG(ERROR) << directory_
               << ": the list of known damage contains repaired damage: " << Describe(stored);
  }
}

absl::Status PartitionLog::RememberDamage(Offset at) {
  damaged_at_.push_back(at);
  return StoreKnownDamage(fs_, directory_, damaged_at_);
}

LeaderEpoch PartitionLog::last_epoch() const {
  const auto last = epochs().last();
  return last ? last->epoch : LeaderEpoch(-1);
}

uint64_t PartitionLog::size_bytes() const {
  uint64_t bytes = 0;
  for (const auto& segment : segments_) bytes += segment->size_bytes();
  return bytes;
}

// Returns the index of the last segment that begins at or before `offset`.
size_t PartitionLog::SegmentIndexOf(Offset offset) const {
  const auto after =
      std::upper_bound(segments_.begin(), segments_.end(), offset,
                       [](Offset at, const auto& segment) { return at < segment->base_offset(); });
  return after == segments_.begin() ? 0 : static_cast<size_t>(after - segments_.begin()) - 1;
}

bool PartitionLog::IsActiveAged(WallTime now) const {
  const auto first = segments_.back()->first_timestamp_ms();
  if (!first) return false;
  const int64_t since = active_since_ ? active_since_->unix_millis() : *first;
  return now.unix_millis() - since >= config_.segment_age.milliseconds();
}

absl::Status PartitionLog::CheckWritable() {
  if (!failure().ok()) return failure();
  if (unfinished_reset_) {
    const Reset reset = *unfinished_reset_;
    return ResetTo(reset.to, reset.producers);
  }
  RETURN_IF_ERROR(FinishReplacement());
  return unfinished_cut_ ? TruncateTo(*unfinished_cut_) : absl::OkStatus();
}

absl::Status PartitionLog::Roll() {
  RETURN_IF_ERROR(active().FlushIndexes());
  ASSIGN_OR_RETURN(auto next,
                   Segment::Create(fs_, directory_, log_end(), config_.index_interval_bytes));
  ReleaseReserved();
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/true);
  durability_.EndOfRunningSync();
  segments_.push_back(std::move(next));
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/false);
  durability_.DirectoryChanged();
  return absl::OkStatus();
}

absl::Status PartitionLog::RollFor(const BatchHeader& header, size_t bytes, WallTime now) {
  if (active().empty()) return absl::OkStatus();
  const bool full = active().size_bytes() + bytes > static_cast<uint64_t>(config_.segment_bytes) ||
                    !active().HasRoomFor(header, bytes);
  if (!full && !IsActiveAged(now)) return absl::OkStatus();
  // As after a failed append, a sync must follow a failed roll: it shows whether the disk works.
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/false);
  return Roll();
}

absl::Status PartitionLog::RollIfAged(WallTime now) {
  RETURN_IF_ERROR(CheckWritable());
  return IsActiveAged(now) ? Roll() : absl::OkStatus();
}

absl::Status PartitionLog::AppendToActive(const Buffer& bytes, std::span<const BatchHeader> headers,
                                          WallTime now) {
  if (active().empty()) active_since_ = now;
  // Mark the segment first, because it needs a sync even if the append fails.
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/false);
  if (absl::Status status = active().Append(bytes, headers); !status.ok()) {
    // A running sync may have written a part of the batch to disk. Another sync must cover its
    // removal.
    durability_.EndOfRunningSync();
    return status;
  }
  durability_.Appended(active());
  for (const BatchHeader& header : headers) derived_->AddBatch(header);
  return absl::OkStatus();
}

absl::StatusOr<AppendResult> PartitionLog::AppendAsLeader(const Buffer& batch,
                                                          const BatchHeader& header,
                                                          LeaderEpoch epoch, WallTime now) {
  RETURN_IF_ERROR(CheckWritable());
  if (epoch < last_epoch()) {
    return MakeError(
        v1::FENCED_LEADER_EPOCH,
        absl::StrCat(directory_, " has records of leader epoch ", last_epoch().value(), "; epoch ",
                     epoch.value(), " is out of date. Look up the new leader"));
  }
  const Classification classification = Classify(header);
  if (!classification.status.ok()) return classification.status;
  if (classification.kind == Classification::Kind::kDuplicate) {
    return AppendResult{classification.duplicate_of, classification.duplicate_last + 1, true};
  }
  // An unclean election can make a replica the leader while it copies a compacted log. No tombstone
  // is missing among the records that it appends from now on.
  RETURN_IF_ERROR(ExpectRemovedTombstones(Offset()));
  BatchHeader placed = header;
  placed.base_offset = log_end();
  placed.leader_epoch = epoch;
  RETURN_IF_ERROR(RollFor(placed, batch.size(), now));
  const Buffer stored = PatchBatch(batch, placed.base_offset, epoch);
  RETURN_IF_ERROR(AppendToActive(stored, {&placed, 1}, now));
  tail_.Append(placed.base_offset, placed.next_offset(), stored);
  return AppendResult{placed.base_offset, placed.next_offset(), false};
}

absl::Status PartitionLog::CheckFollows(std::span<const PlacedBatch> batches) const {
  Offset expected = log_end();
  LeaderEpoch epoch = last_epoch();
  for (const PlacedBatch& batch : batches) {
    if (batch.header.base_offset != expected) {
      return MakeError(v1::CORRUPT_MESSAGE,
                       absl::StrCat(directory_, ": received a batch with offset ",
                                    batch.header.base_offset.value(), ", but offset ",
                                    expected.value(), " was expected; start a new fetch session"));
    }
    if (batch.header.leader_epoch < epoch) {
      return MakeError(
          v1::CORRUPT_MESSAGE,
          absl::StrCat(directory_, ": the batch at offset ", expected.value(), " has leader epoch ",
                       batch.header.leader_epoch.value(), ", but the previous batch has epoch ",
                       epoch.value(), "; start a new fetch session"));
    }
    expected = batch.header.next_offset();
    epoch = batch.header.leader_epoch;
  }
  return absl::OkStatus();
}

absl::Status PartitionLog::AppendAsFollower(const Buffer& run, std::span<const PlacedBatch> batches,
                                            WallTime now) {
  RETURN_IF_ERROR(CheckWritable());
  RETURN_IF_ERROR(CheckFollows(batches));
  // This replica is a follower. Only a leader keeps recent batches in memory, so remove those from
  // an earlier leadership.
  tail_.Clear();
  // Write as many batches as fit into the segment at once.
  for (size_t i = 0; i < batches.size();) {
    const size_t start = batches[i].position;
    size_t end = start + static_cast<size_t>(batches[i].header.size_bytes());
    RETURN_IF_ERROR(RollFor(batches[i].header, end - start, now));
    std::vector<BatchHeader> headers = {batches[i].header};
    for (++i; i < batches.size(); ++i) {
      const size_t next_end =
          batches[i].position + static_cast<size_t>(batches[i].header.size_bytes());
      const bool fits = active().size_bytes() + (next_end - start) <=
                            static_cast<uint64_t>(config_.segment_bytes) &&
                        active().HasRoomFor(batches[i].header, next_end - start);
      if (!fits) break;
      end = next_end;
      headers.push_back(batches[i].header);
    }
    RETURN_IF_ERROR(AppendToActive(run.Sub(start, end - start), headers, now));
  }
  return absl::OkStatus();
}

absl::StatusOr<LogRead> PartitionLog::Read(Offset from, size_t max_bytes, Offset limit) const {
  if (from < log_start() || from > log_end()) {
    return MakeError(
        v1::OFFSET_OUT_OF_RANGE,
        absl::StrCat("offset ", from.value(), " is outside of the log, which contains offsets ",
                     log_start().value(), " to ", log_end().value()));
  }
  RETURN_IF_ERROR(CheckReadable(from));
  limit = std::min(limit, log_end());
  if (auto tail = tail_.Read(from, max_bytes, limit)) {
    return LogRead{std::move(tail->batches), tail->next_offset};
  }
  LogRead read{{}, from};
  for (size_t i = SegmentIndexOf(from); i < segments_.size() && read.next_offset < limit; ++i) {
    const size_t have = read.batches.size();
    if (have > 0 && have >= max_bytes) break;
    auto bytes = segments_[i]->Read(read.next_offset, max_bytes - std::min(have, max_bytes), limit,
                                    /*at_least_one=*/have == 0);
    if (!bytes.ok()) {
      // Return the batches before the damage. The next read starts at the damage and returns the
      // error.
      if (have > 0) break;
      return bytes.status();
    }
    if (bytes->empty()) break;
    read.batches.Append(*bytes);
    read.next_offset = Segment::EndOf(*bytes);
    if (read.next_offset < segments_[i]->next_offset()) break;
  }
  return read;
}

absl::StatusOr<std::optional<TimestampedOffset>> PartitionLog::FindTimestamp(int64_t timestamp_ms,
                                                                             Offset limit) const {
  RETURN_IF_ERROR(CheckReadable(log_start()));
  for (const auto& segment : segments_) {
    if (segment->base_offset() >= limit) break;
    if (segment->next_offset() <= log_start()) continue;
    auto found =
        segment->FindTimestamp(timestamp_ms, std::max(segment->base_offset(), log_start()), limit);
    if (!found.ok() || *found) return found;
  }
  return std::nullopt;
}

EpochEnd PartitionLog::EndOfEpoch(LeaderEpoch epoch) const {
  return epochs().EndOf(epoch, log_end());
}

// --- Truncation

absl::Status PartitionLog::TruncateTo(Offset offset) {
  if (!failure().ok() || unfinished_reset_) return CheckWritable();
  if (unfinished_cut_) offset = std::min(offset, *unfinished_cut_);
  if (offset >= log_end() && !unfinished_cut_) return absl::OkStatus();
  // The leader's log differs even in deleted records, so the follower must copy the whole log.
  if (offset < log_start()) return ResetTo(Offset(0), {});
  // Compaction has removed older values in favour of the records that must be truncated. Only the
  // leader still has these values.
  if (offset < compaction_.end) return ResetTo(Offset(0), {});
  RETURN_IF_ERROR(FinishReplacement());
  // If `offset` is in the middle of a batch, remove the whole batch.
  Offset end = offset;
  absl::Status found = segments_[SegmentIndexOf(offset)]->VisitBatchOf(
      offset, [&](const BatchHeader& header) { end = header.base_offset; });
  if (!found.ok()) return found;
  // Truncation removes whole batches. If it removes the batch that contains the log start, no
  // records remain, and the log becomes empty at the log start.
  if (end < log_start()) return ResetTo(log_start(), producers().Below(end));
  LOG(INFO) << directory_ << ": truncates the log from offset " << log_end() << " to " << end;
  tail_.TruncateTo(end);
  if (end < recoverable_offset()) {
    // After an earlier truncation or reset, the stored recovery point may still be too high.
    const Offset limit = truncation_announced_ ? std::min(end, synced_offset()) : end;
    RETURN_IF_ERROR(AnnounceTruncation(fs_, directory_, limit));
    truncation_announced_ = true;
  }
  RETURN_IF_ERROR(durability_.BeginTruncation(end));
  unfinished_cut_ = end;
  ASSIGN_OR_RETURN(const auto replay, derived_->TruncateTo(end));
  replay_producers_ = replay_producers_ || replay;
  RETURN_IF_ERROR(Cut(end));
  if (replay_producers_) {
    RETURN_IF_ERROR(ReplayProducers());
    replay_producers_ = false;
  }
  unfinished_cut_.reset();
  ForgetDamageFrom(end);
  return absl::OkStatus();
}

// Removes known damage at `end` and later from the list, because new records will have these
// offsets.
void PartitionLog::ForgetDamageFrom(Offset end) {
  if (std::erase_if(damaged_at_, [end](Offset at) { return at >= end; }) == 0) return;
  if (absl::Status stored = StoreKnownDamage(fs_, directory_, damaged_at_); !stored.ok()) {
    LOG(ERROR) << directory_
               << ": the list of known damage contains truncated records: " << Describe(stored);
  }
}

// Deletes the newest segment first, so that a crash never leaves a gap. The deletions are durable
// before the remaining segment can get new batches.
absl::Status PartitionLog::Cut(Offset offset) {
  bool removed = false;
  // A segment that compaction reads must never become the newest one again.
  while (segments_.size() > 1 && active().base_offset() >= offset &&
         active().base_offset() > compaction_.end) {
    RETURN_IF_ERROR(active().Remove(fs_));
    durability_.SegmentRemoved(active().base_offset());
    segments_.pop_back();
    active_since_.reset();
    removed = true;
  }
  if (removed) {
    RETURN_IF_ERROR(fs_.SyncDirectory(directory_));
  }
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/false);
  RETURN_IF_ERROR(active().TruncateTo(offset));
  // Sync the truncation before anything is appended. Otherwise a power loss could restore removed
  // batches below new ones in a later segment, and nothing would detect that.
  for (const auto& file : active().Files(/*with_indexes=*/false)) {
    if (absl::Status status = file->Sync(); !status.ok()) {
      durability_.Fail(status);
      return status;
    }
  }
  return absl::OkStatus();
}

absl::Status PartitionLog::ReplayProducers() {
  derived_->BeginReplay(segments_.front()->base_offset());
  for (const auto& segment : segments_) {
    absl::Status status = segment->VisitHeaders(
        segment->base_offset(), [this](const BatchHeader& header) { derived_->AddBatch(header); });
    if (!status.ok()) return status;
  }
  derived_->EndReplay();
  return absl::OkStatus();
}

absl::Status PartitionLog::ResetTo(Offset offset, const ProducerState::Producers& producers) {
  if (!failure().ok()) return failure();
  LOG(INFO) << directory_ << ": deletes all records in [" << log_start() << ", " << log_end()
            << "); the log now starts at offset " << offset;
  tail_.Clear();
  // The stored recovery point of the log may be beyond the new log end. Also, BeginReset() removes
  // the log's records from the journal. A crash before AnnounceReset() may then lose records that
  // the segments do not have durably.
  absl::Status announced = AnnounceTruncation(fs_, directory_, std::min(offset, synced_offset()));
  if (!announced.ok()) return announced;
  truncation_announced_ = true;
  RETURN_IF_ERROR(durability_.BeginReset(offset));
  announced = AnnounceReset(fs_, directory_, offset, producers);
  if (!announced.ok()) return announced;
  ++resets_;
  compaction_ = {};
  unfinished_replacement_.reset();
  auto segment = ApplyReset(fs_, directory_, offset, config_.index_interval_bytes, producers);
  if (ErrorCodeOf(segment.status()) == v1::OUT_OF_RESOURCES) {
    unfinished_reset_ = Reset{offset, producers};
    derived_->Forget(offset, producers);
    return segment.status();
  }
  if (!segment.ok()) {
    durability_.Fail(segment.status());
    return failure();
  }
  unfinished_reset_.reset();
  unfinished_cut_.reset();
  replay_producers_ = false;
  active_since_.reset();
  segments_.clear();
  segments_.push_back(*std::move(segment));
  durability_.Reset(offset);
  log_start_ = offset;
  ForgetDamageFrom(Offset(0));
  return derived_->Reset(offset, producers);
}

// --- Retention and the deletion of records by offset

// Deletes the oldest segments one by one, each durably, so that a crash never leaves a gap. Stores
// the new log start offset first. Otherwise the broker would report missing segments after a
// restart. The file `producers` still contains the producers whose batches are deleted.
absl::Status PartitionLog::RemoveOldest(size_t count) {
  if (count == 0) return absl::OkStatus();
  CHECK_LT(count, segments_.size());
  const Offset first = segments_[count]->base_offset();
  const Offset start = std::max(first, log_start_);
  if (derived_->stored_through() < first) {
    RETURN_IF_ERROR(StoreDerived());
  }
  // The next start assumes that everything below the stored log start was durable.
  if (synced_offset() < start) {
    RETURN_IF_ERROR(SyncAndRequireAnother());
  }
  RETURN_IF_ERROR(StoreLogStart(fs_, directory_, start));
  log_start_ = start;
  for (; count > 0; --count) {
    LOG(INFO) << "deletes " << segments_.front()->path();
    RETURN_IF_ERROR(segments_.front()->Remove(fs_));
    durability_.SegmentRemoved(segments_.front()->base_offset());
    segments_.erase(segments_.begin());
    RETURN_IF_ERROR(fs_.SyncDirectory(directory_));
  }
  derived_->TrimTo(start);
  return absl::OkStatus();
}

Offset PartitionLog::first_batch() const {
  if (unfinished_reset_) return unfinished_reset_->to;
  Offset first = log_start_;
  const absl::Status found = segments_[SegmentIndexOf(log_start_)]->VisitBatchOf(
      log_start_, [&first](const BatchHeader& header) { first = header.base_offset; });
  return found.ok() ? first : log_start_;
}

absl::Status PartitionLog::RemoveBefore(Offset offset) {
  RETURN_IF_ERROR(CheckWritable());
  offset = std::min(offset, synced_offset());
  if (offset > log_start_) {
    RETURN_IF_ERROR(StoreLogStart(fs_, directory_, offset));
    log_start_ = offset;
    derived_->TrimTo(offset);
  }
  if (SyncInFlight()) return absl::OkStatus();
  size_t count = 0;
  while (count < segments_.size() && !segments_[count]->empty() &&
         segments_[count]->next_offset() <= log_start_) {
    ++count;
  }
  if (count == segments_.size()) {
    RETURN_IF_ERROR(Roll());
  }
  return RemoveOldest(count);
}

bool PartitionLog::IsTooOld(const Segment& segment, WallTime now) const {
  if (!config_.retention_age || !segment.max_timestamp_ms()) return false;
  const WallTime newest = PlausibleTime(segment.max_timestamp_ms(), segment, now);
  return now.unix_millis() - newest.unix_millis() > config_.retention_age->milliseconds();
}

absl::StatusOr<bool> PartitionLog::ApplyRetention(WallTime now, Offset high_watermark) {
  RETURN_IF_ERROR(CheckWritable());
  if (SyncInFlight()) return false;
  uint64_t bytes = size_bytes();
  size_t count = 0;
  for (const auto& segment : segments_) {
    if (segment->empty() || segment->next_offset() > high_watermark) break;
    // All records of this segment are already deleted. A crash or a running sync has delayed the
    // deletion of its files.
    const bool removed = segment->next_offset() <= log_start_;
    const bool beyond =
        config_.retention_bytes &&
        bytes >= segment->size_bytes() + static_cast<uint64_t>(*config_.retention_bytes);
    if (!removed && !beyond && !IsTooOld(*segment, now)) break;
    bytes -= segment->size_bytes();
    ++count;
  }
  if (count == segments_.size()) {
    RETURN_IF_ERROR(Roll());
  }
  RETURN_IF_ERROR(RemoveOldest(count));
  return count > 0;
}

// --- Compaction

absl::Status PartitionLog::ExpectRemovedTombstones(Offset offset) {
  offset = std::max(offset, std::min(tombstones_removed_below(), log_end()));
  if (offset == tombstones_removed_below()) return absl::OkStatus();
  CompactionState state = compaction_;
  state.tombstones_removed_below = offset;
  return StoreCompaction(state);
}

absl::Status PartitionLog::StoreCompaction(const CompactionState& state) {
  RETURN_IF_ERROR(CheckWritable());
  // The file may have the new contents even after an error, and a truncation must respect them.
  compaction_.end = state.end;
  absl::Status status = StoreCompactionState(fs_, directory_, state);
  if (status.ok()) compaction_ = state;
  return status;
}

std::vector<ClosedSegment> PartitionLog::ClosedSegments(Offset limit, WallTime now) const {
  std::vector<ClosedSegment> closed;
  if (unfinished_reset_) return closed;
  limit = std::min(limit, std::max(synced_offset(), compaction_.end));
  for (const auto& segment : segments_) {
    if (segment == segments_.back() || segment->next_offset() > limit) break;
    closed.push_back({segment->base_offset(), segment->next_offset(), segment->size_bytes(),
                      PlausibleTime(segment->first_timestamp_ms(), *segment, now),
                      PlausibleTime(segment->max_timestamp_ms(), *segment, now),
                      segment->Files(/*with_indexes=*/false).front()});
    // Compaction renews the time of the last write, so the first batch may have any age. Otherwise
    // old records without timestamps would be merged with new ones again and again.
    ClosedSegment& added = closed.back();
    if (added.end <= compaction_.clean_end &&
        added.first_time.unix_millis() != segment->first_timestamp_ms()) {
      added.first_time = WallTime();
    }
  }
  return closed;
}

absl::StatusOr<std::unique_ptr<Segment>> PartitionLog::CreateReplacement(Offset base) {
  return Segment::Create(fs_, directory_, base, config_.index_interval_bytes, kCleanedSuffix);
}

absl::Status PartitionLog::DiscardReplacement() {
  RETURN_IF_ERROR(CheckWritable());
  return DiscardSwaps(fs_, directory_);
}

absl::Status PartitionLog::Replace(std::unique_ptr<Segment> replacement) {
  RETURN_IF_ERROR(CheckWritable());
  const Offset base = replacement->base_offset();
  const Offset end = replacement->next_offset();
  CHECK_LE(end, compaction_.end);
  CHECK_EQ(segments_[SegmentIndexOf(base)]->base_offset(), base);
  CHECK_EQ(segments_[SegmentIndexOf(end)]->base_offset(), end);
  replacement.reset();
  RETURN_IF_ERROR(CommitSwap(fs_, directory_, base, end));
  unfinished_replacement_ = {base, end};
  // Otherwise a reader could get an old value from memory after its tombstone has been removed.
  tail_.Clear();
  return FinishReplacement();
}

absl::Status PartitionLog::FinishReplacement() {
  if (!unfinished_replacement_) return absl::OkStatus();
  const auto [base, end] = *unfinished_replacement_;
  const absl::Status swapped = FinishSwaps(fs_, directory_);
  auto segment =
      swapped.ok() ? Segment::Open(fs_, directory_, base, config_.index_interval_bytes) : swapped;
  if (segment.ok() && (!(*segment)->sound() || (*segment)->next_offset() != end)) {
    segment = DamageError({(*segment)->path(), 0, (*segment)->next_offset(), end,
                           "the disk does not return the compacted segment that it has synced"});
  }
  if (!segment.ok()) {
    if (ErrorCodeOf(segment.status()) != v1::OUT_OF_RESOURCES) durability_.Fail(segment.status());
    return segment.status();
  }
  const auto first = segments_.begin() + static_cast<std::ptrdiff_t>(SegmentIndexOf(base));
  const auto last = segments_.begin() + static_cast<std::ptrdiff_t>(SegmentIndexOf(end));
  for (auto old = first; old != last; ++old) durability_.SegmentRemoved((*old)->base_offset());
  *first = *std::move(segment);
  segments_.erase(first + 1, last);
  unfinished_replacement_.reset();
  return absl::OkStatus();
}

absl::Status PartitionLog::CheckReadable(Offset from) const {
  if (!unfinished_replacement_ || from >= unfinished_replacement_->second) return absl::OkStatus();
  return MakeError(v1::OUT_OF_RESOURCES,
                   absl::StrCat(directory_,
                                ": the broker needs disk space or file descriptors to open a "
                                "compacted segment. Try again later"));
}

// --- Durability

absl::StatusOr<LogSync> PartitionLog::BeginSync() {
  RETURN_IF_ERROR(CheckWritable());
  return durability_.BeginSync(segments_);
}

absl::Status PartitionLog::FinishSync(const LogSync& sync, const absl::Status& result) {
  return durability_.FinishSync(sync, result, segments_);
}

absl::Status PartitionLog::SyncNow() {
  ASSIGN_OR_RETURN(auto sync, BeginSync());
  return FinishSync(sync, sync.Run());
}

absl::Status PartitionLog::SyncBeforeRemoval() const {
  for (const auto& segment : segments_) {
    if (segment->next_offset() <= synced_offset()) continue;
    for (const auto& file : segment->Files(/*with_indexes=*/false)) {
      RETURN_IF_ERROR(file->Sync());
    }
  }
  return fs_.SyncDirectory(directory_);
}

// Stores the leader epochs and the producers. Syncs the batches first, because the stored state
// must not contain batches that a crash could remove.
absl::Status PartitionLog::StoreDerived() {
  if (synced_offset() < log_end()) {
    RETURN_IF_ERROR(SyncAndRequireAnother());
  }
  return derived_->StoreAll();
}

// Syncs, but keeps NeedsSync() true. The caller of BeginSync() acknowledges records only after its
// own sync, so one must still follow.
absl::Status PartitionLog::SyncAndRequireAnother() {
  RETURN_IF_ERROR(SyncNow());
  durability_.DirectoryChanged();
  return absl::OkStatus();
}

absl::Status PartitionLog::Checkpoint() {
  RETURN_IF_ERROR(CheckWritable());
  // The leader epochs and the producers are stored once for each segment. The newest segment can
  // wait: after a crash, the next start reads it anyway.
  const bool due = derived_->stored_through() < active().base_offset() && !SyncInFlight();
  return due ? StoreDerived() : absl::OkStatus();
}

absl::Status PartitionLog::RecoveryPointStored(Offset recovery_point) {
  if (!truncation_announced_ || recovery_point > synced_offset()) return absl::OkStatus();
  const absl::Status removed = fs_.RemoveFile(JoinPath(directory_, kTruncatedToFile));
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  truncation_announced_ = false;
  // If a crash restores the file `truncated-to`, the next start only scans more than necessary.
  durability_.DirectoryChanged();
  return absl::OkStatus();
}

void PartitionLog::ReleaseReservedIfIdle() {
  if (std::exchange(end_at_last_release_, log_end()) == log_end()) ReleaseReserved();
}

absl::Status PartitionLog::FlushForClose() {
  RETURN_IF_ERROR(CheckWritable());
  if (!CloseNeedsSync()) return absl::OkStatus();
  RETURN_IF_ERROR(active().FlushIndexes());
  ReleaseReserved();
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/true);
  return absl::OkStatus();
}

absl::Status PartitionLog::Close() {
  RETURN_IF_ERROR(FlushForClose());
  if (NeedsSync()) {
    RETURN_IF_ERROR(SyncNow());
  }
  return derived_->StoreAll();
}

// The batches and the temporary files of the derived state become durable together. The derived
// state is used only after that, so it never contains batches that a crash could remove.
absl::StatusOr<std::vector<std::shared_ptr<File>>> PartitionLog::BeginClose() {
  CHECK(!SyncInFlight()) << directory_ << ": a sync is running";
  RETURN_IF_ERROR(FlushForClose());
  std::vector<std::shared_ptr<File>> files = durability_.ChangedFiles(segments_);
  RETURN_IF_ERROR(derived_->BeginStore(files));
  return files;
}

absl::Status PartitionLog::FinishClose() {
  durability_.AllSynced(segments_);
  return derived_->FinishStore();
}

}  // namespace conclave::log
