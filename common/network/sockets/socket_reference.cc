#include "common/network/sockets/socket_reference.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <cerrno>

#include "common/base/process/file_descriptor.h"

namespace conclave {
namespace {

// The C library declares only the first part of the kernel's structure, and <linux/tcp.h> cannot be
// included beside its header. The kernel only ever appends fields.
struct LongerTcpInfo {
  uint8_t before_bytes_received[128];
  uint64_t bytes_received;
};

}  // namespace

SocketReference::SocketReference(int socket) : socket_(socket) {
  struct stat status = {};
  if (fstat(socket, &status) != 0) return;
  device_ = status.st_dev;
  inode_ = status.st_ino;
}

bool SocketReference::Is(int descriptor) const {
  struct stat status = {};
  return fstat(descriptor, &status) == 0 && status.st_dev == device_ && status.st_ino == inode_;
}

void SocketReference::Shutdown() const {
  if (!IsOpen()) return;
  // The owner cannot close the duplicate descriptor, so the duplicate still refers to the same
  // socket after the check.
  const FileDescriptor copy(fcntl(socket_, F_DUPFD_CLOEXEC, 0));
  const int descriptor = copy.get() < 0 && errno == EMFILE ? socket_ : copy.get();
  if (Is(descriptor)) shutdown(descriptor, SHUT_RDWR);
}

uint64_t SocketReference::ReceivedBytes() const {
  LongerTcpInfo info = {};
  socklen_t size = sizeof info;
  return getsockopt(socket_, IPPROTO_TCP, TCP_INFO, &info, &size) == 0 && IsOpen()
             ? info.bytes_received
             : 0;
}

}  // namespace conclave
