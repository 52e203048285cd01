#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_INTERRUPTED_WRITE_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_INTERRUPTED_WRITE_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"

namespace conclave::log {

// Decides whether the write of the last batch of a file was interrupted. The header of the batch at
// `from` says that the batch is longer than the rest of the file. Returns true if the rest can be
// the beginning of that batch. Returns false if the batch is complete or if other batches follow
// it, because then the length in its header is damaged. An error means that the disk has failed.
absl::StatusOr<bool> IsInterruptedWrite(const File& file, uint64_t from);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_INTERRUPTED_WRITE_H_
