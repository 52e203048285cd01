#include "tests/simulation/cluster/durable_journal.h"

#include <algorithm>

#include "common/data/record/batch_check.h"

namespace conclave::cluster_sim {
namespace {

// Groups of the simulation are smaller.
constexpr size_t kMaxGroupBytes = 128 << 10;

PartitionId LogOf(const std::string& topic_id, int32_t partition) {
  return {TopicId::FromBytes(topic_id).value_or(TopicId()), PartitionIndex(partition)};
}

}  // namespace

Offset DurableJournal::EndOf(const PartitionId& log, Offset synced) {
  Update();
  const auto found = records_.find(log);
  if (found == records_.end()) return synced;
  Offset end = synced;
  const std::map<uint64_t, Offset>& truncations = truncations_[log];
  for (const auto& [sequence, range] : found->second) {
    Offset valid = range.end;
    for (auto it = truncations.upper_bound(sequence); it != truncations.end(); ++it) {
      valid = std::min(valid, it->second);
    }
    if (range.begin <= end) end = std::max(end, valid);
  }
  return end;
}

void DurableJournal::Update() {
  const auto entries = disk_.List(directory_);
  if (!entries.ok()) return;
  for (const DirectoryEntry& entry : *entries) {
    const std::string path = JoinPath(directory_, entry.name);
    const auto key =
        journal::DecodeJournalKey(disk_.ReadDurable(path, 0, journal::kJournalBlockBytes));
    if (!key) continue;
    if (*key != key_) {
      // This is the journal of a new process.
      files_.clear();
      records_.clear();
      truncations_.clear();
      key_ = *key;
    }
    ReadOn(path, files_[path]);
  }
}

std::optional<journal::StoredJournalGroup> DurableJournal::ReadGroup(const std::string& path,
                                                                     uint64_t position) const {
  // Most groups have one block.
  const std::string block = disk_.ReadDurable(path, position, journal::kJournalBlockBytes);
  auto group = journal::DecodeJournalGroup(block, key_);
  if (group || !block.starts_with("CJG1")) return group;
  return journal::DecodeJournalGroup(disk_.ReadDurable(path, position, kMaxGroupBytes), key_);
}

void DurableJournal::ReadOn(const std::string& path, OpenFile& file) {
  const auto first = ReadGroup(path, journal::kJournalBlockBytes);
  const uint64_t first_sequence = first ? first->group.sequence() : 0;
  if (first_sequence != file.first_sequence) {
    Forget(file.first_sequence, file.last_sequence);
    file = {.first_sequence = first_sequence};
  }
  while (auto stored = ReadGroup(path, file.position)) {
    if (stored->group.sequence() <= file.last_sequence) break;
    file.last_sequence = stored->group.sequence();
    file.position += stored->bytes;
    Add(stored->group);
  }
}

void DurableJournal::Add(const v1::JournalGroup& group) {
  for (const v1::JournalRecords& records : group.records()) {
    const auto batches = CheckBatchRun(Buffer(std::string(records.batches())));
    if (!batches.ok() || batches->empty()) continue;
    records_[LogOf(records.topic_id(), records.partition())][group.sequence()] = {
        batches->front().header.base_offset, batches->back().header.next_offset()};
  }
  for (const v1::JournalOffset& truncation : group.truncations()) {
    truncations_[LogOf(truncation.topic_id(), truncation.partition())][group.sequence()] =
        Offset(truncation.offset());
  }
}

void DurableJournal::Forget(uint64_t first, uint64_t last) {
  for (auto& [log, ranges] : records_) {
    ranges.erase(ranges.lower_bound(first), ranges.upper_bound(last));
  }
}

}  // namespace conclave::cluster_sim
