#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_TIMESTAMP_SEARCH_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_TIMESTAMP_SEARCH_H_

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"

namespace conclave::log {

struct TimestampedOffset {
  Offset offset;
  int64_t timestamp_ms = 0;
  LeaderEpoch leader_epoch;
};

// Returns the first record of `batch` in [from, limit) whose timestamp is at least `timestamp_ms`.
// The batch must have passed CheckBatch(). If its records cannot be decoded, this returns the first
// undecoded offset, and logs a warning that begins with `place`.
std::optional<TimestampedOffset> FindTimestampInBatch(const Buffer& batch, int64_t timestamp_ms,
                                                      Offset from, Offset limit,
                                                      const std::string& place);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_TIMESTAMP_SEARCH_H_
