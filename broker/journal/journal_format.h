#ifndef CONCLAVE_BROKER_JOURNAL_JOURNAL_FORMAT_H_
#define CONCLAVE_BROKER_JOURNAL_JOURNAL_FORMAT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "conclave/v1/journal.pb.h"

// The format of a journal file (docs/formats-log.md). The first block contains the key, a number
// that identifies the journal; files with another key belong to earlier processes. Groups follow,
// one for each write. Each group begins at a new block, so that writing it never changes a block of
// an earlier group. The file `key` has only the first block, in which it also lists the other
// files.
namespace conclave::journal {

inline constexpr size_t kJournalBlockBytes = 4096;

// A random number that is part of the checksum of every group. Without it, a client could send
// records that look like a group.
using JournalKey = uint64_t;

inline constexpr char kJournalKeyFile[] = "key";

// Returns the first block of a file.
std::string EncodeJournalKey(JournalKey key);
// Returns nullopt if `file` does not begin with a valid first block.
std::optional<JournalKey> DecodeJournalKey(std::string_view file);

// The minimum size in bytes of each journal file, by file number. Recovery uses it to detect a file
// that is missing or too short.
using JournalFileSizes = std::map<int, uint64_t>;
// Returns the contents of the file `key`. All data lies in the first sector, which a disk writes
// completely or not at all. It has room for the first 40 files.
std::string EncodeJournalKeyFile(JournalKey key, const JournalFileSizes& sizes);
// Returns an empty list if `key_file` has no valid one.
JournalFileSizes DecodeJournalFileSizes(std::string_view key_file);

// Returns the group as whole blocks.
std::string EncodeJournalGroup(const v1::JournalGroup& group, JournalKey key);
struct StoredJournalGroup {
  v1::JournalGroup group;
  // The size of its blocks.
  size_t bytes = 0;
};
// Reads the group at the beginning of `bytes`. Returns nullopt if there is no valid group.
std::optional<StoredJournalGroup> DecodeJournalGroup(std::string_view bytes, JournalKey key);

// Returns the number of bytes that whole blocks need for a message of this size.
size_t JournalGroupBytes(size_t message_bytes);

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_JOURNAL_FORMAT_H_
