#include "broker/partition/replication/replication_reader.h"

#include <utility>

namespace conclave::broker {

absl::StatusOr<std::optional<log::LogRead>> ReplicationReader::Read(const Replica& replica,
                                                                    Offset from, size_t max_bytes,
                                                                    Offset limit) {
  const PartitionId id = replica.id();
  if (!sources_.contains(id)) {
    auto recent = replica.reader().ReadFromMemory(from, max_bytes, limit);
    if (!recent.ok() || *recent) return recent;
    if (sources_.size() >= kMaxFileReads) {
      if (waiting_.insert(id).second) queue_.push_back(id);
      return std::nullopt;
    }
    AddSource(id);
  }
  auto read = sources_.at(id).Read(replica, client_, from, max_bytes, limit);
  if (!read.ok() || *read) Forget(id);
  return read;
}

void ReplicationReader::Forget(const PartitionId& id) {
  waiting_.erase(id);
  sources_.erase(id);
  while (sources_.size() < kMaxFileReads && !queue_.empty()) {
    const PartitionId next = queue_.front();
    queue_.pop_front();
    if (waiting_.erase(next) == 0) continue;
    AddSource(next);
    on_ready_(next);
  }
}

void ReplicationReader::AddSource(const PartitionId& id) {
  sources_.try_emplace(id, scheduler_, [this, id] { on_ready_(id); });
}

}  // namespace conclave::broker
