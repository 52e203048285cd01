#ifndef CONCLAVE_RAFT_STORAGE_ENTRY_CODEC_H_
#define CONCLAVE_RAFT_STORAGE_ENTRY_CODEC_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "raft/core/snapshot.h"
#include "raft/core/types.h"

// Encodes the keys and values of the Raft log's database (docs/formats.md). Every value ends with a
// CRC-32C of the bytes before it. RocksDB's own checksums do not detect wrong data that a faulty
// program wrote, and the CRC also allows a tool to check a single value.
namespace conclave::raft::codec {

// The database key of the LogPrefix that describes the removed entries. It is absent if no entries
// were removed from the start of the log.
inline constexpr std::string_view kRemovedKey = "b";
inline constexpr std::string_view kFormatKey = "f";
inline constexpr std::string_view kHardStateKey = "h";
inline constexpr char kEntryPrefix = 'l';

// Returns the value for kFormatKey: the version of this format.
std::string EncodeFormat();
// Checks the stored format version. Returns an error that names the version if this program cannot
// read that format.
absl::Status CheckFormat(std::string_view value);

// Returns the database key of an entry: 'l' and the index as 8 bytes, big-endian, so that keys have
// the order of the indexes.
std::string EntryKey(LogIndex index);
std::optional<LogIndex> ParseEntryKey(std::string_view key);

std::string EncodeEntry(const Entry& entry);
absl::StatusOr<Entry> DecodeEntry(std::string_view value);

std::string EncodeHardState(const HardState& state);
absl::StatusOr<HardState> DecodeHardState(std::string_view value);

std::string EncodeRemoved(const LogPrefix& removed);
absl::StatusOr<LogPrefix> DecodeRemoved(std::string_view value);

}  // namespace conclave::raft::codec

#endif  // CONCLAVE_RAFT_STORAGE_ENTRY_CODEC_H_
