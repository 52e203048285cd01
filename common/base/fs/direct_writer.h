#ifndef CONCLAVE_COMMON_BASE_FS_DIRECT_WRITER_H_
#define CONCLAVE_COMMON_BASE_FS_DIRECT_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace conclave {

// Writes whole blocks of one file with O_DIRECT, so that they bypass the page cache. That saves a
// quarter of the processor time of a small write and its sync. Not thread-safe.
class DirectWriter {
 public:
  static constexpr size_t kBlockBytes = 4096;

  // Writes `bytes` at `offset`. They are durable only after a sync. Returns false if the caller
  // must write them in the usual way: the range does not consist of whole blocks, or the file
  // system refuses direct writes. Nobody else may use `fd` meanwhile, because this changes its
  // flags for a moment. `path` is only used in errors.
  absl::StatusOr<bool> Write(int fd, uint64_t offset, std::string_view bytes,
                             const std::string& path);

 private:
  bool is_refused_ = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_DIRECT_WRITER_H_
