#include "common/network/http/http_socket.h"

#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "common/base/error/status_macros.h"
#include "common/network/sockets/foreign_bytes.h"

namespace conclave {

absl::StatusOr<size_t> HttpSocket::Read(std::span<char> into) {
  if (awaits_first_byte_) {
    const FirstByte first = PeekFirstByte(socket_);
    if (first == FirstByte::kNotYet) return 0;
    awaits_first_byte_ = false;
    if (first == FirstByte::kTls) tls_.emplace(socket_, options_.tls);
  }
  if (tls_) return tls_->Read(into);
  const ssize_t size = recv(socket_, into.data(), into.size(), 0);
  if (size > 0) return static_cast<size_t>(size);
  if (size < 0 && errno == EAGAIN) return 0;
  return absl::UnavailableError(size == 0 ? "the client has closed the connection"
                                          : std::strerror(errno));
}

absl::Status HttpSocket::Write(std::string bytes, bool is_last) {
  if (!tls_) {
    unsent_ = std::move(bytes.insert(0, unsent_, std::exchange(sent_, 0)));
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(tls_->Write(bytes));
  if (is_last) tls_->WriteEnd();
  return absl::OkStatus();
}

absl::Status HttpSocket::Flush() {
  if (tls_) return tls_->Flush();
  while (has_unsent_bytes()) {
    const ssize_t size =
        send(socket_, unsent_.data() + sent_, unsent_.size() - sent_, MSG_NOSIGNAL);
    if (size < 0)
      return errno == EAGAIN ? absl::OkStatus() : absl::UnavailableError(std::strerror(errno));
    sent_ += static_cast<size_t>(size);
  }
  return absl::OkStatus();
}

}  // namespace conclave
