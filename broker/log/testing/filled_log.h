#ifndef CONCLAVE_BROKER_LOG_TESTING_FILLED_LOG_H_
#define CONCLAVE_BROKER_LOG_TESTING_FILLED_LOG_H_

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/log/derived/epoch_cache.h"
#include "broker/log/partition_log.h"
#include "broker/log/testing/fault_file_system.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log_testing {

// A log with many batches, and the list of its batches. The log may be closed or still open.
struct Filled {
  explicit Filled(uint64_t seed, const log::LogConfig& config = SmallSegments(), int batches = 100)
      : fs(seed), config(config) {
    Random random(seed);
    auto log = Open(fs, config);
    for (int i = 0; i < batches; ++i) {
      BatchSpec spec;
      spec.records = 1 + static_cast<int>(random.Below(4));
      spec.value_bytes = random.Below(100);
      spec.timestamp_ms += random.Between(-50, 50) + i * 10;
      spec.salt = static_cast<uint64_t>(i);
      Append(*log, spec, LeaderEpoch(1 + i / 25));
    }
    EXPECT_TRUE(log->Close().ok());
    contents = AllBatches(*log);
    epochs = log->epochs().starts();
    end = log->log_end();
    for (const std::string& batch : contents) {
      starts.push_back(ParseBatchHeader(batch).base_offset);
    }
  }

  std::string NewestLog() const {
    std::string newest;
    for (const std::string& path : fs.Paths()) {
      if (path.ends_with(".log")) newest = path;
    }
    return newest;
  }

  log::FaultFileSystem fs;
  log::LogConfig config;
  std::vector<std::string> contents;
  std::vector<Offset> starts;
  std::vector<log::EpochStart> epochs;
  Offset end;
};

}  // namespace conclave::log_testing

#endif  // CONCLAVE_BROKER_LOG_TESTING_FILLED_LOG_H_
