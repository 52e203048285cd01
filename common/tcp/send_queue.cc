#include "common/tcp/send_queue.h"

#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string>

namespace conclave {
namespace {

constexpr size_t kMaxSlicesPerWrite = 256;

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

void SendQueue::RemoveFront(size_t bytes) {
  bytes_ -= bytes;
  while (!slices_.empty() && slices_.front().size() <= bytes) {
    bytes -= slices_.front().size();
    slices_.pop_front();
  }
  if (bytes > 0) slices_.front() = slices_.front().Sub(bytes, slices_.front().size() - bytes);
}

}  // namespace conclave
