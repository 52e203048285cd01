#ifndef CONCLAVE_BROKER_JOURNAL_KEPT_RECORDS_H_
#define CONCLAVE_BROKER_JOURNAL_KEPT_RECORDS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journaled_records.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::journal {

// The name of the file with the records that the journal had of a log that could not be opened. The
// journal is deleted when all other logs are open, but an operator may still repair this one. The
// file contains one group in the format of the journal.
inline constexpr char kKeptRecordsFile[] = "journaled-records";

// Writes `records` durably to kKeptRecordsFile in the log's directory. Replaces an earlier file.
absl::Status KeepRecords(FileSystem& fs, const std::string& directory,
                         const JournaledRecords::Log& records);
// Returns nullopt if there is no such file.
absl::StatusOr<std::optional<JournaledRecords::Log>> ReadKeptRecords(FileSystem& fs,
                                                                     const std::string& directory);
// Removes the file durably. Call this after its records have been synced in the segments.
absl::Status RemoveKeptRecords(FileSystem& fs, const std::string& directory);

// Returns the offset of the first record, or `records.end` if there is none.
Offset FirstOffset(const JournaledRecords::Log& records);
// Returns the total size of the consecutive batches that begin at `from`. Returns 0 if there is no
// batch that begins there.
uint64_t BytesFrom(const JournaledRecords::Log& records, Offset from);

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_KEPT_RECORDS_H_
