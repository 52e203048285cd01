#include "broker/log/partition_log.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/journal/kept_records.h"
#include "broker/log/changes/log_loader.h"
#include "broker/log/changes/segment_ages.h"
#include "broker/log/changes/segment_replacement.h"
#include "broker/log/checkpoints/known_damage.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/segments/segment_swap.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

FileChange FailingChange(FileChange::Kind kind, absl::Status why) {
  return FileChange(kind, "change the log", [why = std::move(why)] { return why; });
}

// Converts the error of a write or a sync while the journal is applied. Like a full disk, it is no
// damage: the log may be the only complete copy. The caller must try again instead of replacing it.
absl::Status AsTemporaryFailure(const absl::Status& status) {
  if (ErrorCodeOf(status) != v1::STORAGE_ERROR) return status;
  return MakeError(v1::OUT_OF_RESOURCES, "cannot copy records from the journal; repair the disk: ",
                   std::string(status.message()));
}

}  // namespace

PartitionLog::PartitionLog(FileSystem& fs, std::string directory, const OpenOptions& options)
    : tail_(options.tail_budget),
      durability_(fs, directory, options.journal, options.id),
      maintenance_(files_, durability_) {
  files_.fs = &fs;
  files_.directory = std::move(directory);
  files_.config = options.config;
  files_.segment_budget = options.segment_budget;
}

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
  log->RemoveBefore(log->log_start());
  if (const absl::Status maintained = log->MaintainNow(); !maintained.ok()) {
    LOG(ERROR) << log->directory() << ": deleted segments or repaired damage stay on disk for now: "
               << Describe(maintained);
  }
  return log;
}

absl::Status PartitionLog::Load(const OpenOptions& options) {
  ASSIGN_OR_RETURN(const auto kept, journal::ReadKeptRecords(*files_.fs, directory()));
  std::vector<const journal::RecoveredJournal::Log*> journaled;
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
  load.bucket_end = options.bucket_end;
  load.progress = options.progress;
  load.can_restore = [&journaled](Offset from, uint64_t bytes) {
    return std::any_of(journaled.begin(), journaled.end(), [from, bytes](const auto* records) {
      return journal::BytesFrom(*records, from) >= bytes;
    });
  };
  ASSIGN_OR_RETURN(auto loaded, LoadLog(*files_.fs, directory(), load));
  files_.segments = std::move(loaded.segments);
  files_.derived = std::move(loaded.derived);
  files_.compaction = std::move(loaded.compaction);
  files_.start = loaded.start;
  ASSIGN_OR_RETURN(files_.first_batch,
                   FindBatchStart(files_.SegmentOf(log_start()).View(log_start()), log_start()));
  bytes_cut_ = loaded.bytes_cut;
  durability_.Opened(loaded.durable, files_.segments);
  // The previous process may have created or deleted files without syncing the directory.
  if (!options.clean_stop) durability_.DirectoryChanged();
  ASSIGN_OR_RETURN(const auto announced,
                   files_.fs->Exists(JoinPath(directory(), kTruncatedToFile)));
  files_.truncation_announced = announced;
  for (const auto& segment : files_.segments) {
    const bool newest = segment == files_.segments.back();
    if (segment->next_offset() > synced_offset() || (newest && !options.clean_stop)) {
      durability_.SegmentChanged(segment->base_offset(), /*with_indexes=*/!newest);
    }
  }
  for (const journal::RecoveredJournal::Log* records : journaled) {
    RETURN_IF_ERROR(ApplyJournal(*records, !options.quarantine_directory.empty()));
  }
  return kept ? RemoveAppliedRecords(*kept, options.quarantine_directory) : absl::OkStatus();
}

absl::Status PartitionLog::RemoveAppliedRecords(const journal::RecoveredJournal::Log& kept,
                                                const std::string& quarantine_directory) {
  if (kept.end <= log_end()) return journal::RemoveKeptRecords(*files_.fs, directory());
  absl::Status status = CreateDirectories(*files_.fs, quarantine_directory);
  if (status.ok()) {
    status = files_.fs->Rename(JoinPath(directory(), journal::kKeptRecordsFile),
                               JoinPath(quarantine_directory, journal::kKeptRecordsFile));
  }
  if (status.ok()) status = files_.fs->SyncDirectory(quarantine_directory);
  return status.ok() ? files_.fs->SyncDirectory(directory()) : status;
}

