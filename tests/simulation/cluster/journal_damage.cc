#include "tests/simulation/cluster/journal_damage.h"

#include <glog/logging.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/journal/journal_format.h"

namespace conclave::cluster_sim {

namespace {

constexpr char kDirectory[] = "data/journal";

std::vector<std::string> FilesOf(SimFileSystem& disk) {
  std::vector<std::string> paths;
  for (const DirectoryEntry& entry :
       disk.List(kDirectory).value_or(std::vector<DirectoryEntry>())) {
    paths.push_back(JoinPath(kDirectory, entry.name));
  }
  return paths;
}

void DamageLastGroup(SimFileSystem& disk) {
  uint64_t last = 0;
  std::string last_path;
  size_t last_position = 0;
  for (const std::string& path : FilesOf(disk)) {
    const std::string bytes = disk.ReadDurable(path, 0, disk.DurableSize(path));
    const auto key = journal::DecodeJournalKey(bytes);
    for (size_t at = journal::kJournalBlockBytes; key && at < bytes.size();
         at += journal::kJournalBlockBytes) {
      const auto stored = journal::DecodeJournalGroup(std::string_view(bytes).substr(at), *key);
      if (!stored || stored->group.sequence() <= last) continue;
      last = stored->group.sequence();
      last_path = path;
      last_position = at;
    }
  }
  constexpr size_t kChecksumPosition = 8;
  if (last > 0) disk.FlipBits(last_path, last_position + kChecksumPosition);
}

}  // namespace

void DamageJournal(SimFileSystem& disk, JournalDamage damage) {
  if (damage == JournalDamage::kLastGroup) return DamageLastGroup(disk);
  for (const std::string& path : FilesOf(disk)) {
    const std::string first_block = disk.ReadDurable(path, 0, journal::kJournalBlockBytes);
    CHECK(disk.RemoveFile(path).ok());
    // On a full disk, the file stays deleted.
    if (damage == JournalDamage::kCut) WriteFileAtomically(disk, path, first_block).IgnoreError();
  }
  // A new broker or a new disk has no journal yet.
  const absl::Status synced = disk.SyncDirectory(kDirectory);
  CHECK(synced.ok() || absl::IsNotFound(synced)) << synced;
}

}  // namespace conclave::cluster_sim
