#ifndef CONCLAVE_BROKER_SHARE_PROGRESS_H_
#define CONCLAVE_BROKER_SHARE_PROGRESS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

// The progress is stored in pages of this many offsets, so that an update contains only the pages
// that have changed.
inline constexpr int64_t kOffsetsPerPage = 1024;

// A fencing token: the coordinator accepts progress updates only with the ClaimId that it issued
// last. 0 means "none".
using ClaimId = StrongInt<struct ClaimIdTag, uint64_t>;
// The sequence number of a progress update. It starts at 1 for each ClaimId.
using UpdateNumber = StrongInt<struct UpdateNumberTag, uint64_t>;

// Consecutive unfinished records of one page.
struct StoredRange {
  OffsetRange offsets;
  int32_t failed_deliveries = 0;
  // Why the records are being archived. If this is not kNone, the leader must still write the
  // records to the topic for dead letters.
  ArchiveReason reason = ArchiveReason::kNone;
  // `retry_time` is the time of the next delivery. `delay` is the wait that was left when the range
  // was stored. A new leader waits at most `delay`, even if its clock is wrong.
  WallTime retry_time = {};
  Duration delay = {};
  Failures failures = {};
  // The worker that may get the lock back from a new leader. If `is_locked` is true, the new leader
  // waits for that.
  MemberKey worker = kNoMember;
  bool is_locked = false;

  friend bool operator==(const StoredRange&, const StoredRange&) = default;
};

// Maps a page number (offset / kOffsetsPerPage) to the page's ranges of unfinished records, in
// ascending order.
using Pages = std::map<int64_t, std::vector<StoredRange>>;

// The numbers of finished records, by outcome. All counts except `accepted` may include offsets
// without a record, such as gaps from compaction.
struct Totals {
  int64_t accepted = 0;
  int64_t dead_letters = 0;
  // The number of records that were archived without a dead letter.
  int64_t discarded = 0;
  // The number of records that were deleted from the log before they were finished.
  int64_t deleted = 0;

  friend bool operator==(const Totals&, const Totals&) = default;
};

// What the group coordinator stores for one group and one partition. A record is finished if it is
// below `end` and in no page.
struct Progress {
  ClaimId claim = {};
  // The highest leader epoch that has had the right to update this progress. It fences older
  // leaders.
  LeaderEpoch leader_epoch{-1};
  UpdateNumber last_update = {};
  LogPosition end;
  Totals totals = {};
  // The unfinished records, grouped into pages by offset. No page is empty.
  Pages pages = {};

  // Returns the offset below which all records are finished.
  Offset start_offset() const {
    return pages.empty() ? end.offset : pages.begin()->second.front().offsets.begin;
  }

  friend bool operator==(const Progress&, const Progress&) = default;
};

// A change of the progress, which the coordinator must store atomically.
struct ProgressUpdate {
  ClaimId claim;
  UpdateNumber number;
  LogPosition end;
  Totals totals = {};
  // The pages of unfinished records that have changed. Each page replaces the stored page with the
  // same number. An empty page deletes that page.
  Pages pages = {};
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_PROGRESS_H_
