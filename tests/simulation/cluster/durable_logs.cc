#include "tests/simulation/cluster/durable_logs.h"

#include "broker/log/segments/segment.h"
#include "common/data/record/batch_header.h"

namespace conclave::cluster_sim {

bool DurableLogs::Holds(const PartitionId& log, const std::string& name, Offset offset) {
  const auto synced = SyncedEnd(JoinPath(path_, name), offset);
  return synced && (offset < *synced || offset < journal_.EndOf(log, *synced));
}

std::optional<Offset> DurableLogs::SyncedEnd(const std::string& directory, Offset offset) {
  // The replica was moved to another broker.
  if (const auto is_there = disk_.Exists(directory); is_there.ok() && !*is_there) {
    Forget(directory);
    return std::nullopt;
  }
  const auto known = found_.find(directory);
  if (known != found_.end()) {
    if (offset < known->second.end || ReadOn(directory, known->second)) return known->second.end;
    // The segment that was read last has been deleted since.
  }
  Found& first = found_[directory];
  if (!FindStart(directory, first) || !ReadOn(directory, first)) {
    Forget(directory);
    return std::nullopt;
  }
  return first.end;
}

bool DurableLogs::FindStart(const std::string& directory, Found& found) {
  const auto entries = disk_.List(directory);
  if (!entries.ok()) return false;
  for (const DirectoryEntry& entry : *entries) {  // Sorted by name, and therefore by offset.
    const auto base = log::ParseSegmentName(entry.name);
    if (!base) continue;
    found = {.base = *base, .position = 0, .end = *base};
    return true;
  }
  return false;
}

bool DurableLogs::ReadOn(const std::string& directory, Found& found) {
  for (;;) {
    const std::string path = log::SegmentPath(directory, found.base, ".log");
    const uint64_t durable = disk_.DurableSize(path);
    const auto file = disk_.Open(path, FileSystem::OpenMode::kReadOnly);
    if (!file.ok()) return false;
    while (found.position + kBatchHeaderBytes <= durable) {
      const auto bytes = (*file)->ReadAt(found.position, kBatchHeaderBytes);
      if (!bytes.ok() || bytes->size() < kBatchHeaderBytes) return true;
      const BatchHeader header = ParseBatchHeader(*bytes);
      const uint64_t next = found.position + static_cast<uint64_t>(header.size_bytes());
      if (header.base_offset != found.end || next > durable) return true;
      found.position = next;
      found.end = header.next_offset();
    }
    // The next segment starts where this one ends.
    if (found.end == found.base) return true;
    const auto rolled = disk_.Exists(log::SegmentPath(directory, found.end, ".log"));
    if (!rolled.ok() || !*rolled) return true;
    found.base = found.end;
    found.position = 0;
  }
}

}  // namespace conclave::cluster_sim
