#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_MAINTENANCE_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_MAINTENANCE_H_

#include <cstddef>
#include <optional>
#include <set>
#include <vector>

#include "broker/log/changes/derived_state_checkpoint.h"
#include "broker/log/changes/durability_tracker.h"
#include "broker/log/changes/file_change.h"
#include "broker/log/changes/log_files.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// The changes that a log makes to its files in order to keep working: new segments, deletions of
// old ones, checkpoints and repairs. It remembers requests, and creates one FileChange after the
// other. If a change fails, its request is forgotten; callers repeat their requests regularly.
//
// Not thread-safe. The references must outlive it.
class LogMaintenance {
 public:
  LogMaintenance(LogFiles& log, DurabilityTracker& durability)
      : log_(log), durability_(durability), checkpoint_(log, durability) {}

  // --- Requests; see the methods of PartitionLog

  void RequestRoll() { wants_roll_ = true; }
  // Requests to store on disk that tombstones below the offset `below` may have been removed.
  // Returns false if the stored value needs no change.
  bool RequestRemovedTombstones(Offset below);
  void RequestLogStart(Offset offset);
  void RequestCheckpoint() { checkpoint_.Request(log_.active().base_offset()); }
  void RequestMarkerRemoval() { wants_marker_removal_ = true; }
  void RequestSpaceRelease() { wants_space_release_ = log_.active().has_reserved_space(); }
  void RequestIndexRepair(Offset segment) { wrong_indexes_.insert(segment); }
  // Sets the offsets at which the log is known to be corrupt. With `must_store`, also requests to
  // write them to disk.
  void SetDamage(std::vector<Offset> offsets, bool must_store);
  const std::vector<Offset>& damage() const { return damage_; }
  // Cancels requests that a truncation or a reset has made obsolete. All records from `end` on were
  // removed.
  void Truncated(Offset end);

  // --- Changes

  // Returns true if Begin() or BeginForAppends() may return maintenance work.
  bool IsDue() const;
  bool IsLogStartDue() const { return wanted_start_ > log_.start; }
  // Returns true if a change waits until the segments are synced.
  bool AwaitsSync() const { return checkpoint_.AwaitsSync(); }
  // Returns the next change that appends do not need; nullopt if there is none. The kinds of
  // changes are tried round-robin, so that one failing kind does not block the other kinds.
  std::optional<FileChange> Begin();
  // BeginForAppends() returns work that appends wait for, such as a roll. BeginDamageStore()
  // returns the write of the known corrupt offsets. Both return nullopt if nothing is due.
  std::optional<FileChange> BeginForAppends();
  std::optional<FileChange> BeginDamageStore();

 private:
  // Returns the new value for `tombstones_removed_below`: max(below, min(stored value, log end)).
  Offset RemovedTombstonesFor(Offset below) const;
  // Returns true if the files of the segment at this index may be deleted now.
  bool CanRemove(size_t index) const;
  bool IsRemovalDue() const { return wants_removal_ && CanRemove(0); }
  // Requests the roll and the checkpoint that must come before the removal of the oldest segment.
  void PrepareRemoval();

  FileChange BeginRoll();
  std::optional<FileChange> BeginLogStart();
  std::optional<FileChange> BeginCheckpoint();
  std::optional<FileChange> BeginRemoval();
  std::optional<FileChange> BeginMarkerRemoval();
  std::optional<FileChange> BeginSpaceRelease();
  std::optional<FileChange> BeginIndexRepair();

  LogFiles& log_;
  DurabilityTracker& durability_;
  DerivedStateCheckpoint checkpoint_;
  bool wants_roll_ = false;
  std::optional<Offset> wanted_removed_tombstones_;
  Offset wanted_start_;
  bool wants_removal_ = false;
  bool wants_marker_removal_ = false;
  bool wants_space_release_ = false;
  // The base offsets of the segments whose indexes must be rebuilt.
  std::set<Offset> wrong_indexes_;
  std::vector<Offset> damage_;
  bool wants_damage_store_ = false;
  size_t next_turn_ = 0;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_MAINTENANCE_H_
