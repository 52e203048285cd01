#ifndef CONCLAVE_BROKER_PARTITION_READS_ASYNC_BATCH_READER_H_
#define CONCLAVE_BROKER_PARTITION_READS_ASYNC_BATCH_READER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "absl/status/statusor.h"
#include "broker/log/log_reader.h"
#include "broker/partition/reads/file_read.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/replica.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// Reads the batches of one partition without waiting for the disk. If the batches are not in
// memory, it starts a read from the files, and the caller asks again when that has finished.
//
// Not thread-safe; use it on the shard's executor. Destroying it cancels the read.
class AsyncBatchReader {
 public:
  // `on_ready` is called when a read from the files has finished. It may destroy this object.
  // `scheduler` must outlive this object.
  AsyncBatchReader(ReadScheduler& scheduler, std::function<void()> on_ready)
      : scheduler_(scheduler), on_ready_(std::move(on_ready)) {}

  // Returns whole batches from offset `from` up to `limit`. Returns nullopt if they must first be
  // read from disk; call it again after `on_ready`. A result from the files obeys the `max_bytes`
  // of the call that has started the read.
  absl::StatusOr<std::optional<log::LogRead>> Read(const Replica& replica, const ReadClient& client,
                                                   Offset from, size_t max_bytes, Offset limit);

 private:
  ReadScheduler& scheduler_;
  const std::function<void()> on_ready_;
  std::unique_ptr<FileRead<log::LogRead>> read_;
  // The range of offsets for which `read_` was started.
  Offset from_;
  Offset limit_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_READS_ASYNC_BATCH_READER_H_