absl::Status PartitionLog::ApplyJournal(const journal::RecoveredJournal::Log& journaled,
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
    RETURN_IF_ERROR(AsTemporaryFailure(AppendAsFollower(run, missing, WallTime())));
  }
  // The time at which these batches were first appended is not known.
  files_.active_since.reset();
  if (log_end() > before) {
    LOG(INFO) << directory() << ": the journal had the records from offset " << before << " to "
              << log_end() << ", which the segments have lost";
  }
  if (log_end() < journaled.end) {
    const absl::Status damage =
        DamageError({directory(), 0, log_end(), journaled.end,
                     "the disk has lost records that were synced, and the journal does not have "
                     "them either"});
    if (!accepts_loss) return damage;
    LOG(WARNING) << Describe(damage);
  }
  // The segments must have the records durably, because the journal will be deleted.
  if (synced_offset() >= std::min(journaled.end, log_end())) return absl::OkStatus();
  return AsTemporaryFailure(SyncNow());
}

// Checks whether known damage still exists. An operator may have restored the file from a copy, or
// retention may have deleted it.
void PartitionLog::FindKnownDamage() {
  const auto known = ReadKnownDamage(*files_.fs, directory());
  if (!known.ok()) {
    // The file stays as it is: a later start may be able to read it.
    LOG(WARNING) << "cannot read the list of known damage: " << Describe(known.status());
    return;
  }
  std::vector<Offset> remaining;
  for (const Offset at : *known) {
    if (at < log_start() || at >= log_end()) continue;
    const auto damage = DamageOf(Read(at, 1, log_end()).status());
    if (!damage) continue;
    if (!known_damage_) known_damage_ = damage;
    remaining.push_back(at);
  }
  maintenance_.SetDamage(remaining, /*must_store=*/remaining != *known);
}

LeaderEpoch PartitionLog::last_epoch() const {
  const auto last = epochs().last();
  return last ? last->epoch : LeaderEpoch(-1);
}

uint64_t PartitionLog::size_bytes() const {
  uint64_t bytes = 0;
  for (const auto& segment : files_.segments) bytes += segment->size_bytes();
  return bytes;
}

// --- Appending

absl::Status PartitionLog::CheckWritable() {
  if (!failure().ok()) return failure();
  return IsInterrupted() ? ContinueInterrupted().RunNow() : absl::OkStatus();
}

bool PartitionLog::HasRoomFor(const BatchHeader& first, const BatchHeader& header, size_t bytes,
                              WallTime now) const {
  if (IsRollPostponed(files_, bytes, now)) return active().HasRoomFor(header, bytes);
  const int64_t first_ms = active().first_timestamp_ms().value_or(first.max_timestamp_ms);
  return active().size_bytes() + bytes <= static_cast<uint64_t>(config().segment_bytes) &&
         active().HasRoomFor(header, bytes) &&
         !ExceedsSegmentSpan(config(), first_ms, header.max_timestamp_ms, now);
}

bool PartitionLog::RequestRollFor(const BatchHeader& header, size_t bytes, WallTime now) {
  if (active().empty() ||
      (HasRoomFor(header, header, bytes, now) && !IsNewestSegmentAged(files_, now)))
    return false;
  maintenance_.RequestRoll();
  return true;
}

absl::Status PartitionLog::PrepareAppendNow() {
  while (auto change = BeginForAppends()) {
    RETURN_IF_ERROR(change->RunNow());
  }
  return absl::OkStatus();
}

bool PartitionLog::PrepareLeaderAppend(const BatchHeader& header, size_t bytes, WallTime now) {
  if (!failure().ok()) return true;  // The append returns the error.
  if (HoldsAppends() || IsInterrupted()) return false;
  BatchHeader placed = header;
  placed.base_offset = log_end();
  return !maintenance_.RequestRemovedTombstones(Offset()) && !RequestRollFor(placed, bytes, now);
}

