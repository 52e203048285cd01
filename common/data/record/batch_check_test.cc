#include "common/data/record/batch_check.h"

#include <gtest/gtest.h>

#include <functional>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave {
namespace {

constexpr int64_t kNow = 1'700'000'000'000;

Buffer Batch(int count = 3, int64_t timestamp = kNow, size_t value_bytes = 1) {
  BatchBuilder builder;
  const std::string value(value_bytes, 'v');
  RecordView record;
  record.timestamp_ms = timestamp;
  record.value = value;
  for (int i = 0; i < count; ++i) builder.Add(record);
  return *builder.Finish();
}

ProduceLimits Limits() {
  ProduceLimits limits;
  limits.max_batch_bytes = 1 << 20;
  limits.now = WallTime::FromUnixMillis(kNow);
  limits.timestamp_after_max = Duration::Seconds(3600);
  return limits;
}

// Returns the batch with a changed header and a correct CRC.
Buffer With(const std::function<void(BatchHeader&)>& change) {
  std::string bytes = Batch().ToString();
  BatchHeader header = ParseBatchHeader(bytes);
  change(header);
  WriteBatchHeader(header, bytes.data());
  header.crc = ComputeBatchCrc(std::string_view(bytes));
  WriteBatchHeader(header, bytes.data());
  return Buffer(std::move(bytes));
}

v1::ErrorCode Produced(const Buffer& batch, const ProduceLimits& limits = Limits()) {
  return ErrorCodeOf(CheckProduced(batch, limits).status());
}

TEST(BatchCheckTest, AcceptsBatchesOfTheBuilder) {
  EXPECT_EQ(Produced(Batch()), v1::NONE);
  EXPECT_TRUE(CheckBatch(Batch()).ok());
}

TEST(BatchCheckTest, DetectsEveryFlippedBitThatTheCrcCovers) {
  const std::string good = Batch().ToString();
  for (size_t byte = kBatchCrcAt; byte < good.size(); ++byte) {
    for (int bit = 0; bit < 8; ++bit) {
      std::string bad = good;
      bad[byte] = static_cast<char>(bad[byte] ^ (1 << bit));
      EXPECT_EQ(Produced(Buffer(bad)), v1::CORRUPT_MESSAGE) << byte << " " << bit;
    }
  }
}

TEST(BatchCheckTest, DetectsEveryTruncation) {
  const std::string good = Batch().ToString();
  for (size_t size = 0; size < good.size(); ++size) {
    EXPECT_EQ(Produced(Buffer(good.substr(0, size))), v1::CORRUPT_MESSAGE) << size;
  }
  EXPECT_EQ(Produced(Buffer(good + "x")), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(Produced(Buffer(good + good)), v1::CORRUPT_MESSAGE) << "one batch at a time";
}

TEST(BatchCheckTest, RefusesContradictoryHeaderFields) {
  const auto code = [](const std::function<void(BatchHeader&)>& change) {
    return Produced(With(change));
  };
  constexpr int32_t kMax = std::numeric_limits<int32_t>::max();
  EXPECT_EQ(code([](BatchHeader& h) { h.magic = 1; }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.length = -1; }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.length = kMax; }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.base_offset = Offset(-1); }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(
      code([](BatchHeader& h) { h.base_offset = Offset(std::numeric_limits<int64_t>::max() - 2); }),
      v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.last_offset_delta = -1; }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.count = -1; }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.count = 4; }), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.count = h.last_offset_delta = kMax; }),
            v1::CORRUPT_MESSAGE);
  EXPECT_EQ(code([](BatchHeader& h) { h.count = 0; }), v1::INVALID_RECORD);
  EXPECT_EQ(code([](BatchHeader& h) { h.last_offset_delta = 5; }), v1::INVALID_RECORD);
}

TEST(BatchCheckTest, RefusesUnsupportedKindsOfBatches) {
  const auto status = [](uint16_t attributes) {
    return CheckProduced(With([&](BatchHeader& h) { h.attributes = attributes; }), Limits())
        .status();
  };
  for (const uint16_t codec : {5, 6, 7}) {
    EXPECT_EQ(ErrorCodeOf(status(codec)), v1::UNSUPPORTED_COMPRESSION_TYPE);
  }
  EXPECT_EQ(ErrorCodeOf(status(0x10)), v1::INVALID_RECORD);
  EXPECT_EQ(ErrorCodeOf(status(0x20)), v1::INVALID_RECORD);
  for (const uint16_t unknown : {0x80, 0x8000}) {
    EXPECT_EQ(ErrorCodeOf(status(unknown)), v1::INVALID_RECORD) << unknown;
  }
}

