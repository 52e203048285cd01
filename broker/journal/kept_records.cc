#include "broker/journal/kept_records.h"

#include <algorithm>
#include <cstddef>

#include "broker/journal/journal_format.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"

namespace conclave::journal {
namespace {

constexpr uint64_t kMaxBytes = uint64_t{1} << 30;
// The group needs no key: it is at the beginning of the file, where a client cannot place records.
constexpr JournalKey kNoKey = 0;

}  // namespace

absl::Status KeepRecords(FileSystem& fs, const std::string& directory,
                         const RecoveredJournal::Log& records) {
  v1::JournalGroup group;
  for (const std::string& batches : records.batches) group.add_records()->set_batches(batches);
  group.add_previous_ends()->set_offset(records.end.value());
  return WriteFileAtomically(fs, JoinPath(directory, kKeptRecordsFile),
                             EncodeJournalGroup(group, kNoKey));
}

absl::StatusOr<std::optional<RecoveredJournal::Log>> ReadKeptRecords(FileSystem& fs,
                                                                     const std::string& directory) {
  const std::string path = JoinPath(directory, kKeptRecordsFile);
  ASSIGN_OR_RETURN(const auto exists, fs.Exists(path));
  if (!exists) return std::nullopt;
  ASSIGN_OR_RETURN(const auto bytes, ReadWholeFile(fs, path, kMaxBytes));
  auto stored = DecodeJournalGroup(bytes, kNoKey);
  if (!stored || stored->group.previous_ends().empty()) {
    return MakeError(v1::STORAGE_ERROR, path,
                     " is damaged. It has the newest records of this log. Move it "
                     "out of the directory to open the log without them");
  }
  RecoveredJournal::Log records;
  records.end = Offset(stored->group.previous_ends(0).offset());
  for (v1::JournalRecords& run : *stored->group.mutable_records()) {
    records.batches.push_back(std::move(*run.mutable_batches()));
  }
  return records;
}

absl::Status RemoveKeptRecords(FileSystem& fs, const std::string& directory) {
  const absl::Status removed = fs.RemoveFile(JoinPath(directory, kKeptRecordsFile));
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  return fs.SyncDirectory(directory);
}

Offset FirstOffset(const RecoveredJournal::Log& records) {
  Offset first = records.end;
  for (const std::string& batches : records.batches) {
    if (batches.size() < kBatchHeaderBytes) continue;
    first = std::min(first, ParseBatchHeader(batches).base_offset);
  }
  return first;
}

uint64_t BytesFrom(const RecoveredJournal::Log& records, Offset from) {
  uint64_t bytes = 0;
  for (const std::string& batches : records.batches) {
    const auto checked = CheckBatchRun(Buffer(std::string(batches)));
    if (!checked.ok()) return 0;
    for (const PlacedBatch& batch : *checked) {
      if (batch.header.base_offset != from) continue;
      bytes += static_cast<uint64_t>(batch.header.size_bytes());
      from = batch.header.next_offset();
    }
  }
  return bytes;
}

}  // namespace conclave::journal
