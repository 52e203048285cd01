#include "tools/console/api/range_scanner.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/base/clock/system_clock.h"
#include "common/base/random/random.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "conclave/console/decoder.pb.h"

namespace conclave::tools::console {

namespace {

using Offsets = std::vector<int64_t>;

// A partition that answers fetches as a broker does. The timestamp of a record is ten times its
// offset.
class Log {
 public:
  // `gap` is the number of offsets before the batch that compaction has removed.
  void Add(const std::vector<std::string>& values, int64_t gap = 0) {
    end_ += gap;
    BatchBuilder builder;
    for (size_t i = 0; i < values.size(); ++i) {
      RecordView record;
      record.timestamp_ms = 10 * (end_ + static_cast<int64_t>(i));
      record.value = values[i];
      builder.Add(record);
    }
    const Buffer batch = PatchBatch(*builder.Finish(), Offset(end_), LeaderEpoch(0));
    end_ += std::ssize(values);
    batches_.emplace_back(end_, batch);
  }

  v1::console::RangeResult Step(const v1::console::ReadRecordsRequest& request,
                                schemas::RecordDecoder* decoder = nullptr,
                                const Clock& clock = SystemClock()) const {
    RangeScanner scanner(request, decoder, clock);
    int64_t next = scanner.FetchOffset(request.ranges(0));
    Buffer fetched;
    for (const auto& [end, batch] : batches_) {
      if (end <= next) continue;
      if (!fetched.empty() &&
          fetched.size() + batch.size() > static_cast<size_t>(scanner.FetchBytes()))
        break;
      fetched.Append(batch);
      next = end;
    }
    return scanner.Scan(request.ranges(0), fetched, next);
  }

  int64_t end() const { return end_; }

 private:
  std::vector<std::pair<int64_t, Buffer>> batches_;
  int64_t end_ = 0;
};

v1::console::ReadRecordsRequest Search(int64_t begin, int64_t end, bool backward, int max_records) {
  v1::console::ReadRecordsRequest request;
  v1::console::OffsetRange& range = *request.add_ranges();
  range.set_begin(begin);
  range.set_end(end);
  range.set_window(50);
  request.set_backward(backward);
  request.set_max_records(max_records);
  request.set_max_field_bytes(100);
  request.set_max_fetch_bytes(2000);
  return request;
}

Offsets OffsetsOf(const v1::console::RangeResult& result) {
  Offsets offsets;
  for (const auto& found : result.records()) offsets.push_back(found.record().offset());
  return offsets;
}

// Takes three seconds for each record, and returns its data as the JSON.
struct SlowDecoding : SystemClock {
  MonotonicTime Now() const override { return now; }

