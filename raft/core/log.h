#ifndef CONCLAVE_RAFT_CORE_LOG_H_
#define CONCLAVE_RAFT_CORE_LOG_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/core/snapshot.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {

// The replicated log in memory (Raft 5.3), without the first entries that a snapshot has replaced.
// It also tracks which part of the log is in storage.
//
//   first .... durable ........ handed ........ last
//     on disk    |  in a write    |  not yet in
//                |  under way     |  any write
//
// Always durable <= handed <= last, and commit <= last. `commit` may be greater than `durable`: a
// majority can have an entry that is not yet on this replica's disk.
//
// Not thread-safe.
class RaftLog {
 public:
  // The changes to the log that storage has not been given. Storage truncates first, then removes,
  // then appends.
  struct Unwritten {
    std::optional<LogIndex> truncate_from;
    std::optional<LogPrefix> remove;
    std::vector<Entry> entries;
  };

  RaftLog() = default;

  // Creates the log from the entries in storage, which are all durable. Returns DataLoss, with the
  // index, if the entries do not follow `removed` without gaps, a term is 0 or smaller than the one
  // before, or a VOTERS entry cannot be parsed.
  static absl::StatusOr<RaftLog> Recover(std::vector<Entry> entries, LogPrefix removed = {});

  // The index of the first entry; last_index() + 1 if the log has no entries.
  LogIndex first_index() const { return removed_.last.index + 1; }
  LogIndex last_index() const { return removed_.last.index + entries_.size(); }
  LogPosition last() const;
  LogIndex commit_index() const { return commit_; }
  // The last index that is on this replica's disk.
  LogIndex durable_index() const { return durable_; }

  // Returns the term of the entry at `index`: 0 for index 0. Returns nullopt outside of
  // [first_index() - 1, last_index()].
  std::optional<Term> TermAt(LogIndex index) const;
  bool Holds(LogPosition position) const { return TermAt(position.index) == position.term; }
  // Returns true if this log agrees with a current leader's log up to `position`. Removed entries
  // are committed, so they always agree.
  bool Matches(LogPosition position) const {
    return position.index < removed_.last.index || Holds(position);
  }
  // Returns the entry at `index`, which must be in [first_index(), last_index()].
  const Entry& At(LogIndex index) const;
  // Returns the entries from `from` to `through`, as many as fit into `max_bytes`. The first entry
  // is always returned, even if it is larger.
  std::vector<Entry> Slice(LogIndex from, LogIndex through, size_t max_bytes) const;

  // Returns the first index that has the same term as `index`, which must be in [first_index(),
  // last_index()].
  LogIndex FirstOfTermAt(LogIndex index) const;
  // Returns the last index whose term is at most `term`, or first_index() - 1 if there is none.
  LogIndex LastAtOrBelow(Term term) const;

  // Returns the voters in the last VOTERS entry, whether or not it is committed. Empty if there is
  // no such entry.
  const VoterSet& voters() const { return VotersAfter(last_index()); }
  // Returns the voters that are in effect after the entry at `index`.
  const VoterSet& VotersAfter(LogIndex index) const;
  // Returns the index of the last VOTERS entry if it is not known to be committed.
  std::optional<LogIndex> UncommittedVoters() const;
  // Describes the entries through `index`, which must be in [first_index() - 1, commit_index()].
  LogPrefix PrefixThrough(LogIndex index) const {
    return {{*TermAt(index), index}, VotersAfter(index)};
  }

  // Removes the first entries and counts them as committed. Either the log must contain the entry
  // `prefix.last`, or all its entries before that position must be committed.
  void Remove(LogPrefix prefix);

  // Appends `entry`. CHECK-fails unless its index is last_index() + 1, its term is not smaller than
  // the last one, and the data of a VOTERS entry can be parsed.
  void Append(Entry entry);
  // Removes the entry at `index` and all entries after it. CHECK-fails if `index` is committed,
  // because committed entries must never be removed.
  void TruncateFrom(LogIndex index);
  // Raises the commit index to `index`; a lower one has no effect. CHECK-fails past the end of the
  // log.
  void CommitTo(LogIndex index);

  // Returns true if there are changes that storage has not been given.
  bool HasUnwritten() const {
    return truncate_from_.has_value() || removal_unwritten_ || handed_ < last_index();
  }
  // Returns the changes that storage has not been given, and marks them as given.
  Unwritten TakeUnwritten();
  // Raises durable_index() to `index`. CHECK-fails if TakeUnwritten() has not returned that entry
  // yet.
  void MarkDurable(LogIndex index);

 private:
  struct VotersAt {
    LogIndex index;
    VoterSet voters;
  };

  // Returns the place of the entry with this index in `entries_`.
  std::ptrdiff_t PlaceOf(LogIndex index) const {
    return static_cast<std::ptrdiff_t>(index - first_index());
  }

  LogPrefix removed_;
  bool removal_unwritten_ = false;
  std::vector<Entry> entries_;    // entries_[i] has index first_index() + i
  std::vector<VotersAt> voters_;  // ascending by index
  LogIndex commit_;
  LogIndex durable_;
  LogIndex handed_;
  // The lowest index from which the log was truncated since the last TakeUnwritten(). Storage must
  // still apply this truncation.
  std::optional<LogIndex> truncate_from_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_LOG_H_