TEST(BatchCheckTest, RefusesAProducerIdWithoutEpochOrSequence) {
  const auto code = [](int64_t id, int16_t epoch, int32_t sequence) {
    return Produced(With([&](BatchHeader& h) {
      h.producer_id = ProducerId(id);
      h.producer_epoch = ProducerEpoch(epoch);
      h.base_sequence = sequence;
    }));
  };
  EXPECT_EQ(code(-1, -1, -1), v1::NONE);
  EXPECT_EQ(code(0, 0, 0), v1::NONE);
  EXPECT_EQ(code(-2, 0, 0), v1::INVALID_RECORD);
  EXPECT_EQ(code(1, -1, 0), v1::INVALID_RECORD);
  EXPECT_EQ(code(1, 0, -1), v1::INVALID_RECORD);
}

TEST(BatchCheckTest, R30TimestampsOutOfTheWindow) {
  constexpr int64_t kHour = 3'600'000;
  EXPECT_EQ(Produced(Batch(1, kNow + kHour)), v1::NONE);
  EXPECT_EQ(Produced(Batch(1, kNow + kHour + 1)), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(Produced(Batch(1, kNow + 10LL * 365 * 24 * kHour)), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(Produced(Batch(1, kNow / 1000)), v1::NONE) << "no limit on the past by default";
  ProduceLimits limits = Limits();
  limits.timestamp_before_max = Duration::Seconds(60);
  EXPECT_EQ(Produced(Batch(1, kNow / 1000), limits), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(Produced(Batch(1, kNow - 60'000), limits), v1::NONE);
  EXPECT_EQ(Produced(Batch(1, std::numeric_limits<int64_t>::max())), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(Produced(Batch(1, -2)), v1::INVALID_TIMESTAMP);
}

TEST(BatchCheckTest, TimestampLimitsApplyToEachRecordNotToTheHeader) {
  ProduceLimits limits = Limits();
  limits.timestamp_before_max = Duration::Seconds(60);
  const auto code = [&](int64_t first, int64_t second) {
    BatchBuilder builder;
    RecordView record;
    record.timestamp_ms = first;
    builder.Add(record);
    record.timestamp_ms = second;
    builder.Add(record);
    std::string bytes = builder.Finish()->ToString();
    BatchHeader header = ParseBatchHeader(bytes);
    header.max_timestamp_ms = first;
    WriteBatchHeader(header, bytes.data());
    StoreBigEndian(ComputeBatchCrc(std::string_view(bytes)), bytes.data() + kBatchCrcAt);
    return Produced(Buffer(std::move(bytes)), limits);
  };
  EXPECT_EQ(code(kNow, kNow - 60'000), v1::NONE);
  EXPECT_EQ(code(kNow, kNow - 60'001), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(code(kNow, kNow + 3'600'000), v1::NONE);
  EXPECT_EQ(code(kNow, kNow + 3'600'001), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(code(kNow, -2), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(code(kNow, kNoTimestamp), v1::NONE);
  EXPECT_EQ(code(kNoTimestamp, kNow - 60'001), v1::INVALID_TIMESTAMP);
}

TEST(BatchCheckTest, CorrectsAWrongGreatestTimestampAndTheCrc) {
  for (const int64_t claimed : {int64_t{-1}, int64_t{0}, kNow - 1, kNow + 1}) {
    const Buffer batch = With([&](BatchHeader& h) { h.max_timestamp_ms = claimed; });
    const std::string before = batch.ToString();
    const auto checked = CheckProduced(batch, Limits());
    ASSERT_TRUE(checked.ok()) << checked.status();
    EXPECT_EQ(checked->header.max_timestamp_ms, kNow);
    EXPECT_EQ(checked->bytes.ToString(), Batch().ToString());
    const auto stored = CheckBatch(checked->bytes);
    ASSERT_TRUE(stored.ok()) << stored.status();
    EXPECT_EQ(*stored, checked->header);
    EXPECT_EQ(batch.ToString(), before) << "the producer's bytes are shared and must not change";
  }
  const Buffer good = Batch();
  EXPECT_EQ(CheckProduced(good, Limits())->bytes.slices().front().data(),
            good.slices().front().data())
      << "a correct batch is not copied";
}

TEST(BatchCheckTest, R40SizesAtTheLimit) {
  const size_t overhead = Batch(1, kNow, 100'000).size() - 100'000;
  ProduceLimits limits = Limits();
  limits.max_batch_bytes = 100'000;
  EXPECT_EQ(Produced(Batch(1, kNow, 100'000 - overhead - 1), limits), v1::NONE);
  EXPECT_EQ(Produced(Batch(1, kNow, 100'000 - overhead), limits), v1::NONE);
  EXPECT_EQ(Produced(Batch(1, kNow, 100'000 - overhead + 1), limits), v1::MESSAGE_TOO_LARGE);
}

TEST(BatchCheckTest, ChecksEachBatchOfARun) {
  Buffer run = PatchBatch(Batch(3), Offset(10), LeaderEpoch(1));
  const size_t first = run.size();
  run.Append(PatchBatch(Batch(2), Offset(13), LeaderEpoch(2)));
  const size_t second = run.size();
  run.Append(PatchBatch(Batch(1), Offset(20), LeaderEpoch(2)));
  const auto batches = CheckBatchRun(run);
  ASSERT_TRUE(batches.ok()) << batches.status();
  ASSERT_EQ(batches->size(), 3u);
  EXPECT_EQ((*batches)[1].position, first);
  EXPECT_EQ((*batches)[1].header.base_offset, Offset(13));
  EXPECT_EQ((*batches)[2].position, second);
  EXPECT_TRUE(CheckBatchRun(Buffer())->empty());
  for (size_t size = 1; size < run.size(); ++size) {
    EXPECT_EQ(CheckBatchRun(run.Sub(0, size)).ok(), size == first || size == second) << size;
  }
  Buffer overlapping = PatchBatch(Batch(3), Offset(10), LeaderEpoch(1));
  overlapping.Append(PatchBatch(Batch(3), Offset(12), LeaderEpoch(1)));
  EXPECT_EQ(ErrorCodeOf(CheckBatchRun(overlapping).status()), v1::CORRUPT_MESSAGE);
}

TEST(BatchCheckTest, AcceptsRecordsWithoutATimestamp) {
  ProduceLimits limits = Limits();
  limits.timestamp_before_max = Duration::Seconds(60);
  const auto checked = CheckProduced(Batch(2, kNoTimestamp), limits);
  ASSERT_TRUE(checked.ok()) << checked.status();
  EXPECT_EQ(checked->header.max_timestamp_ms, kNoTimestamp);
}

TEST(BatchCheckTest, ClearsTheTimestampTypeAndTheDeleteHorizonOfAProducer) {
  for (const uint16_t attribute : {0x08, 0x40}) {
    const auto checked =
        CheckProduced(With([&](BatchHeader& h) { h.attributes = attribute; }), Limits());
    ASSERT_TRUE(checked.ok()) << checked.status();
    EXPECT_EQ(checked->bytes.ToString(), Batch().ToString());
  }
}

TEST(BatchCheckTest, LogAppendTimeReplacesEveryTimestamp) {
  ProduceLimits limits = Limits();
  limits.log_append_time = true;
  for (const int64_t timestamp : {kNoTimestamp, kNow, 2 * kNow}) {
    const auto checked = CheckProduced(Batch(2, timestamp), limits);
    ASSERT_TRUE(checked.ok()) << checked.status();
    EXPECT_TRUE(checked->header.is_log_append_time());
    EXPECT_EQ(checked->header.max_timestamp_ms, kNow);
    EXPECT_EQ(CheckBatch(checked->bytes).value(), checked->header);
  }
}

TEST(BatchCheckTest, ACompactedTopicRefusesABatchThatCompactionMightNotRewrite) {
  const std::string value(32 << 20, 'x');
  BatchBuilder builder(Compression::kZstd);
  builder.Add({Offset(), kNow, "key", value, {}});
  const Buffer batch = *builder.Finish();
  ProduceLimits limits = Limits();
  limits.max_batch_bytes = 1 << 20;
  EXPECT_EQ(CheckProduced(batch, limits).status(), absl::OkStatus());
  limits.requires_keys = true;
  EXPECT_EQ(ErrorCodeOf(CheckProduced(batch, limits).status()), v1::MESSAGE_TOO_LARGE);
}

TEST(BatchCheckTest, ACompactedTopicNamesTheRecordWithoutAKey) {
  ProduceLimits limits = Limits();
  limits.requires_keys = true;
  limits.topic = "prices";
  BatchBuilder builder(Compression::kGzip);
  RecordView with_empty_key;
  with_empty_key.key = "";
  builder.Add(with_empty_key);
  builder.Add(RecordView());
  builder.Add(RecordView());
  const absl::Status status = CheckProduced(*builder.Finish(), limits).status();
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_RECORD);
  EXPECT_NE(status.message().find("\"prices\" is compacted, but record 2 of 3"), std::string::npos)
      << status;
}

}  // namespace
}  // namespace conclave
