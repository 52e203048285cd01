#include "common/data/snapshot/snapshot_file.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"
#include "conclave/internal/raft.pb.h"

namespace conclave {
namespace {

constexpr std::string_view kFormat = "conclave-snapshot 1";
constexpr size_t kChunkBytes = 1 << 20;
// The size of the length before a chunk, and of the checksum after it.
constexpr size_t kNumberBytes = sizeof(uint32_t);
// Protobuf cannot parse larger messages.
constexpr uint64_t kMaxFileBytes = uint64_t{2} << 30;

void AppendNumber(uint32_t number, std::string& file) {
  file.append(kNumberBytes, '\0');
  StoreBigEndian(number, file.data() + file.size() - kNumberBytes);
}

// Each checksum continues the previous one, so that it also detects chunks in the wrong place.
void AppendChunk(std::string_view chunk, uint32_t& checksum, std::string& file) {
  const size_t start = file.size();
  AppendNumber(static_cast<uint32_t>(chunk.size()), file);
  file.append(chunk);
  checksum = ExtendCrc32c(checksum, std::string_view(file).substr(start));
  AppendNumber(checksum, file);
}

absl::StatusOr<std::vector<std::string_view>> SplitChunks(std::string_view file) {
  std::vector<std::string_view> chunks;
  uint32_t checksum = 0;
  for (std::string_view rest = file; !rest.empty();) {
    const auto damaged = [&](const char* how) {
      return MakeError(v1::CORRUPT_MESSAGE, "the chunk at byte ", file.size() - rest.size(), " ",
                       how);
    };
    if (rest.size() < 2 * kNumberBytes) return damaged("is incomplete");
    const size_t length = LoadBigEndian<uint32_t>(rest.data());
    if (length > rest.size() - 2 * kNumberBytes) return damaged("is incomplete");
    checksum = ExtendCrc32c(checksum, rest.substr(0, kNumberBytes + length));
    if (checksum != LoadBigEndian<uint32_t>(rest.data() + kNumberBytes + length)) {
      return damaged("has a wrong checksum");
    }
    chunks.push_back(rest.substr(kNumberBytes, length));
    rest.remove_prefix(length + 2 * kNumberBytes);
  }
  return chunks;
}

}  // namespace

std::string EncodeSnapshotFile(const SnapshotFile& snapshot) {
  v1::LogPrefix prefix;
  prefix.set_index(snapshot.index.value());
  prefix.set_term(snapshot.term.value());
  prefix.set_voters(snapshot.voters);
  std::string file;
  uint32_t checksum = 0;
  AppendChunk(kFormat, checksum, file);
  AppendChunk(prefix.SerializeAsString(), checksum, file);
  const std::string_view data = *snapshot.data;
  for (size_t at = 0; at < data.size(); at += kChunkBytes) {
    AppendChunk(data.substr(at, kChunkBytes), checksum, file);
  }
  AppendChunk("", checksum, file);
  return file;
}

absl::StatusOr<SnapshotFile> DecodeSnapshotFile(std::string_view bytes) {
  ASSIGN_OR_RETURN(const auto chunks, SplitChunks(bytes));
  if (!chunks.empty() && chunks.front() != kFormat) {
    return MakeError(v1::UNSUPPORTED_VERSION,
                     "it has the format of another version; use the version that has written it");
  }
  if (chunks.size() < 3 || !chunks.back().empty()) {
    return MakeError(v1::CORRUPT_MESSAGE, "its last chunk is missing");
  }
  v1::LogPrefix prefix;
  if (!prefix.ParseFromString(std::string(chunks[1]))) {
    return MakeError(v1::CORRUPT_MESSAGE, "its header cannot be parsed");
  }
  auto data = std::make_shared<std::string>();
  data->reserve(bytes.size());
  for (size_t i = 2; i < chunks.size(); ++i) data->append(chunks[i]);
  return SnapshotFile{LogIndex(prefix.index()), Term(prefix.term()), prefix.voters(),
                      std::move(data)};
}

absl::StatusOr<SnapshotFile> ReadSnapshotFile(FileSystem& fs, const std::string& path) {
  ASSIGN_OR_RETURN(const auto bytes, ReadWholeFile(fs, path, kMaxFileBytes));
  auto snapshot = DecodeSnapshotFile(bytes);
  if (snapshot.ok()) return snapshot;
  return MakeError(ErrorCodeOf(snapshot.status()), path,
                   " is not a valid snapshot: ", snapshot.status().message());
}

}  // namespace conclave
