#ifndef CONCLAVE_BROKER_JOURNAL_JOURNAL_FORMAT_H_
#define CONCLAVE_BROKER_JOURNAL_JOURNAL_FORMAT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "conclave/internal/journal.pb.h"

// The format of a journal file (docs/formats-log.md). The first block contains the key, a number
// that identifies the journal; files with another key belong to earlier processes. Each write then
// adds one JournalGroup ("group"). Each group begins at a new block, so that writing it never
// changes a block of an earlier group. The file `key` has only the first block, in which it also
// lists the other files.
namespace conclave::journal {

inline constexpr size_t kJournalBlockBytes = 4096;

// A random number that is part of the checksum of every journal write (JournalGroup). Without it, a
// client could send records that recovery would mistake for a JournalGroup.
using JournalKey = uint64_t;

inline constexpr char kJournalKeyFile[] = "key";

// Returns the header block of a journal file, which contains `key`.
std::string EncodeJournalKey(JournalKey key);
// Reads the key from the header block of a journal file; nullopt if the block is invalid.
std::optional<JournalKey> DecodeJournalKey(std::string_view file);

// The minimum size in bytes of each journal file, by file number. Recovery uses it to detect a file
// that is missing or too short.
using JournalFileSizes = std::map<int, uint64_t>;
// Returns the contents of the file `key`. All data lies in the first sector, which a disk writes
// completely or not at all. It has room for the first 40 files.
std::string EncodeJournalKeyFile(JournalKey key, const JournalFileSizes& sizes);
// Reads the sizes of the journal files from `key_file`. The result is empty if the list is missing
// or invalid.
JournalFileSizes DecodeJournalFileSizes(std::string_view key_file);

// Encodes one journal write, padded to a multiple of kJournalBlockBytes.
std::string EncodeJournalGroup(const v1::JournalGroup& group, JournalKey key);
struct StoredJournalGroup {
  v1::JournalGroup group;
  // The size of `group` in the file, including the padding to whole blocks.
  size_t bytes = 0;
};
// Decodes the journal write (JournalGroup) at the beginning of `bytes`. Returns nullopt if there is
// no valid group.
std::optional<StoredJournalGroup> DecodeJournalGroup(std::string_view bytes, JournalKey key);

// Returns the size on disk of a JournalGroup with `message_bytes`, rounded up to whole blocks.
size_t JournalGroupBytes(size_t message_bytes);

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_JOURNAL_FORMAT_H_