std::optional<size_t> PartitionLog::PrepareFollowerAppend(const Buffer& run,
                                                          Offset tombstones_removed_below,
                                                          WallTime now) {
  if (!failure().ok()) return run.size();
  if (HoldsAppends() || IsInterrupted() ||
      maintenance_.RequestRemovedTombstones(tombstones_removed_below)) {
    return std::nullopt;
  }
  BatchHeader first;
  size_t bytes = 0;
  while (bytes < run.size()) {
    const auto header = ParseBatchHeader(run, bytes);
    // The check of the batches will refuse the whole run.
    if (!header || !CheckBatchHeader(*header).ok()) return run.size();
    const size_t end = bytes + static_cast<size_t>(header->size_bytes());
    if (bytes == 0) first = *header;
    if (bytes == 0 && RequestRollFor(*header, end, now)) return std::nullopt;
    if (bytes > 0 && !HasRoomFor(first, *header, end, now)) return bytes;
    bytes = end;
  }
  return run.size();
}

absl::Status PartitionLog::AppendToActive(const Buffer& bytes, std::span<const BatchHeader> headers,
                                          WallTime now) {
  CHECK(!HoldsAppends()) << directory() << ": a change of the files is running";
  if (active().empty()) files_.active_since = now;
  // Mark the segment first, because it needs a sync even if the append fails.
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/false);
  if (absl::Status status = active().Append(bytes, headers); !status.ok()) {
    // A running sync may have written a part of the batch to disk. Another sync must cover its
    // removal.
    durability_.EndOfRunningSync();
    return status;
  }
  durability_.Appended(active(), bytes);
  for (const BatchHeader& header : headers) files_.derived->AddBatch(header);
  return absl::OkStatus();
}

absl::StatusOr<AppendResult> PartitionLog::AppendAsLeader(const Buffer& batch,
                                                          const BatchHeader& header,
                                                          LeaderEpoch epoch, WallTime now) {
  RETURN_IF_ERROR(CheckWritable());
  if (epoch < last_epoch()) {
    // Only damage can give a batch a later epoch than its leader's. No CRC covers that field.
    const Offset first = std::max(epochs().last()->start, log_start());
    const Segment& segment = files_.SegmentOf(first);
    ASSIGN_OR_RETURN(const auto found, segment.View(first).Find(first));
    return DamageError({segment.path(), found ? found->position : 0, first, log_end(),
                        absl::StrCat("the batch has leader epoch ", last_epoch().value(),
                                     ", but the partition has only reached ", epoch.value())});
  }
  const SequenceCheck classification = Classify(header);
  if (!classification.status.ok()) return classification.status;
  if (classification.kind == SequenceCheck::Kind::kDuplicate) {
    return AppendResult{classification.duplicate_of, classification.duplicate_last + 1, true};
  }
  // An unclean election can make a replica the leader while it copies a compacted log. No tombstone
  // is missing among the records that it appends from now on.
  RETURN_IF_ERROR(ExpectRemovedTombstones(Offset()));
  BatchHeader placed = header;
  placed.base_offset = log_end();
  placed.leader_epoch = epoch;
  if (RequestRollFor(placed, batch.size(), now)) {
    RETURN_IF_ERROR(PrepareAppendNow());
  }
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
      return MakeError(v1::CORRUPT_MESSAGE, directory(), ": received a batch with offset ",
                       batch.header.base_offset.value(), ", but offset ", expected.value(),
                       " was expected; start a new fetch session");
    }
    if (batch.header.leader_epoch < epoch) {
      return MakeError(v1::CORRUPT_MESSAGE, directory(), ": the batch at offset ", expected.value(),
                       " has leader epoch ", batch.header.leader_epoch.value(),
                       ", but the previous batch has epoch ", epoch.value(),
                       "; start a new fetch session");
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
    if (RequestRollFor(batches[i].header, end - start, now)) {
      RETURN_IF_ERROR(PrepareAppendNow());
    }
    std::vector<BatchHeader> headers = {batches[i].header};
    for (++i; i < batches.size(); ++i) {
      const size_t next_end =
          batches[i].position + static_cast<size_t>(batches[i].header.size_bytes());
      if (!HasRoomFor(headers.front(), batches[i].header, next_end - start, now)) break;
      end = next_end;
      headers.push_back(batches[i].header);
    }
    RETURN_IF_ERROR(AppendToActive(run.Sub(start, end - start), headers, now));
  }
  return absl::OkStatus();
}

