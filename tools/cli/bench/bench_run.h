#ifndef CONCLAVE_TOOLS_CLI_BENCH_BENCH_RUN_H_
#define CONCLAVE_TOOLS_CLI_BENCH_BENCH_RUN_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/producer/producer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/bench/bench_records.h"
#include "tools/cli/session/data_session.h"
#include "tools/measure/histogram.h"

// Functions that the benchmarks share: they generate records and check that they arrived.
namespace conclave::tools {

// The maximum number of records per poll.
inline constexpr size_t kBenchPollRecords = 5000;

// The maximum number of records of one benchmark, because it keeps data about each record in
// memory.
inline constexpr uint64_t kBenchRecordsMost = 100'000'000;

struct BenchArguments {
  std::string topic;
  uint64_t records = 0;
  uint64_t bytes = 0;
  size_t record_size = 1024;
  std::string acks = "all";
  std::string compression = "none";
  uint64_t seed = 1;
  size_t batch_bytes = client::ProducerOptions().batch_bytes;
  size_t request_bytes = client::ProducerOptions().request_bytes;
  size_t buffer_bytes = client::ProducerOptions().buffer_bytes;
  // The number of different keys; 0 for records without keys.
  uint64_t keys = 0;
  bool no_verify = false;

  uint64_t count() const;
  // Returns the key of a record. Must not be called if `keys` is 0.
  std::string KeyOf(uint64_t number) const;
};

// Adds a benchmark command with the options for the topic and the records.
Command* AddBenchVerb(Command* bench, const char* verb, const char* help,
                      BenchArguments& arguments);
void AddAcksOption(Command* command, BenchArguments& arguments);
void AddPartitionOption(Command* command, std::optional<int32_t>& partition);

// The place where a record was stored, according to its acknowledgement. The partition is -1 if the
// record was not acknowledged. The offset is -1 if it is unknown, as always with acks=0.
struct Place {
  int32_t partition = -1;
  int64_t offset = -1;
};

// The results of one run.
struct Measured {
  uint64_t records = 0;
  uint64_t bytes = 0;
  Duration took;
  // Latencies in nanoseconds.
  Histogram latency;
  ContentHash hash;
  // The number of records that were not acknowledged but are in the log. Set when the records are
  // read back.
  uint64_t unacknowledged = 0;
};

// Returns INVALID_REQUEST if `records` is greater than kBenchRecordsMost.
absl::Status CheckCount(uint64_t records);

using PartitionOffsets = std::map<PartitionIndex, Offset>;

// Returns the high watermarks of a topic's partitions.
absl::StatusOr<PartitionOffsets> EndsOf(DataSession& session, const std::string& topic);
// Waits until this many records were stored after the offsets `from`, or until the session's
// timeout. Used with acks=0, because brokers do not acknowledge records then.
absl::Status AwaitStored(DataSession& session, const std::string& topic,
                         const PartitionOffsets& from, uint64_t records);

// Reads all partitions from the beginning to their current ends. Checks that they contain only
// records of the benchmark, each one once and in the order of sending, and, unless `no_verify` is
// set, with the right content. The measured time ends when the expected number of records was read.
absl::StatusOr<Measured> ReadAll(DataSession& session, const BenchArguments& arguments);

// Reads from the offsets `from`, the ends of the partitions before the benchmark, to the current
// ends. Checks the content, the key and the acknowledged offset of each record, the order within
// each partition, and that no record is stored twice. Skips records that do not belong to the
// benchmark.
absl::StatusOr<Measured> ReadBack(DataSession& session, const BenchArguments& arguments,
                                  const PartitionOffsets& from, const std::vector<Place>& places);

// Calls ReadBack() and checks that every acknowledged record is in the log.
absl::Status Verify(DataSession& session, const BenchArguments& arguments,
                    const PartitionOffsets& from, const std::vector<Place>& places,
                    const Measured& acknowledged);

// Returns the error for data that was stored or read wrongly.
absl::Status WrongData(const std::string& what);

// Returns the percentiles as JSON, in microseconds. The histogram contains nanoseconds.
Json LatencyJson(const Histogram& latency);
std::string MillisecondsText(uint64_t nanoseconds);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BENCH_BENCH_RUN_H_
