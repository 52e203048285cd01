#include "tests/simulation/raft/state_machine.h"

#include <algorithm>
#include <cstring>

#include "tests/simulation/raft/log_matching.h"

namespace conclave::raft::sim {

void StateMachine::Apply(const Entry& entry) {
  applied_ = entry.index;
  hash_ = (hash_ + entry.term.value()) * 0x9E3779B97F4A7C15ULL ^ ContentHash(entry);
}

void StateMachine::Restore(const Snapshot& snapshot) {
  applied_ = snapshot.index();
  std::memcpy(&hash_, snapshot.data->data(), std::min(sizeof(hash_), snapshot.data->size()));
}

std::string StateMachine::Serialize(size_t bytes) const {
  std::string data(std::max(bytes, sizeof(hash_)), 0);
  for (size_t i = 0; i < data.size(); ++i) data[i] = static_cast<char>(hash_ >> i % 57);
  std::memcpy(data.data(), &hash_, sizeof(hash_));
  return data;
}

}  // namespace conclave::raft::sim
