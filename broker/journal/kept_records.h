#ifndef CONCLAVE_BROKER_JOURNAL_KEPT_RECORDS_H_
#define CONCLAVE_BROKER_JOURNAL_KEPT_RECORDS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/recovered_journal.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::journal {

// If a log cannot be opened, this file keeps the log's records from the journal. An operator can
// then repair the log after the journal has been deleted. The file contains one JournalGroup.
inline constexpr char kKeptRecordsFile[] = "journaled-records";

// Writes `records` durably to kKeptRecordsFile in the log's directory. Replaces an earlier file.
absl::Status KeepRecords(FileSystem& fs, const std::string& directory,
                         const RecoveredJournal::Log& records);
// Reads the journal records that KeepRecords() has saved in the log's directory. Returns nullopt if
// there is no such file.
absl::StatusOr<std::optional<RecoveredJournal::Log>> ReadKeptRecords(FileSystem& fs,
                                                                     const std::string& directory);
// Removes kKeptRecordsFile durably. Call this after its records have been synced in the segments.
absl::Status RemoveKeptRecords(FileSystem& fs, const std::string& directory);

// Returns the offset of the first record, or `records.end` if there is none.
Offset FirstOffset(const RecoveredJournal::Log& records);
// Returns the total size of the consecutive batches that begin at `from`. Returns 0 if there is no
// batch that begins there.
uint64_t BytesFrom(const RecoveredJournal::Log& records, Offset from);

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_KEPT_RECORDS_H_
