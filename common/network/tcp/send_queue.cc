#include "common/network/tcp/send_queue.h"

#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string>

#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

constexpr size_t kMaxSlicesPerWrite = 256;
// The largest payload of a TLS record.
constexpr size_t kRecordBytes = 16 << 10;
// Encrypted bytes up to this amount are still in the processor's cache when the kernel copies them.
constexpr size_t kEncryptedBytesPerWrite = 256 << 10;

}  // namespace

void SendQueue::Add(const Buffer& frame) {
  std::string length;
  for (const int shift : {24, 16, 8, 0}) length.push_back(static_cast<char>(frame.size() >> shift));
  bytes_ += length.size() + frame.size();
  slices_.push_back(Slice::FromString(std::move(length)));
  slices_.insert(slices_.end(), frame.slices().begin(), frame.slices().end());
}

absl::Status SendQueue::WriteTo(int socket) {
  while (bytes_ > 0) {
    iovec parts[kMaxSlicesPerWrite];
    msghdr message = {};
    message.msg_iov = parts;
    message.msg_iovlen = std::min(slices_.size(), kMaxSlicesPerWrite);
    for (size_t i = 0; i < message.msg_iovlen; ++i) {
      parts[i] = {slices_[i].mutable_data(), slices_[i].size()};
    }
    const ssize_t sent = sendmsg(socket, &message, MSG_NOSIGNAL);
    if (sent >= 0) {
      RemoveFront(static_cast<size_t>(sent));
    } else if (errno == EAGAIN) {
      break;
    } else if (errno != EINTR) {
      return absl::UnavailableError(std::strerror(errno));
    }
  }
  return absl::OkStatus();
}

absl::Status SendQueue::WriteTo(TlsSession& session) {
  for (;;) {
    RETURN_IF_ERROR(session.Flush());
    if (bytes_ == 0 || session.unsent_bytes() > 0) return absl::OkStatus();
    session.Reserve(std::min(bytes_, kEncryptedBytesPerWrite + kRecordBytes));
    while (bytes_ > 0 && session.unsent_bytes() < kEncryptedBytesPerWrite)
      RETURN_IF_ERROR(Encrypt(session));
  }
}

absl::Status SendQueue::Encrypt(TlsSession& session) {
  if (slices_.front().size() >= kRecordBytes) {
    const absl::Status written = session.Write({slices_.front().data(), kRecordBytes});
    RemoveFront(kRecordBytes);
    return written;
  }
  // Small slices share a record, because each record costs time and bytes.
  char record[kRecordBytes];
  size_t size = 0;
  while (bytes_ > 0 && size < kRecordBytes) {
    const size_t taken = std::min(slices_.front().size(), kRecordBytes - size);
    std::copy_n(slices_.front().data(), taken, record + size);
    size += taken;
    RemoveFront(taken);
  }
  return session.Write({record, size});
}

void SendQueue::RemoveFront(size_t bytes) {
  bytes_ -= bytes;
  while (!slices_.empty() && slices_.front().size() <= bytes) {
    bytes -= slices_.front().size();
    slices_.pop_front();
  }
  if (bytes > 0) slices_.front() = slices_.front().Sub(bytes, slices_.front().size() - bytes);
}

}  // namespace conclave