  MonotonicTime now;
  schemas::RecordDecoder decoder{nullptr,
                                 [this](const v1::decoder::Request& request) {
                                   now = now + Duration::Seconds(3);
                                   v1::decoder::Response response;
                                   response.set_json(request.decode());
                                   if (request.decode().empty())
                                     response.set_problem("it is empty");
                                   return response;
                                 },
                                 *this};
};

std::string WithSchemaId(const std::string& data) { return std::string("\0\0\0\0\7", 5) + data; }

TEST(RangeScannerTest, SlowRecordsEndAStepAndTheSearchStillFindsAll) {
  Log log;
  const std::string yes = WithSchemaId(R"({"a":1})");
  const std::string no = WithSchemaId(R"({"a":2})");
  log.Add({yes, no, yes, no, no, yes});
  log.Add({no, yes}, 3);
  for (const bool backward : {false, true}) {
    SlowDecoding slow;
    auto request = Search(0, log.end(), backward, 10);
    request.set_field("a=1");
    Offsets found;
    for (int step = 0; request.ranges(0).begin() < request.ranges(0).end(); ++step) {
      ASSERT_LT(step, 100);
      const MonotonicTime start = slow.now;
      const auto result = log.Step(request, &slow.decoder, slow);
      EXPECT_LE(slow.now - start, Duration::Seconds(3));
      for (const int64_t offset : OffsetsOf(result)) found.push_back(offset);
      *request.mutable_ranges(0) = result.rest();
    }
    EXPECT_EQ(found, backward ? Offsets({10, 5, 2, 0}) : Offsets({0, 2, 5, 10}));
  }
}

TEST(RangeScannerTest, ASearchReportsARecordThatItCannotDecode) {
  Log log;
  log.Add({WithSchemaId("")});
  SlowDecoding slow;
  auto request = Search(0, 1, false, 10);
  EXPECT_NE(log.Step(request, &slow.decoder, slow).records(0).decoded_value().problem(), "");
  request.set_field("a=1");
  EXPECT_NE(log.Step(request, &slow.decoder, slow).unreadable().find("it is empty"),
            std::string::npos);
}

TEST(RangeScannerTest, AFullStepStopsAtItsLastRecord) {
  Log log;
  log.Add({"a", "b", "c", "d", "e"});
  const auto forward = log.Step(Search(1, 5, false, 2));
  EXPECT_EQ(OffsetsOf(forward), (Offsets{1, 2}));
  EXPECT_EQ(forward.rest().begin(), 3);
  EXPECT_EQ(forward.reached_timestamp_ms(), 20);
  const auto backward = log.Step(Search(0, 4, true, 2));
  EXPECT_EQ(OffsetsOf(backward), (Offsets{3, 2}));
  EXPECT_EQ(backward.rest().end(), 2);
  EXPECT_EQ(backward.reached_timestamp_ms(), 20);
}

TEST(RangeScannerTest, TheStepsFindEachMatchOnceAndInOrder) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    const auto below = [&](int64_t limit) {
      return static_cast<int64_t>(random.Next() % static_cast<uint64_t>(limit));
    };
    Log log;
    Offsets matches;
    for (int batch = 0; batch < 30; ++batch) {
      const int64_t gap = below(5) == 0 ? below(100'000) : 0;
      std::vector<std::string> values;
      for (int64_t i = 0, count = 1 + below(20); i < count; ++i) {
        values.emplace_back(below(10) == 0 ? 3000 : 10, below(3) == 0 ? 'x' : 'o');
        if (values.back()[0] == 'x') matches.push_back(log.end() + gap + i);
      }
      log.Add(values, gap);
    }
    const int64_t begin = below(20), end = log.end() - below(10);
    std::erase_if(matches, [&](int64_t offset) { return offset < begin || offset >= end; });
    auto request = Search(begin, end, seed % 2 == 0, static_cast<int>(1 + below(30)));
    request.set_contains("X");
    if (request.backward()) std::ranges::reverse(matches);
    Offsets found;
    for (int steps = 0; request.ranges(0).begin() < request.ranges(0).end(); ++steps) {
      ASSERT_LT(steps, 2000) << "seed " << seed;
      const auto result = log.Step(request);
      ASSERT_EQ(result.error().message(), "");
      for (const int64_t offset : OffsetsOf(result)) found.push_back(offset);
      *request.mutable_ranges(0) = result.rest();
    }
    ASSERT_EQ(found, matches) << "seed " << seed;
  }
}

TEST(RangeScannerTest, ShortensALargeValue) {
  Log log;
  log.Add({std::string(100, 'a'), std::string(101, 'b')});
  const auto result = log.Step(Search(0, 2, false, 10));
  EXPECT_FALSE(result.records(0).is_shortened());
  EXPECT_TRUE(result.records(1).is_shortened());
  EXPECT_EQ(result.records(1).record().value(), std::string(100, 'b'));
  EXPECT_EQ(result.records(1).value_bytes(), 101);
}

TEST(RangeScannerTest, NoBytesOrDamagedBytesLeaveTheRangeUnchanged) {
  for (const bool backward : {false, true}) {
    const auto request = Search(5, 90, backward, 10);
    const SystemClock clock{};
    RangeScanner scanner(request, nullptr, clock);
    const auto empty =
        scanner.Scan(request.ranges(0), Buffer(), scanner.FetchOffset(request.ranges(0)));
    const auto damaged = scanner.Scan(request.ranges(0), Buffer(std::string(200, 'x')), 90);
    EXPECT_EQ(damaged.error().code(), v1::CORRUPT_MESSAGE);
    EXPECT_EQ(empty.rest().DebugString(), request.ranges(0).DebugString());
    EXPECT_EQ(damaged.rest().DebugString(), request.ranges(0).DebugString());
  }
}

}  // namespace

}  // namespace conclave::tools::console
