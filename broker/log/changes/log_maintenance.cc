#include "broker/log/changes/log_maintenance.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "broker/log/changes/log_loader.h"
#include "broker/log/checkpoints/known_damage.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {

namespace {

// A new segment of the log may have to wait for the deletion of this many old ones.
constexpr size_t kMaxRemovedTogether = 8;

}  // namespace

// --- Requests

Offset LogMaintenance::RemovedTombstonesFor(Offset below) const {
  return std::max(below, std::min(log_.compaction.tombstones_removed_below, log_.log_end()));
}

bool LogMaintenance::RequestRemovedTombstones(Offset below) {
  if (RemovedTombstonesFor(below) == log_.compaction.tombstones_removed_below) return false;
  wanted_removed_tombstones_ = below;
  return true;
}

void LogMaintenance::RequestLogStart(Offset offset) {
  // The next start assumes that everything below the stored log start was durable.
  wanted_start_ = std::max(wanted_start_, std::min(offset, durability_.synced()));
  PrepareRemoval();
}

void LogMaintenance::SetDamage(std::vector<Offset> offsets, bool must_store) {
  damage_ = std::move(offsets);
  wants_damage_store_ = wants_damage_store_ || must_store;
}

void LogMaintenance::Truncated(Offset end) {
  checkpoint_.Cancel();
  wanted_start_ = Offset();
  wanted_removed_tombstones_.reset();
  wants_roll_ = wants_removal_ = wants_marker_removal_ = false;
  // New records will have these offsets.
  if (std::erase_if(damage_, [end](Offset at) { return at >= end; }) > 0)
    wants_damage_store_ = true;
}

// The file `producers` must contain the producers whose batches are deleted.
bool LogMaintenance::CanRemove(size_t index) const {
  return index + 1 < log_.segments.size() &&
         log_.segments[index]->next_offset() <=
             std::min(log_.start, log_.derived->stored_through());
}

void LogMaintenance::PrepareRemoval() {
  const Segment& oldest = *log_.segments.front();
  wants_removal_ = !oldest.empty() && oldest.next_offset() <= log_.start;
  if (!wants_removal_) return;
  if (log_.segments.size() == 1) RequestRoll();
  checkpoint_.Request(oldest.next_offset());
}

// --- Changes

bool LogMaintenance::IsDue() const {
  return wants_roll_ || wanted_removed_tombstones_ || IsLogStartDue() || checkpoint_.IsDue() ||
         IsRemovalDue() || wants_marker_removal_ || wants_space_release_ ||
         !wrong_indexes_.empty() || wants_damage_store_;
}

std::optional<FileChange> LogMaintenance::Begin() {
  static constexpr std::optional<FileChange> (LogMaintenance::*kTurns[])() = {
      &LogMaintenance::BeginDamageStore,   &LogMaintenance::BeginLogStart,
      &LogMaintenance::BeginCheckpoint,    &LogMaintenance::BeginRemoval,
      &LogMaintenance::BeginMarkerRemoval, &LogMaintenance::BeginSpaceRelease,
      &LogMaintenance::BeginIndexRepair};
  for (size_t i = 0; i < std::size(kTurns); ++i) {
    if (auto change = (this->*kTurns[next_turn_++ % std::size(kTurns)])()) return change;
  }
  return std::nullopt;
}

std::optional<FileChange> LogMaintenance::BeginForAppends() {
  if (const auto below = std::exchange(wanted_removed_tombstones_, std::nullopt)) {
    CompactionState state = log_.compaction;
    state.tombstones_removed_below = RemovedTombstonesFor(*below);
    return FileChange(
        FileChange::Kind::kForAppends, "store which tombstones were removed",
        [fs = log_.fs, directory = log_.directory, state] {
          return StoreCompactionState(*fs, directory, state);
        },
        [this, state](const absl::Status& result) {
          if (result.ok()) log_.compaction = state;
          return result;
        });
  }
  if (!std::exchange(wants_roll_, false) || log_.active().empty()) return std::nullopt;
  return BeginRoll();
}

FileChange LogMaintenance::BeginRoll() {
  const auto next = std::make_shared<std::unique_ptr<Segment>>();
  const absl::Status flushed = log_.active().FlushIndexes();
  return FileChange(
      FileChange::Kind::kForAppends, "start a new segment",
      [fs = log_.fs, directory = log_.directory, base = log_.log_end(),
       interval = log_.config.index_interval_bytes, flushed,
       reserving = log_.active().TakeReservedSpace(), next]() -> absl::Status {
        if (reserving != nullptr) reserving->ReleaseReserved();
        RETURN_IF_ERROR(flushed);
        ASSIGN_OR_RETURN(*next, Segment::Create(*fs, directory, base, interval));
        return absl::OkStatus();
      },
      [this, next](const absl::Status& result) {
        // A sync must follow a failed roll, too: it shows whether the disk works.
        durability_.SegmentChanged(log_.active().base_offset(), /*with_indexes=*/result.ok());
        if (!result.ok()) return result;
        wants_roll_ = false;
        durability_.EndOfRunningSync();
        log_.segments.push_back(std::move(*next));
        durability_.SegmentChanged(log_.active().base_offset(), /*with_indexes=*/false);
        durability_.DirectoryChanged();
        return result;
      });
}

