#include "common/data/record/record_check.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/compression.h"
#include "common/data/record/record_view.h"
#include "common/data/record/varint.h"

namespace conclave {
namespace {

constexpr Compression kCheckedCodecs[] = {Compression::kNone, Compression::kGzip,
                                          Compression::kSnappy, Compression::kLz4,
                                          Compression::kZstd};

std::string Varint(int64_t value) {
  std::string bytes;
  AppendVarint(bytes, value);
  return bytes;
}

// Returns a record: its length, followed by its body.
std::string Framed(const std::string& body) {
  return Varint(static_cast<int64_t>(body.size())) + body;
}

// Returns a record with this offset delta, timestamp delta 0, a null key, the value "value" and no
// headers.
std::string Record(int64_t offset_delta) {
  return Framed(std::string(1, '\0') + Varint(0) + Varint(offset_delta) + Varint(-1) + Varint(5) +
                "value" + Varint(0));
}

// Returns a batch with a header for `count` records and a correct CRC. `records` may be any bytes.
Buffer BatchOf(std::string_view records, int32_t count, Compression codec = Compression::kNone) {
  std::string bytes(kBatchHeaderBytes, '\0');
  EXPECT_TRUE(Compress(codec, records, bytes).ok());
  BatchHeader header;
  header.length = static_cast<int32_t>(bytes.size() - kBatchOverheadBytes);
  header.attributes = static_cast<uint16_t>(codec);
  header.count = count;
  header.last_offset_delta = count - 1;
  WriteBatchHeader(header, bytes.data());
  StoreBigEndian(ComputeBatchCrc(std::string_view(bytes)), bytes.data() + kBatchCrcAt);
  return Buffer(std::move(bytes));
}

absl::Status Check(const Buffer& batch) {
  ProduceLimits limits;
  limits.max_batch_bytes = size_t{64} << 20;
  return CheckProduced(batch, limits).status();
}

// Returns the bytes in slices of random sizes, as a network delivers them.
Buffer InPieces(const std::string& bytes, Random& random, size_t most) {
  Buffer pieces;
  for (size_t at = 0; at < bytes.size();) {
    const size_t size = std::min(bytes.size() - at, 1 + random.Below(most));
    pieces.Append(Slice::CopyOf(std::string_view(bytes).substr(at, size)));
    at += size;
  }
  return pieces;
}

TEST(RecordCheckTest, AcceptsWellFormedRecords) {
  for (const Compression codec : kCheckedCodecs) {
    EXPECT_TRUE(Check(BatchOf(Record(0), 1, codec)).ok());
    EXPECT_TRUE(Check(BatchOf(Record(0) + Record(1) + Record(2), 3, codec)).ok());
  }
}

TEST(RecordCheckTest, RefusesMalformedRecords) {
  const std::string attributes(1, '\0');
  const std::string before_key = attributes + Varint(0) + Varint(0);
  const std::string before_headers = before_key + Varint(-1) + Varint(-1);
  const struct {
    std::string what;
    std::string records;
    int32_t count;
    std::string message;
  } cases[] = {
      {"garbage", std::string(40, '\xFF'), 1, "record 0 of 1 has no valid length"},
      {"fewer records than the header says", Record(0) + Record(1) + Record(2), 4, "record 3 of 4"},
      {"more records than the header says", Record(0) + Record(1), 1, "more bytes after"},
      {"bytes after the last record", Record(0) + "x", 1, "more bytes after"},
      {"a record that is cut", Record(0).substr(0, Record(0).size() - 1) + "", 1, "record 0 of 1"},
      {"an empty record", Varint(0) + std::string(7, '\0'), 1, "attributes"},
      {"a negative length", Varint(-5) + std::string(7, '\0'), 1, "length"},
      {"a first offset other than 0", Record(1), 1, "offset"},
      {"a repeated offset", Record(0) + Record(0), 2, "record 1 of 2 has no valid offset"},
      {"a gap between offsets", Record(0) + Record(2), 2, "record 1 of 2 has no valid offset"},
      {"offsets that fall", Record(1) + Record(0), 2, "offset"},
      {"a key longer than the record", Framed(before_key + Varint(100) + "abc"), 1, "key"},
      {"a key of length -2", Framed(before_key + Varint(-2) + Varint(-1) + Varint(0)), 1, "key"},
      {"a value beyond the record", Framed(before_key + Varint(-1) + Varint(9) + "v") + "vvvvvvvvv",
       1, "value"},
      {"a negative number of headers", Framed(before_headers + Varint(-1)), 1, "headers"},
      {"more headers than bytes", Framed(before_headers + Varint(1 << 30) + "aaaa"), 1, "headers"},
      {"a header with a null key", Framed(before_headers + Varint(1) + Varint(-1) + Varint(-1)), 1,
       "headers"},
      {"bytes after the headers", Framed(before_headers + Varint(0) + "x"), 1, "end"},
      {"a timestamp that overflows",
       Framed(attributes + std::string(9, '\xFF') + "\x02" + Varint(0) + Varint(-1) + Varint(-1) +
              Varint(0)),
       1, "timestamp"},
      {"an offset of more than 5 bytes",
       Framed(attributes + Varint(0) + std::string(5, '\x80') + std::string(1, '\0') + Varint(-1) +
              Varint(-1) + Varint(0)),
       1, "offset"},
  };
  for (const auto& one : cases) {
    for (const Compression codec : kCheckedCodecs) {
      const absl::Status status = Check(BatchOf(one.records, one.count, codec));
      EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_RECORD) << one.what << ": " << status;
      EXPECT_NE(status.message().find(one.message), std::string::npos)
          << one.what << ": " << status;
    }
  }
}

TEST(RecordCheckTest, RefusesCutAndDamagedCompression) {
  const std::string records = Record(0) + Record(1);
  for (const Compression codec :
       {Compression::kGzip, Compression::kSnappy, Compression::kLz4, Compression::kZstd}) {
    std::string packed;
    ASSERT_TRUE(Compress(codec, records, packed).ok());
    for (size_t size = 0; size <= packed.size(); ++size) {
      std::string bytes = BatchOf("", 2, codec).ToString().substr(0, kBatchHeaderBytes);
      bytes += packed.substr(0, size);
      StoreBigEndian(static_cast<int32_t>(bytes.size() - kBatchOverheadBytes), bytes.data() + 8);
      StoreBigEndian(ComputeBatchCrc(std::string_view(bytes)), bytes.data() + kBatchCrcAt);
      const absl::Status status = Check(Buffer(std::move(bytes)));
      EXPECT_EQ(ErrorCodeOf(status), size == packed.size() ? v1::NONE : v1::INVALID_RECORD)
          << CompressionName(codec) << " cut to " << size << ": " << status;
    }
  }
}

// 1 GiB of zeros fits into a batch of the default size. The check must stop as soon as it has
// decompressed the maximum number of bytes, without using more memory.
TEST(RecordCheckTest, RefusesADecompressionBombAtTheLimit) {
  const std::string zeros(size_t{64} << 20, '\0');
  for (const Compression codec :
       {Compression::kGzip, Compression::kSnappy, Compression::kLz4, Compression::kZstd}) {
    std::string frame;
    ASSERT_TRUE(Compress(codec, zeros, frame).ok());
    // The record is larger than the limit, so the check is still skipping its value at that point.
    const int64_t size = std::numeric_limits<int32_t>::max() - 100;
    std::string front;
    ASSERT_TRUE(Compress(codec,
                         Varint(size + 11) + std::string(1, '\0') + Varint(0) + Varint(0) +
                             Varint(-1) + Varint(size),
                         front)
                    .ok());
    std::string bytes = BatchOf("", 1, codec).ToString().substr(0, kBatchHeaderBytes) + front;
    for (int i = 0; i < 5; ++i) bytes += frame;
    StoreBigEndian(static_cast<int32_t>(bytes.size() - kBatchOverheadBytes), bytes.data() + 8);
    StoreBigEndian(ComputeBatchCrc(std::string_view(bytes)), bytes.data() + kBatchCrcAt);
    EXPECT_EQ(ErrorCodeOf(Check(Buffer(std::move(bytes)))), v1::MESSAGE_TOO_LARGE);
  }
}

TEST(RecordCheckTest, FindsTheTimestampsOfAllRecords) {
  for (const Compression codec : kCheckedCodecs) {
    BatchBuilder builder(codec);
    RecordView record;
    for (const int64_t timestamp : {500, 900, -1, 100, 700}) {
      record.timestamp_ms = timestamp;
      builder.Add(record);
    }
    const Buffer batch = *builder.Finish();
    const auto timestamps = CheckRecords(batch, *ParseBatchHeader(batch, 0), kMaxUnpackedBytes);
    ASSERT_TRUE(timestamps.ok()) << timestamps.status();
    EXPECT_EQ(timestamps->min_timestamp_ms, 100);
    EXPECT_EQ(timestamps->max_timestamp_ms, 900);
  }
}

// Reads all records of an accepted batch, like a consumer.
void ExpectReadable(const ProducedBatch& batch) {
  ASSERT_TRUE(CheckBatch(batch.bytes).ok());
  auto reader = BatchReader::Open(batch.bytes);
  ASSERT_TRUE(reader.ok()) << reader.status();
  int64_t max_timestamp = kNoTimestamp;
  RecordView record;
  for (int32_t i = 0; i < batch.header.count; ++i) {
    const auto more = reader->Next(record);
    ASSERT_TRUE(more.ok()) << more.status();
    ASSERT_TRUE(*more);
    EXPECT_EQ(record.offset, batch.header.base_offset + i);
    max_timestamp = std::max(max_timestamp, record.timestamp_ms);
  }
  const auto more = reader->Next(record);
  ASSERT_TRUE(more.ok()) << more.status();
  EXPECT_FALSE(*more);
  EXPECT_EQ(batch.header.max_timestamp_ms, max_timestamp);
}

// Damages random records before and after compression, always with a correct CRC. Every batch that
// the check accepts must be readable.
TEST(RecordCheckTest, AcceptedBatchesCanBeRead) {
  Random random(11);
  int accepted = 0;
  int refused = 0;
  for (int round = 0; round < 60'000; ++round) {
    const Compression codec = kCheckedCodecs[round % std::size(kCheckedCodecs)];
    BatchBuilder builder;
    for (uint64_t i = 1 + random.Below(6); i > 0; --i) {
      const std::string text(random.Below(200), 'x');
      RecordView record;
      record.timestamp_ms = static_cast<int64_t>(random.Below(1000));
      if (random.Chance(0.5)) record.key = text;
      if (random.Chance(0.8)) record.value = text;
      record.headers.resize(random.Below(3), {text, std::nullopt});
      builder.Add(record);
    }
    const int32_t count = builder.count();
    std::string records = builder.Finish()->ToString().substr(kBatchHeaderBytes);
    const auto damage = [&](std::string& bytes) {
      for (uint64_t i = random.Below(3); i > 0; --i) {
        const size_t at = random.Below(bytes.size());
        bytes[at] = random.Chance(0.5) ? static_cast<char>(bytes[at] ^ (1 << random.Below(8)))
                                       : static_cast<char>(random.Next());
      }
    };
    damage(records);
    std::string bytes = BatchOf(records, count, codec).ToString();
    if (codec != Compression::kNone && random.Chance(0.3)) {
      std::string packed = bytes.substr(kBatchHeaderBytes);
      damage(packed);
      bytes.replace(kBatchHeaderBytes, std::string::npos, packed);
      StoreBigEndian(ComputeBatchCrc(std::string_view(bytes)), bytes.data() + kBatchCrcAt);
    }
    ProduceLimits limits;
    limits.max_batch_bytes = size_t{1} << 20;
    const auto whole = CheckProduced(Buffer(bytes), limits);
    const auto pieces = CheckProduced(InPieces(bytes, random, 1 + random.Below(100)), limits);
    ASSERT_EQ(ErrorCodeOf(whole.status()), ErrorCodeOf(pieces.status()))
        << "the borders of slices make no difference";
    if (!whole.ok()) {
      ++refused;
      continue;
    }
    ++accepted;
    EXPECT_EQ(whole->header, pieces->header);
    ExpectReadable(*whole);
    if (HasFatalFailure()) FAIL() << "in round " << round;
  }
  EXPECT_GT(accepted, 10'000);
  EXPECT_GT(refused, 10'000);
}

}  // namespace
}  // namespace conclave
