#ifndef CONCLAVE_BROKER_SHARE_UNFINISHED_RECORDS_H_
#define CONCLAVE_BROKER_SHARE_UNFINISHED_RECORDS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

enum class Stage : uint8_t {
  kAvailable,
  kLocked,
  kDelayed,
  kArchiving,  // The record must still be copied to the dead-letter topic.
};

// Decides which sessions may get an available record; see SessionTable::MayGet().
struct RetryKind {
  bool is_suspect = false;
  // Only for a last attempt: the value of Failures::member.
  std::optional<MemberKey> failed_by = std::nullopt;

  friend auto operator<=>(const RetryKind&, const RetryKind&) = default;
};
using RetryFilter = std::function<bool(const RetryKind&)>;

struct RecordState {
  Stage stage = Stage::kAvailable;
  // The number of deliveries so far, including the current delivery of a locked record.
  int32_t delivery_count = 0;
  SessionId holder = {};
  // The time at which the record's lock or retry delay expires.
  MonotonicTime deadline = MonotonicTime::Never();
  // Used in kArchiving: why the record is archived. `stored_by` is the progress update that stores
  // the reason.
  ArchiveReason reason = ArchiveReason::kNone;
  UpdateNumber stored_by = {};
  Failures failures = {};
  // The worker that has the lock, or that has lost it and may get it back.
  MemberKey worker = kNoMember;
  // Used in kLocked: the holder runs no other record, so a crash is this record's failure.
  bool runs_alone = false;
  // Used in kAvailable: the next delivery is the last one.
  bool is_last_attempt = false;

  friend bool operator==(const RecordState&, const RecordState&) = default;
};

// Consecutive records with the same state.
struct RecordRange {
  OffsetRange offsets;
  RecordState state;
};

// Stores the states of the records that have been delivered and are not finished. It joins
// neighbours with the same state, and knows nothing about batches. Not thread-safe.
class UnfinishedRecords {
 public:
  // Adds the records, or changes their state, which must be a valid transition. Put() and Erase()
  // ignore an empty range.
  void Put(OffsetRange offsets, const RecordState& state);
  void Erase(OffsetRange offsets);

  // Returns the records within `offsets`, in ascending order.
  std::vector<RecordRange> Within(OffsetRange offsets) const;
  // Returns the first range of records that is in `stage`, at or after offset `from`.
  std::optional<RecordRange> Find(Stage stage, Offset from = Offset()) const;
  // Returns the first available range at or after `from` that `filter` accepts.
  std::optional<RecordRange> FindRetry(const RetryFilter& filter, Offset from = Offset()) const;
  // Returns the records with the earliest deadline; nullopt if no record has one.
  std::optional<RecordRange> NextDue() const;
  std::optional<Offset> first_offset() const;

  // These methods count records.
  int64_t size() const { return size_; }
  int64_t Count(Stage stage) const;
  int64_t CountHeldBy(SessionId session) const;
  // Returns false if a record in this state would add a RetryKind to too many others. FindRetry()
  // looks at each kind.
  bool HasRoomForKindOf(const RecordState& state) const;

  // Returns the numbers of the pages that have changed since the last call.
  std::set<int64_t> TakeChangedPages() { return std::exchange(changed_pages_, {}); }

 private:
  using Ranges = std::map<Offset, RecordRange>;

  void Insert(const RecordRange& range);
  RecordRange Remove(Ranges::const_iterator position);
  void AddToCounts(const RecordState& state, int64_t records);
  void MarkChanged(OffsetRange offsets);

  // The record ranges, and their indexes. All these containers identify a range by its end
  // offset.
  Ranges ranges_;
  std::set<std::pair<Stage, Offset>> by_stage_;
  std::set<std::pair<MonotonicTime, Offset>> by_deadline_;
  std::map<RetryKind, std::set<Offset>> available_;
  int64_t size_ = 0;
  std::map<Stage, int64_t> stage_counts_;
  std::map<SessionId, int64_t> held_counts_;
  std::set<int64_t> changed_pages_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_UNFINISHED_RECORDS_H_