// --- Reading

absl::StatusOr<LogRead> PartitionLog::Read(Offset from, size_t max_bytes, Offset limit) const {
  ASSIGN_OR_RETURN(auto recent, ReadFromMemory(from, max_bytes, limit));
  if (recent) return *std::move(recent);
  ASSIGN_OR_RETURN(LogReader reader, BeginRead(from, max_bytes, limit));
  auto read = reader.Read(max_bytes);
  FinishRead(reader);
  return read;
}

absl::StatusOr<std::optional<TimestampedOffset>> PartitionLog::FindTimestamp(int64_t timestamp_ms,
                                                                             Offset limit) const {
  ASSIGN_OR_RETURN(LogReader reader, BeginFindTimestamp(timestamp_ms, limit));
  auto found = reader.FindTimestamp(timestamp_ms);
  FinishRead(reader);
  return found;
}

absl::StatusOr<std::optional<LogRead>> PartitionLog::ReadFromMemory(Offset from, size_t max_bytes,
                                                                    Offset limit) const {
  RETURN_IF_ERROR(CheckReadable(from));
  limit = std::min(limit, log_end());
  if (from >= limit) return LogRead{{}, from};
  auto found = tail_.Read(from, max_bytes, limit);
  if (!found) return std::nullopt;
  return LogRead{std::move(found->batches), found->next_offset};
}

absl::StatusOr<LogReader> PartitionLog::BeginRead(Offset from, size_t max_bytes,
                                                  Offset limit) const {
  RETURN_IF_ERROR(CheckReadable(from));
  LogReader reader(from, std::min(limit, log_end()), truncations_);
  // The first segment does not count, because the read may begin near its end.
  uint64_t bytes = 0;
  for (size_t i = files_.SegmentIndexOf(from); i < files_.segments.size() && bytes <= max_bytes;
       ++i) {
    if (files_.segments[i]->base_offset() >= reader.limit_) break;
    if (!reader.segments_.empty()) bytes += files_.segments[i]->size_bytes();
    reader.segments_.push_back(files_.segments[i]->View(from));
  }
  if (!reader.segments_.empty()) {
    reader.epochs_ = epochs().Between(reader.segments_.front().base_offset(),
                                      reader.segments_.back().next_offset());
  }
  return reader;
}

absl::StatusOr<LogReader> PartitionLog::BeginFindTimestamp(int64_t timestamp_ms,
                                                           Offset limit) const {
  RETURN_IF_ERROR(CheckReadable(log_start()));
  LogReader reader(log_start(), limit, truncations_);
  for (const auto& segment : files_.segments) {
    if (segment->base_offset() >= limit) break;
    if (segment->next_offset() > log_start() && segment->max_timestamp_ms() >= timestamp_ms) {
      reader.segments_.push_back(segment->View(log_start()));
    }
  }
  return reader;
}

bool PartitionLog::FinishRead(const LogReader& reader) const {
  if (reader.truncations_ != truncations_) return false;
  if (!CheckReadable(reader.from()).ok()) return false;
  // The replacement may have deleted a file that the log still lists.
  if (reader.has_failed_ && is_replacing_) return false;
  for (const SegmentView& read : reader.segments_) {
    Segment& segment = files_.SegmentOf(read.base_offset());
    if (!segment.Made(read)) return false;
    // The result is right even with a wrong index.
    if (segment.FinishRead(read)) maintenance_.RequestIndexRepair(segment.base_offset());
  }
  return true;
}

absl::Status PartitionLog::CheckReadable(Offset from) const {
  if (is_truncating()) {
    return MakeError(v1::NOT_READY, directory(), " is being truncated. Try again later");
  }
  if (from < log_start() || from > log_end()) {
    return MakeError(v1::OFFSET_OUT_OF_RANGE, "offset ", from.value(),
                     " is outside of the log, which contains offsets ", log_start().value(), " to ",
                     log_end().value());
  }
  const auto& replaced = files_.unfinished_replacement;
  if (!replaced || from >= replaced->second) return absl::OkStatus();
  return MakeError(v1::OUT_OF_RESOURCES, directory(),
                   ": the broker needs disk space or file descriptors to open a "
                   "compacted segment. Try again later");
}

