#include "broker/journal/journal_format.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/bytes/crc32c.h"
#include "common/data/record/batch_header.h"

namespace conclave::journal {
namespace {

constexpr std::string_view kFileMagic = "CJF1";
constexpr std::string_view kGroupMagic = "CJG1";
// The magic bytes, the length of the message, and the checksum.
constexpr size_t kGroupHeaderBytes = 12;
// The list of files follows the key and its checksum: a count, the entries, and a checksum of the
// block up to there. An entry consists of the number and the size of a file.
constexpr size_t kListPosition = 16;
constexpr size_t kEntriesPosition = kListPosition + 4;
constexpr size_t kEntryBytes = 12;
constexpr size_t kMaxEntries = 40;

std::string BytesOf(JournalKey key) {
  std::string bytes(sizeof(key), '\0');
  StoreBigEndian(key, bytes.data());
  return bytes;
}

uint32_t ChecksumOf(std::string_view message, JournalKey key) {
  return ExtendCrc32c(Crc32c(BytesOf(key)), message);
}

size_t WholeBlocks(size_t bytes) {
  return (bytes + kJournalBlockBytes - 1) / kJournalBlockBytes * kJournalBlockBytes;
}

}  // namespace

std::string EncodeJournalKey(JournalKey key) {
  std::string block(kFileMagic);
  block += BytesOf(key);
  const uint32_t checksum = Crc32c(block);
  block.resize(kJournalBlockBytes);
  StoreBigEndian(checksum, &block[kFileMagic.size() + sizeof(key)]);
  return block;
}

std::optional<JournalKey> DecodeJournalKey(std::string_view file) {
  constexpr size_t kChecked = kFileMagic.size() + sizeof(JournalKey);
  if (file.size() < kJournalBlockBytes || !file.starts_with(kFileMagic)) return std::nullopt;
  if (LoadBigEndian<uint32_t>(file.data() + kChecked) != Crc32c(file.substr(0, kChecked))) {
    return std::nullopt;
  }
  return LoadBigEndian<JournalKey>(file.data() + kFileMagic.size());
}

std::string EncodeJournalKeyFile(JournalKey key, const JournalFileSizes& sizes) {
  std::string block = EncodeJournalKey(key);
  const size_t count = std::min(sizes.size(), kMaxEntries);
  StoreBigEndian(static_cast<uint32_t>(count), &block[kListPosition]);
  size_t at = kEntriesPosition;
  for (auto file = sizes.begin(); at < kEntriesPosition + count * kEntryBytes; ++file) {
    StoreBigEndian(static_cast<uint32_t>(file->first), &block[at]);
    StoreBigEndian(file->second, &block[at + 4]);
    at += kEntryBytes;
  }
  StoreBigEndian(Crc32c(std::string_view(block).substr(0, at)), &block[at]);
  return block;
}

JournalFileSizes DecodeJournalFileSizes(std::string_view key_file) {
  if (!DecodeJournalKey(key_file)) return {};
  const size_t count = LoadBigEndian<uint32_t>(key_file.data() + kListPosition);
  if (count > kMaxEntries) return {};
  const size_t end = kEntriesPosition + count * kEntryBytes;
  if (LoadBigEndian<uint32_t>(key_file.data() + end) != Crc32c(key_file.substr(0, end))) return {};
  JournalFileSizes sizes;
  for (size_t at = kEntriesPosition; at < end; at += kEntryBytes) {
    const auto number = static_cast<int>(LoadBigEndian<uint32_t>(key_file.data() + at));
    sizes[number] = LoadBigEndian<uint64_t>(key_file.data() + at + 4);
  }
  return sizes;
}

size_t JournalGroupBytes(size_t message_bytes) {
  return WholeBlocks(kGroupHeaderBytes + message_bytes);
}

std::string EncodeJournalGroup(const v1::JournalGroup& group, JournalKey key) {
  const size_t length = group.ByteSizeLong();
  std::string bytes;
  bytes.reserve(JournalGroupBytes(length));
  bytes += kGroupMagic;
  bytes.resize(kGroupHeaderBytes);
  CHECK(group.AppendToString(&bytes));
  const std::string_view message = std::string_view(bytes).substr(kGroupHeaderBytes);
  StoreBigEndian(static_cast<uint32_t>(length), &bytes[4]);
  StoreBigEndian(ChecksumOf(message, key), &bytes[8]);
  bytes.resize(JournalGroupBytes(length));
  return bytes;
}

std::optional<StoredJournalGroup> DecodeJournalGroup(std::string_view bytes, JournalKey key) {
  if (bytes.size() < kGroupHeaderBytes || !bytes.starts_with(kGroupMagic)) return std::nullopt;
  const size_t length = LoadBigEndian<uint32_t>(bytes.data() + 4);
  if (length > bytes.size() - kGroupHeaderBytes) return std::nullopt;
  const std::string_view message = bytes.substr(kGroupHeaderBytes, length);
  if (LoadBigEndian<uint32_t>(bytes.data() + 8) != ChecksumOf(message, key)) return std::nullopt;
  StoredJournalGroup stored;
  if (!stored.group.ParseFromArray(message.data(), static_cast<int>(length))) return std::nullopt;
  stored.bytes = JournalGroupBytes(length);
  return stored;
}

}  // namespace conclave::journal
