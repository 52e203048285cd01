#include "broker/link/tcp/source_stream.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"

namespace conclave::link {
namespace {

constexpr Duration kAttemptTimeout = Duration::Seconds(2);
// Other tasks of the executor run after a stream has read this much.
constexpr uint64_t kBytesPerTurn = 1 << 20;
// A source can make TLS queue answers without reading them. SendQueue leaves much less than this.
constexpr size_t kMaxUnsentTlsBytes = 4 << 20;

// Limits the incomplete frames of all streams, because a source decides how many brokers it has.
constexpr uint64_t kMaxIncompleteBytes = uint64_t{2} << 30;
std::atomic<uint64_t> incomplete_bytes = 0;

// Recognizes other protocols by their first four bytes. Returns nullptr if it may be Kafka's.
const char* ExplainFirstLength(uint32_t length) {
  // TLS begins with an alert (21) or a handshake record (22), and the major version 3.
  if (length >> 16 == 0x1503 || length >> 16 == 0x1603) {
    return "it uses TLS; set security.protocol to SSL or SASL_SSL";
  }
  // HTTP/2 begins with a length of three bytes and the type SETTINGS (4). A setting has six bytes,
  // as has an entry of ApiVersions, but no broker has so many entries.
  if ((length & 0xff) == 4 && length >> 8 > 0 && (length >> 8) % 6 == 0) {
    return "the port serves gRPC or HTTP/2; use the address of a Kafka listener";
  }
  if (length <= SourceStream::kMaxFrameBytes) return nullptr;
  return "it does not use Kafka's protocol; use the address of a Kafka listener";
}

}  // namespace

void SourceStream::Open(const std::string& endpoint, const v1::LinkLogin& login,
                        Executor& blocking) {
  auto connect = lifetime_.Guard([this](absl::StatusOr<SourceRoute> route) {
    if (!route.ok()) return Close(std::string(route.status().message()));
    route_ = *std::move(route);
    ConnectToNext(EHOSTUNREACH);
  });
  blocking.Post([&executor = executor_, alive = lifetime_.Watch(), endpoint, login, connect] {
    if (alive.expired()) return;
    executor.Post([connect = connect, route = FindRoute(endpoint, login)]() mutable {
      connect(std::move(route));
    });
  });
}

void SourceStream::ConnectToNext(int last_error) {
  CloseSocket();
  if (next_address_ == route_.addresses.size()) {
    return Close(absl::StrCat(std::strerror(last_error),
                              "; check that it runs, and that the brokers here can reach it"));
  }
  const SourceRoute::Address& address = route_.addresses[next_address_++];
  socket_ = FileDescriptor(
      socket(address.bytes.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket_.get() < 0) return ConnectToNext(errno);
  const int on = 1;
  setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const auto* const target = reinterpret_cast<const sockaddr*>(&address.bytes);
  if (connect(socket_.get(), target, address.size) != 0 && errno != EINPROGRESS) {
    return ConnectToNext(errno);
  }
  const absl::StatusOr<uint64_t> id = poller_.Add(socket_.get(), *this);
  if (!id.ok()) return Close(std::string(id.status().message()));
  poller_id_ = *id;
  if (next_address_ == route_.addresses.size()) return;
  attempt_timer_ = executor_.PostAfter(kAttemptTimeout, [this] {
    if (!is_connected_) ConnectToNext(ETIMEDOUT);
  });
}

void SourceStream::FinishConnecting() {
  int error = 0;
  socklen_t size = sizeof error;
  getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0) return ConnectToNext(error);
  is_connected_ = true;
  if (route_.tls == nullptr) return;
  tls_.emplace(socket_.get(), route_.tls.get(), route_.server_name);
  tls_->UseLargeReads();
}

void SourceStream::OnReady(SocketPoller::Events events) {
  if (!is_connected_ && events.writable) FinishConnecting();
  Write();
  Read();
}

void SourceStream::Send(Buffer message) {
  executor_.CheckCurrent();
  unsent_.Add(message);
  Write();
}

size_t SourceStream::pending_bytes() const {
  owes_drained_ |= unsent_.bytes() > 0;
  return unsent_.bytes();
}

void SourceStream::Write() {
  if (!is_connected_) return;
  const absl::Status written = !tls_                    ? unsent_.WriteTo(socket_.get())
                               : tls_->is_established() ? unsent_.WriteTo(*tls_)
                                                        : tls_->Flush();
  if (!written.ok()) return Break(written);
  if (tls_ && tls_->unsent_bytes() > kMaxUnsentTlsBytes) return Close("it has stopped reading");
  if (unsent_.bytes() == 0 && std::exchange(owes_drained_, false)) {
    executor_.Post(lifetime_.Guard([this] { handler_.OnDrained(); }));
  }
}

void SourceStream::SetReading(bool reading) {
  wants_frames_ = reading;
  if (reading) ScheduleRead();
}

void SourceStream::ScheduleRead() {
  if (std::exchange(is_read_scheduled_, true)) return;
  executor_.Post(lifetime_.Guard([this] {
    is_read_scheduled_ = false;
    Read();
  }));
}

void SourceStream::Read() {
  const auto alive = lifetime_.Watch();
  const uint64_t end_of_turn = received_bytes_ + kBytesPerTurn;
  while (is_connected_ && wants_frames_ && Receive()) {
    if (const std::optional<uint32_t> length = received_.NextLength()) {
      const char* const problem = has_received_frame_ ? nullptr : ExplainFirstLength(*length);
      if (problem != nullptr) return Close(problem);
      if (*length > kMaxFrameBytes) return Close("its response is larger than 64 MiB");
      frame_bytes_ = *length;
      if ((incomplete_bytes += frame_bytes_) > kMaxIncompleteBytes)
        return Close("the incomplete responses of all sources have more than 2 GiB");
      received_.Begin();
    }
    if (std::optional<Buffer> frame = received_.Take()) {
      incomplete_bytes -= std::exchange(frame_bytes_, 0);
      has_received_frame_ = true;
      handler_.OnMessage(*std::move(frame));
      if (alive.expired()) return;
    }
    if (received_bytes_ >= end_of_turn) return ScheduleRead();
  }
  // Reading may have completed the handshake of TLS.
  Write();
}

bool SourceStream::Receive() {
  char length[sizeof(uint32_t)];
  const bool is_in_frame = !received_.Missing().empty();
  const std::span<char> into =
      is_in_frame ? received_.Missing()
                  : std::span<char>(length, sizeof length - received_.unassigned().size());
  const absl::StatusOr<size_t> size = tls_ ? tls_->Read(into) : ReadPlain(into);
  if (!size.ok()) Break(size.status());
  if (size.value_or(0) == 0) return false;
  received_bytes_ += *size;
  if (is_in_frame) {
    received_.Filled(*size);
  } else {
    received_.Add({length, *size});
  }
  return true;
}

absl::StatusOr<size_t> SourceStream::ReadPlain(std::span<char> into) {
  const ssize_t size = recv(socket_.get(), into.data(), into.size(), 0);
  if (size > 0) return static_cast<size_t>(size);
  if (size == 0) return absl::CancelledError();
  if (errno == EAGAIN) return 0;
  return absl::UnavailableError(std::strerror(errno));
}

void SourceStream::Break(const absl::Status& error) {
  const std::string reason(absl::IsCancelled(error) ? "it has closed the connection"
                                                    : error.message());
  if (has_received_frame_) return Close(reason);
  if (!tls_) return Close(reason + "; if it uses TLS, set security.protocol to SSL or SASL_SSL");
  if (tls_->has_refused_certificate()) {
    return Close(reason +
                 "; its certificate must name its host, and be signed by an authority in "
                 "ssl.truststore.location or ssl.ca.location");
  }
  if (tls_->has_peer_certificate()) {
    return Close(reason + "; if it needs a client certificate, check ssl.keystore.location");
  }
  Close(reason + "; if it does not use TLS, set security.protocol to PLAINTEXT or SASL_PLAINTEXT");
}

void SourceStream::Close(const std::string& reason) {
  CloseSocket();
  executor_.Post(
      lifetime_.Guard([this, reason] { handler_.OnClosed(absl::UnavailableError(reason)); }));
}

void SourceStream::CloseSocket() {
  incomplete_bytes -= std::exchange(frame_bytes_, 0);
  if (const auto timer = std::exchange(attempt_timer_, std::nullopt)) executor_.Cancel(*timer);
  poller_.Remove(poller_id_);
  is_connected_ = false;
  tls_.reset();
  socket_ = FileDescriptor(-1);
}

}  // namespace conclave::link