EpochEnd PartitionLog::EndOfEpoch(LeaderEpoch epoch) const {
  return epochs().EndOf(epoch, log_end());
}

// --- Changes of the files

FileChange PartitionLog::Track(FileChange change) {
  CHECK(!running_) << directory() << ": only one change of the files may run at a time";
  running_ = change.kind();
  change.Then([this](const absl::Status& result) {
    running_.reset();
    return result;
  });
  return change;
}

FileChange PartitionLog::BeginCut(absl::AnyInvocable<absl::Status(LogTruncation&)> work) {
  if (!failure().ok()) return FailingChange(FileChange::Kind::kTruncation, failure());
  ++truncations_;
  const auto truncation = std::make_shared<LogTruncation>(files_, durability_);
  return Track(FileChange(
      FileChange::Kind::kTruncation, "truncate the log",
      [truncation, work = std::move(work)]() mutable { return work(*truncation); },
      [this, truncation](const absl::Status& result) {
        const uint64_t resets_before = resets();
        truncation->ApplyTo(files_, durability_);
        const Offset unchanged_below = resets() == resets_before ? log_end() : Offset(0);
        tail_.TruncateTo(unchanged_below);
        maintenance_.Truncated(unchanged_below);
        return result;
      }));
}

FileChange PartitionLog::BeginTruncation(Offset offset) {
  return BeginCut([offset](LogTruncation& truncation) { return truncation.TruncateTo(offset); });
}

FileChange PartitionLog::BeginReset(Offset offset, ProducerState::Producers producers,
                                    std::optional<LeaderEpoch> epoch_before) {
  return BeginCut(
      [offset, producers = std::move(producers), epoch_before](LogTruncation& truncation) {
        return truncation.ResetTo(offset, producers, epoch_before);
      });
}

FileChange PartitionLog::ContinueInterrupted() {
  if (files_.unfinished_cut || files_.unfinished_reset) return BeginTruncation(log_end());
  return BeginSwap(files_.unfinished_replacement->first, files_.unfinished_replacement->second);
}

// --- Maintenance

void PartitionLog::RemoveBefore(Offset offset) {
  if (!is_truncating()) maintenance_.RequestLogStart(offset);
}

Offset PartitionLog::RetentionStart(WallTime now, Offset high_watermark) const {
  return is_truncating() ? log_start() : log::RetentionStart(files_, now, high_watermark);
}

uint64_t PartitionLog::BytesOfSegmentsFrom(Offset offset) const {
  uint64_t bytes = 0;
  for (auto segment = files_.segments.rbegin();
       segment != files_.segments.rend() && (*segment)->base_offset() >= offset; ++segment) {
    bytes += (*segment)->size_bytes();
  }
  return bytes;
}

uint64_t PartitionLog::EstimateBytesFrom(Offset offset) const {
  if (offset >= log_end() || IsInterrupted()) return 0;
  if (offset <= oldest_segment()) return size_bytes();
  const Segment& first = files_.SegmentOf(offset);
  const double share = static_cast<double>(first.next_offset() - offset) /
                       static_cast<double>(first.next_offset() - first.base_offset());
  return static_cast<uint64_t>(share * static_cast<double>(first.size_bytes())) +
         BytesOfSegmentsFrom(first.next_offset());
}

Offset PartitionLog::EndOfOldestSegment() const {
  for (const auto& segment : files_.segments) {
    if (segment->next_offset() > log_start()) return segment->next_offset();
  }
  return log_end();
}

bool PartitionLog::RollIfAged(WallTime now) {
  if (!IsNewestSegmentAged(files_, now)) return false;
  maintenance_.RequestRoll();
  return true;
}

void PartitionLog::Checkpoint() { maintenance_.RequestCheckpoint(); }

void PartitionLog::RecoveryPointStored(Offset recovery_point) {
  if (truncation_announced() && recovery_point <= synced_offset())
    maintenance_.RequestMarkerRemoval();
}

