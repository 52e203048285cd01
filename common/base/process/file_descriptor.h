#ifndef CONCLAVE_COMMON_BASE_PROCESS_FILE_DESCRIPTOR_H_
#define CONCLAVE_COMMON_BASE_PROCESS_FILE_DESCRIPTOR_H_

#include <unistd.h>

#include <utility>

namespace conclave {

// Owns a file descriptor and closes it. -1 means that there is none.
class FileDescriptor {
 public:
  explicit FileDescriptor(int fd) : fd_(fd) {}
  ~FileDescriptor() {
    if (fd_ >= 0) close(fd_);
  }
  FileDescriptor(FileDescriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;
  // `other` gets the previous descriptor and closes it later.
  FileDescriptor& operator=(FileDescriptor&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  int get() const { return fd_; }
  // Returns the descriptor and gives up its ownership. The caller must close it.
  int Release() { return std::exchange(fd_, -1); }

 private:
  int fd_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_FILE_DESCRIPTOR_H_
