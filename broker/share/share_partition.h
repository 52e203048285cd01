#ifndef CONCLAVE_BROKER_SHARE_SHARE_PARTITION_H_
#define CONCLAVE_BROKER_SHARE_SHARE_PARTITION_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/share/acknowledgement.h"
#include "broker/share/progress.h"
#include "broker/share/progress_update_queue.h"
#include "broker/share/record_acquisition.h"
#include "broker/share/session_table.h"
#include "broker/share/share_config.h"
#include "broker/share/types.h"
#include "broker/share/unfinished_records.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

// Hands out the records of one partition to the members of one share group (KIP-932). It is a state
// machine without I/O, which runs at the partition's leader. README.md lists the duties of its
// driver. Not thread-safe.
class SharePartition {
 public:
  struct Fetch {
    SessionId session;
    int64_t max_records = 0;
    // If false, the fetch may exceed `max_records` to reach the end of a batch (KIP-1206).
    bool is_exact = true;
    // False if the response has other records already.
    bool allows_suspect = true;
  };

  // A range of records that the driver must write to the topic for dead letters.
  struct DeadLetters {
    OffsetRange offsets;
    int32_t delivery_count = 0;
    ArchiveReason reason = ArchiveReason::kNone;
    std::string error = {};
  };

  // The numbers of records in each state. They may include offset gaps, for example from
  // compaction.
  struct Counts {
    int64_t waiting = 0;
    int64_t locked = 0;
    int64_t delayed = 0;
    int64_t archiving = 0;
  };

  // `progress` is the stored state that the coordinator returned when this leader claimed it.
  SharePartition(const ShareConfig& config, const Progress& progress, Now now);

  // Applies new settings. A shorter retry delay also applies to the records that wait already.
  void SetConfig(const ShareConfig& config, Now now);
  // Reports the offsets that members may read. They end at the high watermark, or at the last
  // stable offset under read_committed. The records below `start` count as deleted, unless the
  // member that has locked them still acknowledges them. Compaction has worked on the offsets below
  // `compacted_end`, so each of them that has no record for a member counts as deleted, too.
  void SetReadable(LogPosition start, Offset end, Offset compacted_end = {});
  // Handles a log truncation: forgets the state of all records from `position` on. If
  // `position` is at end_offset(), only the stored leader epoch changes.
  void LogTruncated(LogPosition position);

  // Adds a member's session. It gets records only after the coordinator has stored the next
  // progress update. That update fails if an operator has reset the group's offsets, so no member
  // reads from a stale position.
  void OpenSession(SessionId session, MemberInfo member, Now now);
  // Reports that the member of an open session has asked for records, so it is not frozen.
  void NoteRequest(SessionId session, Now now);
  // Closes a session, and treats its locked records as lost; see AfterLostLock().
  void CloseSession(SessionId session, Now now);
  // Releases the session's records that are not in `kept`, like CloseSession(), but leaves the
  // session open. `kept` must ascend. A member needs this after a reconnect, because it has missed
  // the records that were in flight.
  void ReleaseOthers(SessionId session, std::span<const Delivery> kept, Now now);
  // Releases the session's locked records for redelivery. Their deliveries do not count toward the
  // delivery limit.
  void ReturnRecords(SessionId session);
  bool HoldsRecords(SessionId session) const { return records_.CountHeldBy(session) > 0; }