void PartitionLog::RememberDamage(Offset at) {
  std::vector<Offset> damage = maintenance_.damage();
  damage.push_back(at);
  maintenance_.SetDamage(std::move(damage), /*must_store=*/true);
}

void PartitionLog::ReleaseReserved() { maintenance_.RequestSpaceRelease(); }

void PartitionLog::ReleaseReservedIfIdle() {
  if (std::exchange(end_at_last_release_, log_end()) == log_end()) ReleaseReserved();
}

std::optional<FileChange> PartitionLog::BeginMaintenance() {
  auto change = failure().ok() && !IsInterrupted() ? maintenance_.Begin() : std::nullopt;
  return change ? Track(*std::move(change)) : BeginForAppends();
}

std::optional<FileChange> PartitionLog::BeginForAppends() {
  if (!failure().ok()) return std::nullopt;
  if (IsInterrupted()) return ContinueInterrupted();
  auto change = maintenance_.BeginForAppends();
  if (!change) return std::nullopt;
  return Track(*std::move(change));
}

absl::Status PartitionLog::MaintainNow() {
  for (;;) {
    if (AwaitsSegmentSync() && !SyncInFlight()) {
      RETURN_IF_ERROR(SyncNow());
    }
    auto change = BeginMaintenance();
    if (!change) return failure();
    RETURN_IF_ERROR(change->RunNow());
  }
}

// --- Compaction

absl::Status PartitionLog::ExpectRemovedTombstones(Offset offset) {
  RETURN_IF_ERROR(CheckWritable());
  return maintenance_.RequestRemovedTombstones(offset) ? PrepareAppendNow() : absl::OkStatus();
}

std::vector<ClosedSegment> PartitionLog::ClosedSegments(Offset limit, WallTime now) const {
  return DescribeClosedSegments(files_,
                                std::min(limit, std::max(synced_offset(), compaction().end)), now);
}

std::optional<FileChange> PartitionLog::RefuseCompaction() const {
  if (!failure().ok()) return FailingChange(FileChange::Kind::kOther, failure());
  if (!IsInterrupted()) return std::nullopt;
  return FailingChange(FileChange::Kind::kOther,
                       MakeError(v1::OUT_OF_RESOURCES, directory(),
                                 ": an earlier change of the files is not finished. "
                                 "The broker needs disk space or file descriptors for it"));
}

FileChange PartitionLog::BeginCompactionStore(const CompactionState& state) {
  if (auto refusal = RefuseCompaction()) return *std::move(refusal);
  // The file may have the new contents even after an error, and a truncation must respect them.
  files_.compaction.end = state.end;
  storing_removed_below_ = state.tombstones_removed_below;
  return Track(FileChange(
      FileChange::Kind::kOther, "store the state of compaction",
      [fs = files_.fs, directory = directory(), state] {
        return StoreCompactionState(*fs, directory, state);
      },
      [this, state](const absl::Status& result) {
        storing_removed_below_ = Offset();
        if (result.ok()) files_.compaction = state;
        files_.derived->ForgetAborted(files_.compaction.clean_end);
        return result;
      }));
}

FileChange PartitionLog::BeginReplacementCreation(
    Offset base, std::shared_ptr<std::unique_ptr<Segment>> created) {
  if (auto refusal = RefuseCompaction()) return *std::move(refusal);
  return Track(FileChange(
      FileChange::Kind::kOther, "create a compacted segment",
      [fs = files_.fs, directory = directory(), base, interval = config().index_interval_bytes,
       created = std::move(created)]() -> absl::Status {
        RETURN_IF_ERROR(DiscardSwaps(*fs, directory));
        ASSIGN_OR_RETURN(*created, Segment::Create(*fs, directory, base, interval, kCleanedSuffix));
        return absl::OkStatus();
      }));
}

FileChange PartitionLog::BeginReplacementDiscard() {
  if (auto refusal = RefuseCompaction()) return *std::move(refusal);
  return Track(FileChange(
      FileChange::Kind::kOther, "delete a compacted segment",
      [fs = files_.fs, directory = directory()] { return DiscardSwaps(*fs, directory); }));
}

