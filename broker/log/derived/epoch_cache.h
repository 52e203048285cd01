#ifndef CONCLAVE_BROKER_LOG_DERIVED_EPOCH_CACHE_H_
#define CONCLAVE_BROKER_LOG_DERIVED_EPOCH_CACHE_H_

#include <optional>
#include <vector>

#include "common/base/types/ids.h"

namespace conclave::log {

struct EpochStart {
  LeaderEpoch epoch;
  // The offset of the first record of this epoch. It may be greater if that record has been
  // deleted.
  Offset start;

  friend bool operator==(const EpochStart&, const EpochStart&) = default;
};

struct EpochEnd {
  // The greatest leader epoch that is not greater than the requested one; -1 if the log has none.
  LeaderEpoch epoch{-1};
  Offset end;

  friend bool operator==(const EpochEnd&, const EpochEnd&) = default;
};

// The start offset of each leader epoch that has records in the log (KIP-101, KIP-279). Both epochs
// and offsets increase. The data comes only from the batches of the log. Not thread-safe.
class EpochCache {
 public:
  // Adds a batch with this leader epoch and base offset. Returns false if nothing changed, because
  // the epoch equals the last one. In a damaged log, the epoch may also be lower; such a batch is
  // ignored.
  bool AddBatch(LeaderEpoch epoch, Offset start);

  // Returns the latest leader epoch and its start offset; nullopt if the log has no records with an
  // epoch.
  std::optional<EpochStart> last() const;

  // Returns the greatest epoch that is not greater than `asked`, and its end offset. An epoch ends
  // where the next one starts, or at the end of the log. If there is no such epoch, returns -1 and
  // the start of the first epoch, which may be below the log start. If there are no epochs at all,
  // returns -1 and the log end offset.
  EpochEnd EndOf(LeaderEpoch asked, Offset log_end) const;

  // Returns the leader epoch of the record at `offset`; nullopt if it is before the first known
  // epoch.
  std::optional<LeaderEpoch> EpochOf(Offset offset) const;

  // Returns false if a batch with the offsets [first, last] cannot have `epoch`. A compacted batch
  // may cover the offsets of several epochs.
  bool Allows(LeaderEpoch epoch, Offset first, Offset last) const;
  // Returns a copy with only the epochs of the offsets [from, end).
  EpochCache Between(Offset from, Offset end) const;

  // Removes the epochs that begin at `end` or later. Returns false if there were none.
  bool TruncateTo(Offset end);

  // Removes the epochs that have no records at `start` or later, except for the epoch of the last
  // record before `start`. Replicas are compared by the epoch of their last record, even if all
  // records have been deleted. Returns false if nothing changed.
  bool TrimTo(Offset start);

  void Clear() { starts_.clear(); }
  const std::vector<EpochStart>& starts() const { return starts_; }

 private:
  std::vector<EpochStart> starts_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_DERIVED_EPOCH_CACHE_H_
