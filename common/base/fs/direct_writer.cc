#include "common/base/fs/direct_writer.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "common/base/fs/posix_error.h"

namespace conclave {
namespace {

// The kernel needs aligned memory for a direct write.
struct alignas(DirectWriter::kBlockBytes) Block {
  char bytes[DirectWriter::kBlockBytes];
};

}  // namespace

absl::StatusOr<bool> DirectWriter::Write(int fd, uint64_t offset, std::string_view bytes,
                                         const std::string& path) {
  if (is_refused_ || bytes.empty() || offset % kBlockBytes != 0 || bytes.size() % kBlockBytes != 0)
    return false;
  const std::unique_ptr<Block[]> blocks(new Block[bytes.size() / kBlockBytes]);
  std::memcpy(blocks.get(), bytes.data(), bytes.size());
  const int flags = fcntl(fd, F_GETFL);
  is_refused_ = flags < 0 || fcntl(fd, F_SETFL, flags | O_DIRECT) != 0;
  if (is_refused_) return false;
  const ssize_t written = pwrite(fd, blocks.get(), bytes.size(), static_cast<off_t>(offset));
  const int error = written < 0 ? errno : 0;
  if (fcntl(fd, F_SETFL, flags) != 0) return IoError("change the flags of", path, errno);
  is_refused_ = error == EINVAL;
  if (error != 0 && error != EINVAL && error != EINTR) return IoError("overwrite", path, error);
  return written == static_cast<ssize_t>(bytes.size());
}

}  // namespace conclave
