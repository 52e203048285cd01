#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_CONFIG_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_CONFIG_H_

#include <cstdint>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::log {

// The topic settings that a log needs: when to start a new segment, and how long to keep records.
// See common/data/config/topic_config.h.
struct LogConfig {
  int64_t segment_bytes = int64_t{1} << 30;
  Duration segment_age = Duration::Seconds(7 * 24 * 3600);
  int64_t index_interval_bytes = 4096;
  // The limits for the age and the size of the log. Absent: no limit.
  std::optional<Duration> retention_age;
  std::optional<int64_t> retention_bytes;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_CONFIG_H_
