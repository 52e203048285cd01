#include "broker/journal/recovered_journal.h"

#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"

namespace conclave::journal {
namespace {

constexpr size_t kReadBytes = 1 << 20;

// The files of a journal by their numbers.
using Files = std::map<int, std::unique_ptr<File>>;

// Returns the contents of a file. Blocks that the disk cannot read are zeros, and set `unreadable`.
absl::StatusOr<std::string> ReadReadable(const File& file, absl::Status& unreadable) {
  std::string contents;
  size_t piece = kReadBytes;
  while (contents.size() < file.size()) {
    const auto bytes = file.ReadAt(contents.size(), piece);
    if (bytes.ok()) {
      if (bytes->empty()) break;
      contents += *bytes;
      piece = kReadBytes;
    } else if (ErrorCodeOf(bytes.status()) != v1::STORAGE_ERROR) {
      return bytes.status();
    } else if (piece > kJournalBlockBytes) {
      piece = kJournalBlockBytes;
    } else {
      LOG(ERROR) << "a part of the journal is damaged: " << Describe(bytes.status());
      unreadable = bytes.status();
      contents.resize(contents.size() + kJournalBlockBytes);
    }
  }
  return contents;
}

// Adds all valid groups of a file, also those behind a damaged block. Returns false if nothing in
// the file belongs to the journal with this key.
bool AddGroups(std::string_view contents, JournalKey key,
               std::map<uint64_t, v1::JournalGroup>& groups) {
  // Skip a file with another key, because it belongs to an older journal. If the first block is
  // damaged, the checksums of the groups show whether they belong to this one.
  const auto file_key = DecodeJournalKey(contents);
  if (file_key.value_or(key) != key) return false;
  bool has_groups = false;
  for (size_t at = kJournalBlockBytes; at < contents.size();) {
    auto stored = DecodeJournalGroup(contents.substr(at), key);
    at += stored ? stored->bytes : kJournalBlockBytes;
    if (stored) groups[stored->group.sequence()] = std::move(stored->group);
    has_groups = has_groups || stored;
  }
  return file_key || has_groups;
}

// Returns the files of the journal. Skips everything else, and what cannot be opened.
absl::StatusOr<Files> OpenFiles(FileSystem& fs, const std::string& directory) {
  Files files;
  const auto entries = fs.List(directory);
  if (absl::IsNotFound(entries.status())) return files;
  if (!entries.ok()) return entries.status();
  for (const DirectoryEntry& entry : *entries) {
    int number = 0;
    if (entry.is_directory || !absl::SimpleAtoi(entry.name, &number)) continue;
    auto file = fs.Open(JoinPath(directory, entry.name), FileSystem::OpenMode::kReadOnly);
    if (ErrorCodeOf(file.status()) == v1::OUT_OF_RESOURCES) return file.status();
    if (file.ok()) {
      files.try_emplace(number, *std::move(file));
    } else {
      LOG(ERROR) << "a file of the journal cannot be read, so records may be missing: "
                 << Describe(file.status());
    }
  }
  return files;
}

// Returns the key of the journal; nullopt if it has no readable file. If the file `key` is lost or
// damaged, the other files have the same key.
std::optional<JournalKey> FindKey(std::string_view key_file, const Files& files) {
  if (const auto key = DecodeJournalKey(key_file)) return key;
  for (const auto& [number, file] : files) {
    const auto block = file->ReadAt(0, kJournalBlockBytes);
    if (!block.ok()) continue;
    if (const auto key = DecodeJournalKey(*block)) return key;
  }
  return std::nullopt;
}

// Describes the first listed file that is missing or too short; empty if there is none.
std::string CheckSizes(const JournalFileSizes& listed, const Files& files,
                       const std::string& directory) {
  for (const auto& [number, size] : listed) {
    const std::string path = JoinPath(directory, absl::StrCat(number));
    const auto file = files.find(number);
    if (file == files.end()) return path + " is missing or cannot be opened";
    if (file->second->size() < size) {
      return absl::StrCat(path, " has ", file->second->size(), " bytes instead of ", size);
    }
  }
  return "";
}

template <class Message>
std::optional<PartitionId> LogOf(const Message& message) {
  const auto topic = TopicId::FromBytes(message.topic_id());
  if (!topic) return std::nullopt;
  return PartitionId{*topic, PartitionIndex(message.partition())};
}

// Calls `visit` with the position and the header of each batch.
template <class Visit>
void VisitBatches(std::string_view batches, Visit visit) {
  for (size_t at = 0; at + kBatchHeaderBytes <= batches.size();) {
    const BatchHeader header = ParseBatchHeader(batches.substr(at));
    if (!CheckBatchHeader(header).ok()) return;
    visit(at, header);
    at += static_cast<size_t>(header.size_bytes());
  }
}

}  // namespace

absl::StatusOr<RecoveredJournal> RecoveredJournal::Read(FileSystem& fs,
                                                        const std::string& directory) {
  RecoveredJournal records;
  ASSIGN_OR_RETURN(const auto files, OpenFiles(fs, directory));
  const auto stored = ReadWholeFile(fs, JoinPath(directory, kJournalKeyFile), kJournalBlockBytes);
  if (ErrorCodeOf(stored.status()) == v1::OUT_OF_RESOURCES) return stored.status();
  const std::string key_file = stored.value_or("");
  const auto key = FindKey(key_file, files);
  if (!key) {
    records.SetDamage(directory + " is missing or has no valid file");
    return records;
  }
  const JournalFileSizes listed = DecodeJournalFileSizes(key_file);
  records.SetDamage(CheckSizes(listed, files, directory));
  Groups groups;
  for (const auto& [number, file] : files) {
    absl::Status unreadable;
    ASSIGN_OR_RETURN(const auto contents, ReadReadable(*file, unreadable));
    records.SetDamage(std::string(unreadable.message()));
    if (!AddGroups(contents, *key, groups) && listed.contains(number)) {
      records.SetDamage(file->path() + " has other contents than the broker has written");
    }
  }
  records.ApplyAll(groups, directory);
  return records;
}

void RecoveredJournal::ApplyAll(Groups& groups, const std::string& directory) {
  if (groups.empty()) return;
  // An incomplete group at the end was never acknowledged. All groups before it were synced.
  uint64_t expected = groups.rbegin()->second.first_needed();
  for (auto& [sequence, group] : groups) {
    if (sequence < expected) continue;
    if (sequence - expected > 1) {
      SetDamage(
          absl::StrCat("several groups in ", directory, " are damaged, from number ", expected));
      LOG(ERROR) << directory << ": the groups " << expected << " to " << sequence - 2
                 << " of the journal are damaged. It is unknown which logs they concern";
    }
    if (sequence > expected) {
      LOG(ERROR) << directory << ": group " << sequence - 1 << " of the journal is damaged";
      for (const v1::JournalOffset& end : group.previous_ends()) {
        if (const auto log = LogOf(end)) {
          Offset& known = logs_[*log].end;
          known = std::max(known, Offset(end.offset()));
        }
      }
      for (const v1::JournalOffset& truncation : group.previous_truncations()) Truncate(truncation);
    }
    Apply(group);
    expected = sequence + 1;
  }
}

void RecoveredJournal::Apply(v1::JournalGroup& group) {
  for (v1::JournalRecords& records : *group.mutable_records()) {
    const auto id = LogOf(records);
    if (!id) continue;
    Log& log = logs_[*id];
    VisitBatches(records.batches(), [&log](size_t, const BatchHeader& header) {
      log.end = std::max(log.end, header.next_offset());
    });
    log.batches.push_back(std::move(*records.mutable_batches()));
  }
  for (const v1::JournalOffset& truncation : group.truncations()) Truncate(truncation);
}

void RecoveredJournal::Truncate(const v1::JournalOffset& truncation) {
  const auto id = LogOf(truncation);
  const auto found = id ? logs_.find(*id) : logs_.end();
  if (found == logs_.end()) return;
  const Offset end(truncation.offset());
  found->second.end = std::min(found->second.end, end);
  for (std::string& batches : found->second.batches) {
    size_t keep = batches.size();
    VisitBatches(batches, [&keep, end](size_t at, const BatchHeader& header) {
      if (header.next_offset() > end) keep = std::min(keep, at);
    });
    batches.resize(keep);
  }
  std::erase(found->second.batches, "");
  if (end == Offset(0)) logs_.erase(found);
}

}  // namespace conclave::journal
