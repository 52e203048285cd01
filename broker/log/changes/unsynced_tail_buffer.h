#ifndef CONCLAVE_BROKER_LOG_CHANGES_UNSYNCED_TAIL_BUFFER_H_
#define CONCLAVE_BROKER_LOG_CHANGES_UNSYNCED_TAIL_BUFFER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// Keeps the last bytes of a log's newest segment in memory, so that the journal need not read them
// from the file. It is only a cache: it may lack any bytes, but it never has wrong ones.
// Thread-safe.
class UnsyncedTailBuffer {
 public:
  explicit UnsyncedTailBuffer(uint64_t max_bytes) : max_bytes_(max_bytes) {}

  // Reports that `bytes` were appended at `position` of the segment with the base offset `segment`.
  // If the buffer would exceed `max_bytes`, it is cleared, and the result is false.
  bool Add(Offset segment, uint64_t position, const Buffer& bytes);
  // Returns the bytes [from, to) of the segment, and forgets all bytes before `to`. Returns nullopt
  // if some of them are missing.
  std::optional<std::string> Take(Offset segment, uint64_t from, uint64_t to);
  // Drops all bytes. Call this before the segment is truncated or replaced.
  void Clear();

 private:
  const uint64_t max_bytes_;
  Mutex mutex_;
  // `bytes_` begins at this position of this segment.
  Offset segment_ ABSL_GUARDED_BY(mutex_);
  uint64_t position_ ABSL_GUARDED_BY(mutex_) = 0;
  std::string bytes_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_UNSYNCED_TAIL_BUFFER_H_
