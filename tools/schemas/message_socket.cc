#include "tools/schemas/message_socket.h"

#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools::schemas {

namespace {

absl::Status CheckMessageSize(size_t size) {
  if (size <= MessageSocket::kMaxMessageBytes) return absl::OkStatus();
  return MakeError(v1::INVALID_RECORD, "it is larger than ", MessageSocket::kMaxMessageBytes >> 20,
                   " MiB");
}

// Checks the result of a system call. It is no error if the call must be repeated.
absl::Status CheckSocketCall(ssize_t result) {
  if (result >= 0 || errno == EAGAIN || errno == EINTR) return absl::OkStatus();
  return MakeError(v1::NETWORK_EXCEPTION, std::strerror(errno));
}

}  // namespace

absl::Status MessageSocket::Send(const std::string& message, MonotonicTime deadline) {
  RETURN_IF_ERROR(CheckMessageSize(message.size()));
  const auto size = static_cast<uint32_t>(message.size());
  const std::string bytes =
      std::string(reinterpret_cast<const char*>(&size), sizeof size) + message;
  for (size_t sent = 0;;) {
    const ssize_t count =
        send(socket_.get(), bytes.data() + sent, bytes.size() - sent, MSG_DONTWAIT | MSG_NOSIGNAL);
    RETURN_IF_ERROR(CheckSocketCall(count));
    if (count > 0) sent += static_cast<size_t>(count);
    if (sent == bytes.size()) return absl::OkStatus();
    RETURN_IF_ERROR(WaitFor(POLLOUT, deadline));
  }
}

absl::StatusOr<std::string> MessageSocket::Receive(std::optional<MonotonicTime> deadline) {
  uint32_t size = 0;
  RETURN_IF_ERROR(ReceiveAtLeast(sizeof size, deadline));
  std::memcpy(&size, received_.data(), sizeof size);
  RETURN_IF_ERROR(CheckMessageSize(size));
  RETURN_IF_ERROR(ReceiveAtLeast(sizeof size + size, deadline));
  std::string message = received_.substr(sizeof size, size);
  received_.erase(0, sizeof size + size);
  // One large message must not keep its memory for ever.
  received_.shrink_to_fit();
  return message;
}

absl::Status MessageSocket::ReceiveAtLeast(size_t size, std::optional<MonotonicTime> deadline) {
  while (received_.size() < size) {
    RETURN_IF_ERROR(WaitFor(POLLIN, deadline));
    char bytes[1 << 16];
    const ssize_t count = recv(socket_.get(), bytes, sizeof bytes, MSG_DONTWAIT);
    RETURN_IF_ERROR(CheckSocketCall(count));
    if (count == 0) return MakeError(v1::NETWORK_EXCEPTION, "the other process has ended");
    if (count > 0) received_.append(bytes, static_cast<size_t>(count));
  }
  return absl::OkStatus();
}

absl::Status MessageSocket::WaitFor(short event, std::optional<MonotonicTime> deadline) {
  const int64_t left_ms = deadline ? (*deadline - SystemClock().Now()).milliseconds() : -1;
  if (deadline && left_ms <= 0)
    return MakeError(v1::REQUEST_TIMED_OUT, "the other process did not answer in time");
  pollfd entry = {socket_.get(), event, 0};
  return CheckSocketCall(poll(&entry, 1, static_cast<int>(left_ms)));
}

}  // namespace conclave::tools::schemas
