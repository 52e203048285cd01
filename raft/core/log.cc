#include "raft/core/log.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

namespace conclave::raft {

absl::StatusOr<RaftLog> RaftLog::Recover(std::vector<Entry> entries, LogPrefix removed) {
  RaftLog log;
  log.commit_ = removed.last.index;
  log.removed_ = std::move(removed);
  for (Entry& entry : entries) {
    const LogPosition last = log.last();
    if (entry.index != last.index + 1) {
      return absl::DataLossError(absl::StrCat("the stored Raft log is damaged: it has index ",
                                              entry.index.value(), " where index ",
                                              last.index.value() + 1, " is expected"));
    }
    if (entry.term < last.term || entry.term == Term(0)) {
      return absl::DataLossError(absl::StrCat("the stored Raft log is damaged: it has term ",
                                              entry.term.value(), " at index ", entry.index.value(),
                                              " after term ", last.term.value()));
    }
    if (entry.data == nullptr) {
      return absl::DataLossError(absl::StrCat(
          "the stored Raft log is damaged: it has no data at index ", entry.index.value()));
    }
    if (entry.kind == EntryKind::kVoters) {
      if (auto voters = VoterSet::Parse(*entry.data); !voters.ok()) {
        return absl::DataLossError(
            absl::StrCat("the stored Raft log is damaged: the voter set at index ",
                         entry.index.value(), " is invalid: ", voters.status().message()));
      }
    }
    log.Append(std::move(entry));
  }
  log.handed_ = log.durable_ = log.last_index();
  return log;
}

LogPosition RaftLog::last() const {
  return entries_.empty() ? removed_.last : entries_.back().position();
}

std::optional<Term> RaftLog::TermAt(LogIndex index) const {
  if (index == removed_.last.index) return removed_.last.term;
  if (index < first_index() || index > last_index()) return std::nullopt;
  return entries_[index - first_index()].term;
}

const Entry& RaftLog::At(LogIndex index) const {
  CHECK(index >= first_index() && index <= last_index()) << "no entry at index " << index;
  return entries_[index - first_index()];
}

std::vector<Entry> RaftLog::Slice(LogIndex from, LogIndex through, size_t max_bytes) const {
  std::vector<Entry> slice;
  size_t bytes = 0;
  for (LogIndex i = from; i <= through; ++i) {
    const Entry& entry = At(i);
    bytes += entry.Bytes();
    if (!slice.empty() && bytes > max_bytes) break;
    slice.push_back(entry);
  }
  return slice;
}

LogIndex RaftLog::FirstOfTermAt(LogIndex index) const {
  const Term term = At(index).term;
  const auto first = std::partition_point(entries_.begin(), entries_.end(),
                                          [&](const Entry& e) { return e.term < term; });
  return first->index;
}

LogIndex RaftLog::LastAtOrBelow(Term term) const {
  const auto after = std::partition_point(entries_.begin(), entries_.end(),
                                          [&](const Entry& e) { return e.term <= term; });
  return removed_.last.index + static_cast<uint64_t>(after - entries_.begin());
}

const VoterSet& RaftLog::VotersAfter(LogIndex index) const {
  for (auto entry = voters_.rbegin(); entry != voters_.rend(); ++entry) {
    if (entry->index <= index) return entry->voters;
  }
  return removed_.voters;
}

std::optional<LogIndex> RaftLog::UncommittedVoters() const {
  if (voters_.empty() || voters_.back().index <= commit_) return std::nullopt;
  return voters_.back().index;
}

void RaftLog::Remove(LogPrefix prefix) {
  const LogIndex through = prefix.last.index;
  CHECK(Holds(prefix.last) || (commit_ == last_index() && commit_ < through))
      << "the Raft log does not lead to " << prefix.last;
  entries_.erase(entries_.begin(), entries_.begin() + PlaceOf(std::min(through, last_index()) + 1));
  std::erase_if(voters_, [&](const VotersAt& entry) { return entry.index <= through; });
  removed_ = std::move(prefix);
  removal_unwritten_ = true;
  commit_ = std::max(commit_, through);
  handed_ = std::max(handed_, through);
}

void RaftLog::Append(Entry entry) {
  CHECK_EQ(entry.index, last_index() + 1)
      << "the new entry does not follow the end of the Raft log";
  CHECK_GE(entry.term, last().term)
      << "the new entry has a smaller term than the entry before it, at index " << entry.index;
  if (entry.kind == EntryKind::kVoters) {
    auto voters = VoterSet::Parse(*entry.data);
    CHECK(voters.ok()) << voters.status();
    voters_.push_back({entry.index, *std::move(voters)});
  }
  entries_.push_back(std::move(entry));
}

void RaftLog::TruncateFrom(LogIndex index) {
  CHECK_GT(index, commit_) << "truncation of the Raft log from index " << index
                           << " would remove committed entries (commit index " << commit_ << ")";
  if (index > last_index()) return;
  entries_.erase(entries_.begin() + PlaceOf(index), entries_.end());
  while (!voters_.empty() && voters_.back().index >= index) voters_.pop_back();
  if (index <= handed_) {
    // Storage must remove the entries from `index` on: it has them already, or will have them after
    // the pending writes.
    truncate_from_ = truncate_from_ ? std::min(*truncate_from_, index) : index;
    handed_ = index - 1;
  }
  durable_ = std::min(durable_, handed_);
}

void RaftLog::CommitTo(LogIndex index) {
  CHECK_LE(index, last_index()) << "the commit index would be past the end of the Raft log";
  commit_ = std::max(commit_, index);
}

RaftLog::Unwritten RaftLog::TakeUnwritten() {
  Unwritten unwritten;
  unwritten.truncate_from = std::exchange(truncate_from_, std::nullopt);
  if (std::exchange(removal_unwritten_, false)) unwritten.remove = removed_;
  unwritten.entries.assign(entries_.begin() + PlaceOf(handed_ + 1), entries_.end());
  handed_ = last_index();
  return unwritten;
}

void RaftLog::MarkDurable(LogIndex index) {
  CHECK_LE(index, handed_) << "an entry was reported durable before it was written";
  durable_ = std::max(durable_, index);
}

}  // namespace conclave::raft