// The log start is stored before segments are deleted. Otherwise the broker would report missing
// segments after a restart.
std::optional<FileChange> LogMaintenance::BeginLogStart() {
  const Offset start = std::exchange(wanted_start_, Offset());
  if (start <= log_.start) return std::nullopt;
  const auto first_batch = std::make_shared<Offset>();
  return FileChange(
      FileChange::Kind::kLogStart, "delete records",
      [fs = log_.fs, directory = log_.directory, segment = log_.SegmentOf(start).View(start), start,
       first_batch]() -> absl::Status {
        ASSIGN_OR_RETURN(*first_batch, FindBatchStart(segment, start));
        return StoreLogStart(*fs, directory, start);
      },
      [this, start, first_batch](const absl::Status& result) {
        if (!result.ok()) return result;
        CHECK_GT(start, log_.start) << log_.directory << ": the log start moves backwards";
        log_.start = start;
        log_.first_batch = *first_batch;
        log_.derived->TrimTo(start);
        PrepareRemoval();
        return result;
      });
}

std::optional<FileChange> LogMaintenance::BeginCheckpoint() {
  if (!checkpoint_.IsDue()) return std::nullopt;
  FileChange change = checkpoint_.Begin();
  change.Then([this](const absl::Status& result) {
    // The snapshot may have been too old for the removal.
    if (result.ok() && wants_removal_) PrepareRemoval();
    return result;
  });
  return change;
}

// Deletes the oldest segments one by one, each durably, so that a crash never leaves a gap.
std::optional<FileChange> LogMaintenance::BeginRemoval() {
  if (!IsRemovalDue()) return std::nullopt;
  wants_removal_ = false;
  std::vector<std::unique_ptr<Segment>> oldest;
  while (oldest.size() < kMaxRemovedTogether && CanRemove(oldest.size())) {
    oldest.push_back(log_.segments[oldest.size()]->Clone());
  }
  const auto removed = std::make_shared<std::ptrdiff_t>(0);
  return FileChange(
      FileChange::Kind::kOther, "delete old segments",
      [fs = log_.fs, directory = log_.directory, oldest = std::move(oldest),
       removed]() -> absl::Status {
        for (const std::unique_ptr<Segment>& segment : oldest) {
          LOG(INFO) << "deletes " << segment->path();
          RETURN_IF_ERROR(segment->Remove(*fs));
          ++*removed;
          RETURN_IF_ERROR(fs->SyncDirectory(directory));
        }
        return absl::OkStatus();
      },
      [this, removed](const absl::Status& result) {
        log_.segments.erase(log_.segments.begin(), log_.segments.begin() + *removed);
        CHECK(!log_.segments.empty()) << log_.directory << ": the newest segment was deleted";
        durability_.SegmentsRemoved(log_.segments);
        if (result.ok()) PrepareRemoval();
        return result;
      });
}

std::optional<FileChange> LogMaintenance::BeginMarkerRemoval() {
  if (!std::exchange(wants_marker_removal_, false)) return std::nullopt;
  return FileChange(
      FileChange::Kind::kOther, "remove the marker file of old truncations",
      [fs = log_.fs, path = JoinPath(log_.directory, kTruncatedToFile)] {
        const absl::Status removed = fs->RemoveFile(path);
        return absl::IsNotFound(removed) ? absl::OkStatus() : removed;
      },
      [this](const absl::Status& result) {
        if (!result.ok()) return result;
        log_.truncation_announced = false;
        // If a crash restores the file, the next start only scans more than necessary.
        durability_.DirectoryChanged();
        return result;
      });
}

// The file is truncated to its present size, so it must not grow meanwhile.
std::optional<FileChange> LogMaintenance::BeginSpaceRelease() {
  if (!std::exchange(wants_space_release_, false)) return std::nullopt;
  std::shared_ptr<File> file = log_.active().TakeReservedSpace();
  if (file == nullptr) return std::nullopt;
  return FileChange(FileChange::Kind::kHoldsAppends, "release reserved disk space",
                    [file = std::move(file)] {
                      file->ReleaseReserved();
                      return absl::OkStatus();
                    });
}

std::optional<FileChange> LogMaintenance::BeginIndexRepair() {
  if (wrong_indexes_.empty()) return std::nullopt;
  const size_t index = log_.SegmentIndexOf(wrong_indexes_.extract(wrong_indexes_.begin()).value());
  const auto copy = std::make_shared<std::unique_ptr<Segment>>(log_.segments[index]->Clone());
  const bool is_active = index + 1 == log_.segments.size();
  return FileChange(
      is_active ? FileChange::Kind::kHoldsAppends : FileChange::Kind::kOther,
      "rebuild the indexes of a segment", [copy] { return (*copy)->RepairIndexes(); },
      [this, index, copy](const absl::Status& result) {
        // Reads have seen incomplete indexes meanwhile.
        wrong_indexes_.erase((*copy)->base_offset());
        log_.segments[index] = std::move(*copy);
        return result;
      });
}

std::optional<FileChange> LogMaintenance::BeginDamageStore() {
  if (!std::exchange(wants_damage_store_, false)) return std::nullopt;
  return FileChange(FileChange::Kind::kOther,
                    "store which records are damaged, so that its next start checks them",
                    [fs = log_.fs, directory = log_.directory, damage = damage_] {
                      return StoreKnownDamage(*fs, directory, damage);
                    });
}

}  // namespace conclave::log