  // Returns the offset from which the driver should read for the fetch; nullopt if it must wait.
  // Retries below `lowest` are left out.
  std::optional<Offset> NextRead(const Fetch& fetch, Now now, Offset lowest = Offset()) const;
  // Returns the first retry at or after `lowest` that the session may get. Unlike NextRead(), it
  // does not prefer suspects.
  std::optional<Offset> FirstRetry(SessionId session, Offset lowest, Now now) const;
  // Returns true if the record is new, or available for a retry.
  bool IsWaiting(Offset offset) const;
  // Locks records of `read`, and returns them in ascending order. If the result is empty, call
  // NextRead() again.
  std::vector<Delivery> Acquire(const Fetch& fetch, std::span<const LogBatch> read, Now now);
  // Applies all acknowledgements or none. TakeResults() returns exactly one result for `request`.
  // A worker first gets back its lost locks, if no other member has got the records since.
  void Acknowledge(RequestId request, SessionId session,
                   std::span<const Acknowledgement> acknowledgements, Now now);
  std::vector<AcknowledgementResult> TakeResults() { return updates_.TakeResults(); }

  // Returns the next progress update, if one is due. The caller must resend it until the
  // coordinator stores or refuses it.
  std::optional<ProgressUpdate> TakeUpdate(Now now);
  // Requests an empty progress update. The coordinator refuses it if this leader has lost the right
  // to store progress.
  void CheckClaim() { updates_.RequestUpdate(); }
  // Requests an update if the stored progress lacks locks of workers. Call it before a planned end.
  void StoreLocks();
  void UpdateStored(UpdateNumber number) { updates_.Stored(number); }

  // Returns at most `max_records` records that need a dead letter. Later calls return the same
  // records, until the driver calls DeadLettersCommitted() for them. Records below `lowest` are
  // left out.
  std::vector<DeadLetters> PendingDeadLetters(int64_t max_records, Offset lowest = Offset()) const;
  void DeadLettersCommitted(OffsetRange offsets);

  void Tick(Now now);
  MonotonicTime NextDeadline() const;
  // Answers the waiting acknowledgements. After this, call only TakeResults().
  void Close() { updates_.Close(); }

  // Returns the offset below which all records are finished.
  Offset start_offset() const { return records_.first_offset().value_or(end_.offset); }
  // Returns the offset of the first record that has never been delivered.
  Offset end_offset() const { return end_.offset; }
  int64_t unfinished() const { return records_.size(); }
  ClaimId claim() const { return claim_; }
  Counts counts() const;
  // Returns true if new records wait because too many others are unfinished.
  bool is_full() const {
    return end_.offset < readable_.end && records_.size() >= config_.max_unfinished;
  }
  // Returns the first locked range at or after `from`.
  std::optional<RecordRange> FindLock(Offset from) const {
    return records_.Find(Stage::kLocked, from);
  }
  const Totals& totals() const { return totals_; }

 private:
  // Returns how many records the fetch may lock now; 0 or less if it must wait.
  int64_t Allowance(const Fetch& fetch, Now now) const;
  // Selects either the suspects or the other retries that the session may get.
  RetryFilter RetriesFor(SessionId session, bool suspects, Now now) const;
  std::vector<RecordRange> HeldBy(SessionId session) const;
  bool Holds(SessionId session, const Acknowledgement& acknowledgement) const;
  void Apply(const Acknowledgement& acknowledgement, RecordRange range, Now now);
  void RestoreLock(SessionId session, const Acknowledgement& acknowledgement, Now now);
  void LoseLock(const RecordRange& range, Now now);
  // Gives records a state without a lock. Finishes them instead if they are discarded or deleted.
  void SetUnlocked(OffsetRange offsets, RecordState state);
  // Removes the records, and adds their number to `total`.
  void Finish(OffsetRange offsets, int64_t& total);
  // Cancels the redelivery of the records in `offsets` that are below the log start offset.
  void DropDeleted(OffsetRange offsets);

  ShareConfig config_;
  const ClaimId claim_;
  // The position of the first record that has never been delivered.
  LogPosition end_;
  Totals totals_;
  UnfinishedRecords records_;
  ProgressUpdateQueue updates_;
  OffsetRange readable_;
  OffsetRange compacted_;
  SessionTable sessions_;
  // The time by which an update must store the new locks of workers.
  MonotonicTime store_locks_at_ = MonotonicTime::Never();
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_SHARE_PARTITION_H_