FileChange PartitionLog::BeginReplacement(std::unique_ptr<Segment> replacement) {
  if (auto refusal = RefuseCompaction()) return *std::move(refusal);
  const Offset base = replacement->base_offset();
  const Offset end = replacement->next_offset();
  CHECK_LE(end, compaction().end);
  CHECK_EQ(files_.SegmentOf(base).base_offset(), base);
  CHECK_EQ(files_.SegmentOf(end).base_offset(), end);
  return BeginSwap(base, end);
}

FileChange PartitionLog::BeginSwap(Offset base, Offset end) {
  is_replacing_ = true;
  const auto replacement = std::make_shared<SegmentReplacement>(files_, base, end);
  return Track(FileChange(
      IsInterrupted() ? FileChange::Kind::kForAppends : FileChange::Kind::kOther,
      "replace segments by a compacted one", [replacement] { return replacement->Run(); },
      [this, replacement](const absl::Status& result) {
        is_replacing_ = false;
        replacement->ApplyTo(files_);
        durability_.SegmentsRemoved(files_.segments);
        if (replacement->IsFatal(result)) durability_.Fail(result);
        // Otherwise a reader could get an old value from memory after its tombstone has been
        // removed.
        tail_.Clear();
        return result;
      }));
}

// --- Durability

absl::StatusOr<LogSync> PartitionLog::BeginSync() {
  CHECK(!is_truncating()) << directory() << ": a sync cannot begin during a truncation";
  RETURN_IF_ERROR(CheckWritable());
  return durability_.BeginSync(files_.segments);
}

absl::Status PartitionLog::FinishSync(const LogSync& sync, const absl::Status& result) {
  return durability_.FinishSync(sync, result, files_.segments);
}

absl::Status PartitionLog::SyncNow() {
  ASSIGN_OR_RETURN(auto sync, BeginSync());
  return FinishSync(sync, sync.Run());
}

FileChange::Work PartitionLog::PrepareRemoval(bool must_sync) {
  std::vector<std::shared_ptr<File>> unsynced;
  for (const auto& segment : files_.segments) {
    if (must_sync && segment->next_offset() > synced_offset()) {
      unsynced.push_back(segment->Files(/*with_indexes=*/false).front());
    }
  }
  return [fs = files_.fs, directory = directory(), must_sync, unsynced = std::move(unsynced),
          reserving = active().TakeReservedSpace()]() -> absl::Status {
    if (reserving != nullptr) reserving->ReleaseReserved();
    for (const std::shared_ptr<File>& file : unsynced) {
      RETURN_IF_ERROR(file->Sync());
    }
    return must_sync ? fs->SyncDirectory(directory) : absl::OkStatus();
  };
}

absl::Status PartitionLog::FlushForClose() {
  RETURN_IF_ERROR(CheckWritable());
  if (auto change = maintenance_.BeginDamageStore()) {
    RETURN_IF_ERROR(change->RunNow());
  }
  if (!CloseNeedsSync()) return absl::OkStatus();
  RETURN_IF_ERROR(active().FlushIndexes());
  active().ReleaseReserved();
  durability_.SegmentChanged(active().base_offset(), /*with_indexes=*/true);
  return absl::OkStatus();
}

absl::Status PartitionLog::Close() {
  RETURN_IF_ERROR(FlushForClose());
  if (NeedsSync()) {
    RETURN_IF_ERROR(SyncNow());
  }
  return files_.derived->StoreAll();
}

// The batches and the temporary files of the derived state become durable together. The derived
// state is used only after that, so it never contains batches that a crash could remove.
absl::StatusOr<std::vector<std::shared_ptr<File>>> PartitionLog::BeginClose() {
  CHECK(!SyncInFlight()) << directory() << ": a sync is running";
  RETURN_IF_ERROR(FlushForClose());
  std::vector<std::shared_ptr<File>> files = durability_.ChangedFiles(files_.segments);
  RETURN_IF_ERROR(files_.derived->BeginStore(files));
  return files;
}

absl::Status PartitionLog::FinishClose() {
  durability_.AllSynced(files_.segments);
  return files_.derived->FinishStore();
}

}  // namespace conclave::log
