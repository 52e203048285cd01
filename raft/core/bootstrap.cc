#include "raft/core/bootstrap.h"

#include <glog/logging.h>

#include <memory>
#include <string>

namespace conclave::raft {

RecoveredState FormatInitialVoters(const VoterSet& voters) {
  RecoveredState state;
  state.hard_state.term = Term(1);
  state.hard_state.joining = true;
  state.entries.push_back({.index = LogIndex(1),
                           .term = Term(1),
                           .kind = EntryKind::kVoters,
                           .data = std::make_shared<const std::string>(voters.Serialize())});
  return state;
}

void RecoveredState::Apply(const Write& write) {
  if (write.hard_state) hard_state = *write.hard_state;
  while (write.truncate_from && !entries.empty() && entries.back().index >= *write.truncate_from) {
    entries.pop_back();
  }
  if (write.remove) {
    removed = *write.remove;
    std::erase_if(entries, [&](const Entry& entry) { return entry.index <= removed.last.index; });
  }
  for (const Entry& entry : write.entries) {
    CHECK_EQ(entry.index, removed.last.index + entries.size() + 1) << "the write leaves a gap";
    entries.push_back(entry);
  }
}

}  // namespace conclave::raft
