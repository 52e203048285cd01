#include "tools/cli/bundle/tar_archive.h"

#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

#include <cerrno>
#include <cstring>

#include "absl/strings/str_format.h"
#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

constexpr size_t kBlockBytes = 512;
constexpr size_t kMaxNameBytes = 100;
constexpr size_t kMaxPrefixBytes = 155;
// The size of a file has eleven octal digits.
constexpr uint64_t kMaxEntryBytes = 077777777777;

// See "ustar Interchange Format" in POSIX's description of pax.
std::string EntryHeader(const std::string& prefix, const std::string& name, size_t size,
                        int64_t time) {
  std::string header(kBlockBytes, '\0');
  const auto put = [&header](size_t offset, const std::string& text) {
    header.replace(offset, text.size(), text);
  };
  put(0, name);
  put(100, "0000600");  // The mode.
  put(108, "0000000");  // The owner.
  put(116, "0000000");  // The group.
  put(124, absl::StrFormat("%011o", size));
  put(136, absl::StrFormat("%011o", time));
  put(148, "        ");  // The checksum counts its own field as spaces.
  put(156, "0");         // A regular file.
  put(257, "ustar");
  put(263, "00");
  put(345, prefix);
  unsigned checksum = 0;
  for (const char byte : header) checksum += static_cast<unsigned char>(byte);
  put(148, absl::StrFormat("%06o", checksum) + '\0');
  return header;
}

// Compresses the bytes into the file, and closes it. Returns 0 or an error number.
int CompressAndClose(int fd, const std::string& bytes) {
  const gzFile file = gzdopen(fd, "wb");
  if (file == nullptr) {
    close(fd);
    return ENOMEM;
  }
  errno = 0;
  const bool is_written = gzfwrite(bytes.data(), 1, bytes.size(), file) == bytes.size();
  if (gzclose(file) == Z_OK && is_written) return 0;
  return errno != 0 ? errno : EIO;
}

}  // namespace

absl::Status TarArchive::Add(const std::string& path, std::string_view contents) {
  if (path.size() > kMaxNameBytes || directory_.size() > kMaxPrefixBytes ||
      contents.size() > kMaxEntryBytes) {
    return MakeError(v1::INVALID_REQUEST, "the name or the size of ", path,
                     " is too large for tar");
  }
  entries_ += EntryHeader(directory_, path, contents.size(), time_);
  entries_ += contents;
  entries_.append((kBlockBytes - contents.size() % kBlockBytes) % kBlockBytes, '\0');
  return absl::OkStatus();
}

std::string TarArchive::Bytes() const { return entries_ + std::string(2 * kBlockBytes, '\0'); }

absl::Status TarArchive::WriteCompressed(const std::string& path) const {
  const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  const int error = fd < 0 ? errno : CompressAndClose(fd, Bytes());
  if (error == 0) return absl::OkStatus();
  const bool remains = fd >= 0 && unlink(path.c_str()) != 0;
  return MakeError(v1::STORAGE_ERROR, "cannot write ", path, ": ", std::strerror(error),
                   remains ? "; delete the incomplete file, and" : ";",
                   " choose another path with --file");
}

}  // namespace conclave::tools
