#ifndef CONCLAVE_COMMON_DATA_RECORD_BATCH_HEADER_H_
#define CONCLAVE_COMMON_DATA_RECORD_BATCH_HEADER_H_

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"

// The header of a record batch in Kafka's v2 format (KIP-98): 61 bytes before the records. Integers
// are big-endian.
//
//   at size           at size                at size
//    0  8 base offset 21  2 attributes        43  8 producer id
//    8  4 length      23  4 last offset delta 51  2 producer epoch
//   12  4 leader epoch 27 8 base timestamp    53  4 base sequence
//   16  1 magic (2)   35  8 max timestamp     57  4 record count
//   17  4 crc
//
// `length` is the number of bytes after the length field. The CRC covers all bytes from the
// attributes on. A broker can therefore change the base offset and the leader epoch without
// computing a new CRC, but nothing else.
namespace conclave {

inline constexpr size_t kBatchHeaderBytes = 61;
// The size of the base offset and the length field, which `length` does not include.
inline constexpr size_t kBatchOverheadBytes = 12;
inline constexpr size_t kBatchLeaderEpochAt = 12;
// The number of bytes that PatchBatch() copies and changes.
inline constexpr size_t kBatchPatchedBytes = 16;
inline constexpr size_t kBatchCrcAt = 17;
// The position of the first byte that the CRC covers.
inline constexpr size_t kBatchCrcFrom = 21;
inline constexpr int8_t kBatchMagic = 2;
// The timestamp of a record whose producer has not set one.
inline constexpr int64_t kNoTimestamp = -1;

inline constexpr uint16_t kTransactionalAttribute = 0x10;
inline constexpr uint16_t kControlAttribute = 0x20;

enum class Compression : int8_t { kNone = 0, kGzip = 1, kSnappy = 2, kLz4 = 3, kZstd = 4 };

// Returns "none", "gzip", "snappy", "lz4" or "zstd".
const char* CompressionName(Compression codec);

struct BatchHeader {
  Offset base_offset;
  // The number of bytes after this field. size_bytes() returns the size of the whole batch.
  int32_t length = 0;
  LeaderEpoch leader_epoch;
  int8_t magic = kBatchMagic;
  uint32_t crc = 0;
  uint16_t attributes = 0;
  int32_t last_offset_delta = 0;
  // The timestamp of the first record, and the greatest timestamp of all records, in milliseconds
  // since 1970.
  int64_t base_timestamp_ms = 0;
  int64_t max_timestamp_ms = 0;
  // The id of an idempotent producer. -1 if the producer is not idempotent; the next two fields are
  // then -1, too.
  ProducerId producer_id{-1};
  ProducerEpoch producer_epoch{-1};
  int32_t base_sequence = -1;
  // The number of records. After compaction there may be fewer records than offsets.
  int32_t count = 0;

  // Returns the size of the whole batch. An invalid header may give a value that is smaller than a
  // header; CheckBatchHeader() refuses that.
  int64_t size_bytes() const { return int64_t{length} + static_cast<int64_t>(kBatchOverheadBytes); }
  Offset last_offset() const { return base_offset + last_offset_delta; }
  // Returns the offset after the last record.
  Offset next_offset() const { return last_offset() + 1; }

  // Returns nullopt if the number does not belong to any codec.
  std::optional<Compression> compression() const;
  bool is_log_append_time() const { return (attributes & 0x08) != 0; }
  bool is_transactional() const { return (attributes & kTransactionalAttribute) != 0; }
  bool is_control() const { return (attributes & kControlAttribute) != 0; }
  bool has_producer() const { return producer_id.value() >= 0; }
  // Returns the sequence number of the last record. Sequence numbers continue at 0 after INT32_MAX
  // (KIP-98).
  int32_t last_sequence() const;

  friend bool operator==(const BatchHeader&, const BatchHeader&) = default;
};

// Returns `sequence` + `steps`, where 0 follows INT32_MAX. Neither argument may be negative.
constexpr int32_t SequenceAfter(int32_t sequence, int32_t steps) {
  constexpr int32_t kMax = std::numeric_limits<int32_t>::max();
  return sequence > kMax - steps ? steps - (kMax - sequence) - 1 : sequence + steps;
}

// Reads the header without checking the values. `bytes` must have at least kBatchHeaderBytes bytes.
BatchHeader ParseBatchHeader(std::string_view bytes);

// Reads the header of the batch that starts at `at`. The header may be spread over several slices.
// Returns nullopt if fewer than kBatchHeaderBytes bytes follow.
std::optional<BatchHeader> ParseBatchHeader(const Buffer& buffer, size_t at);

// Writes the header to the kBatchHeaderBytes bytes at `out`.
void WriteBatchHeader(const BatchHeader& header, char* out);

// Returns the batch with another base offset and leader epoch. Only the first kBatchPatchedBytes
// are copied; the rest is shared with `batch`, which stays unchanged. `batch` must have at least
// kBatchHeaderBytes bytes.
Buffer PatchBatch(const Buffer& batch, Offset base_offset, LeaderEpoch leader_epoch);

// Returns the CRC-32C of all bytes from kBatchCrcFrom to the end. `batch` must have at least
// kBatchCrcFrom bytes.
uint32_t ComputeBatchCrc(const Buffer& batch);
uint32_t ComputeBatchCrc(std::string_view batch);

// Read and write big-endian integers, which all of Kafka's formats use.
template <typename T>
T LoadBigEndian(const char* at) {
  uint64_t bits = 0;
  for (size_t i = 0; i < sizeof(T); ++i) bits = (bits << 8) | static_cast<uint8_t>(at[i]);
  return static_cast<T>(bits);
}
template <typename T>
void StoreBigEndian(T value, char* at) {
  auto bits = static_cast<uint64_t>(value);
  for (size_t i = sizeof(T); i > 0; --i, bits >>= 8) at[i - 1] = static_cast<char>(bits & 0xFF);
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_BATCH_HEADER_H_
