#ifndef CONCLAVE_BROKER_LOG_TESTING_LOG_TESTING_H_
#define CONCLAVE_BROKER_LOG_TESTING_LOG_TESTING_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "broker/log/partition_log.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"

// Helpers for the tests of the log.
namespace conclave::log_testing {

inline constexpr int64_t kNowMs = 1'700'000'000'000;
inline constexpr WallTime kNow = WallTime::FromUnixMillis(kNowMs);
inline constexpr char kDirectory[] = "/data/topic-0";

struct BatchSpec {
  int records = 1;
  size_t value_bytes = 20;
  int64_t timestamp_ms = kNowMs;
  // The difference between the timestamps of consecutive records.
  int64_t timestamp_step_ms = 1;
  int64_t producer_id = -1;
  int16_t producer_epoch = 0;
  int32_t sequence = 0;
  // Different values give different record contents.
  uint64_t salt = 0;
  Compression codec = Compression::kNone;
};

// Returns a batch as a producer sends it, with offset 0.
Buffer MakeBatch(const BatchSpec& spec);

BatchHeader HeaderOf(const Buffer& batch);

// Appends a batch as the leader. Ends the test if that fails.
log::AppendResult Append(log::PartitionLog& log, const BatchSpec& spec,
                         LeaderEpoch epoch = LeaderEpoch(1));

// Opens the log in kDirectory.
absl::StatusOr<std::unique_ptr<log::PartitionLog>> TryOpen(FileSystem& fs,
                                                           const log::LogConfig& config,
                                                           Offset recovery_point, bool clean_stop);
// Same as TryOpen(), but ends the test if that fails.
std::unique_ptr<log::PartitionLog> Open(FileSystem& fs, const log::LogConfig& config,
                                        Offset recovery_point = Offset(0), bool clean_stop = false);

// Reads every batch from the log start to the log end, one by one. Ends the test if one cannot be
// read.
std::vector<std::string> AllBatches(log::PartitionLog& log);

// Returns a configuration with small segments and many index entries.
log::LogConfig SmallSegments();

// Returns the path of a file of a segment.
std::string PathOf(Offset base, const char* suffix);

// Returns the base offset of the first segment. There must be one. The log may start in the middle
// of it.
Offset FirstSegment(FileSystem& fs);

// Returns the same batch with four changed bytes in its last value, so that its CRC is `crc`.
Buffer WithCrc(const Buffer& batch, uint32_t crc);

}  // namespace conclave::log_testing

#endif  // CONCLAVE_BROKER_LOG_TESTING_LOG_TESTING_H_
