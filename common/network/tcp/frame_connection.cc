#include "common/network/tcp/frame_connection.h"

#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/sockets/connection_counters.h"
#include "common/network/sockets/foreign_bytes.h"
#include "common/network/sockets/listening_sockets.h"

namespace conclave {
namespace {

// One read takes up to this many bytes beyond the current frame. Frames up to this size need no
// admission, so that heartbeats never wait for large requests of other clients.
constexpr size_t kReadAheadBytes = 16 << 10;
// After this many bytes or frames, other connections get their turn.
constexpr size_t kBytesPerTurn = 1 << 20;
constexpr int kFramesPerTurn = 32;

}  // namespace

FrameConnection::FrameConnection(FileDescriptor socket, const Shared& shared,
                                 const Listener& listener)
    : socket_(std::move(socket)),
      shared_(shared),
      listener_(listener),
      peer_(PeerOf(socket_.get())) {}

FrameConnection::~FrameConnection() { ReleaseShared(); }

void FrameConnection::ReleaseShared() {
  shared_.poller.Remove(id_);
  shared_.receiving.Release(id_);
  shared_.sending.Remove(id_);
}

void FrameConnection::Start(StreamHandler* handler) {
  handler_ = handler;
  const auto id = shared_.poller.Add(socket_.get(), *this);
  if (!id.ok()) return Close(id.status());
  id_ = *id;
}

void FrameConnection::MarkLoggedIn() {
  if (!std::exchange(awaits_login_, false)) return;
  listener_.pending->MarkLoggedIn(peer_);
  if (tls_) tls_->UseLargeReads();
}

size_t FrameConnection::pending_bytes() const {
  return unsent_.bytes() + (tls_ && !is_closed_ ? tls_->unsent_bytes() : 0);
}

void FrameConnection::Later(Executor::Task task) {
  shared_.executor.Post(lifetime_.Guard(std::move(task)));
}

void FrameConnection::Close(absl::Status why) {
  if (std::exchange(is_closed_, true)) return;
  unsent_ = SendQueue();
  Later([this, why = std::move(why)] {
    ReleaseShared();
    received_ = FrameAssembler();
    handler_->OnClosed(why);
  });
}

void FrameConnection::OnReady(SocketPoller::Events events) {
  const auto alive = lifetime_.Watch();
  is_readable_ = is_readable_ || events.readable;
  if (events.writable && !std::exchange(is_writable_, true)) {
    Write();
    if (!is_closed_ && pending_bytes() == 0) handler_->OnDrained();
    if (alive.expired()) return;
  }
  if (events.peer_closed && !std::exchange(has_peer_closed_, true) && !is_closed_) {
    handler_->OnHalfClose();
    if (alive.expired()) return;
  }
  Read();
}

void FrameConnection::SetReading(bool reading) {
  if (!std::exchange(wants_frames_, reading) && reading) ScheduleRead();
}

void FrameConnection::ScheduleRead() {
  if (std::exchange(is_read_scheduled_, true)) return;
  Later([this] {
    is_read_scheduled_ = false;
    Read();
  });
}

void FrameConnection::Read() {
  const auto alive = lifetime_.Watch();
  size_t bytes = 0;
  for (int frames = 0; frames < kFramesPerTurn && bytes < kBytesPerTurn;) {
    if (is_closed_ || is_finishing_) return;
    // A frame that has begun is received in any case, so that only the client can be too slow.
    if (!wants_frames_ && received_.Missing().empty()) return;
    if (!BeginFrame()) return;
    if (std::optional<Buffer> frame = received_.Take()) {
      if (std::exchange(memory_, Memory::kNone) != Memory::kNone) shared_.receiving.Release(id_);
      ++frames;
      handler_->OnMessage(*std::move(frame));
      if (alive.expired()) return;
    } else if (is_readable_) {
      bytes += Receive();
    } else {
      return;
    }
  }
  ScheduleRead();
}

bool FrameConnection::BeginFrame() {
  const std::optional<uint32_t> length = received_.NextLength();
  if (!length) return true;
  if (absl::Status fits = CheckLength(*length); !fits.ok()) {
    Close(std::move(fits));
    return false;
  }
  if (*length > kReadAheadBytes && memory_ == Memory::kNone) {
    const auto on_admitted = [this] {
      memory_ = Memory::kAdmitted;
      ScheduleRead();
    };
    const auto give_up = [this] {
      Close(MakeError(v1::OVERLOADED,
                      "the memory for arriving requests is used up, and the request of this client "
                      "was the largest or too slow"));
    };
    const bool is_admitted = shared_.receiving.Admit(id_, {on_admitted, give_up});
    memory_ = is_admitted ? Memory::kAdmitted : Memory::kAwaited;
  }
  if (memory_ == Memory::kAwaited) return false;
  received_.Begin();
  return true;
}

absl::Status FrameConnection::CheckLength(uint32_t length) const {
  if (length > shared_.max_frame_bytes)
    return shared_.explain_length(length, received_.unassigned());
  if (!awaits_login_ || length <= kMaxFrameBytesBeforeLogin) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "the client has announced a request of ", length,
                   " bytes before its login; the limit is 64 KiB until then");
}

size_t FrameConnection::Receive() {
  if (awaits_first_byte_ && !ChooseProtocol()) return 0;
  char ahead[kReadAheadBytes];
  const std::span<char> missing = received_.Missing();
  const size_t bytes = tls_ ? ReadTls(missing, ahead) : ReadPlain(missing, ahead);
  if (bytes == 0) return 0;
  const size_t into_frame = std::min(bytes, missing.size());
  received_.Filled(into_frame);
  if (into_frame > 0) shared_.receiving.Add(id_, into_frame);
  received_.Add({ahead, bytes - into_frame});
  return bytes;
}

bool FrameConnection::ChooseProtocol() {
  const FirstByte first = PeekFirstByte(socket_.get());
  if (first == FirstByte::kNotYet) return is_readable_ = false;
  awaits_first_byte_ = false;
  if (first == FirstByte::kTls) {
    tls_.emplace(socket_.get(), listener_.options.tls);
    if (!awaits_login_) tls_->UseLargeReads();
  }
  if (first == FirstByte::kClosed)
    Close(absl::CancelledError("the client has closed the connection"));
  if (first != FirstByte::kOther || listener_.options.accepts_plain_text) return !is_closed_;
  ++ProcessConnectionCounters().plain_text;
  Close(MakeError(v1::INVALID_REQUEST,
                  "this listener needs TLS, but the client has connected without it. Set "
                  "security.protocol to SASL_SSL or SSL at the client"));
  return false;
}

size_t FrameConnection::ReadPlain(std::span<char> missing, std::span<char> ahead) {
  const iovec parts[] = {{missing.data(), missing.size()}, {ahead.data(), ahead.size()}};
  const ssize_t result = readv(socket_.get(), parts, 2);
  if (result == 0) Close(absl::CancelledError("the client has closed the connection"));
  if (result < 0 && errno == EAGAIN) is_readable_ = false;
  if (result < 0 && errno != EAGAIN && errno != EINTR) {
    Close(absl::UnavailableError(std::strerror(errno)));
  }
  if (result <= 0) return 0;
  const auto bytes = static_cast<size_t>(result);
  // After a short read the socket is empty, and the poller reports the next bytes.
  if (bytes < missing.size() + ahead.size() && !has_peer_closed_) is_readable_ = false;
  return bytes;
}

size_t FrameConnection::ReadTls(std::span<char> missing, std::span<char> ahead) {
  const absl::StatusOr<size_t> bytes = tls_->Read(missing.empty() ? ahead : missing);
  if (!bytes.ok()) Close(bytes.status());
  // The session may have further records, so only an empty read shows that nothing is left.
  if (bytes.value_or(0) > 0) return *bytes;
  is_readable_ = false;
  // The socket has not taken the whole answer of the handshake.
  if (tls_->unsent_bytes() > 0) is_writable_ = false;
  return 0;
}

void FrameConnection::Send(Buffer message) {
  if (is_closed_ || is_finishing_) return;
  unsent_.Add(message);
  Write();
}

void FrameConnection::Write() {
  if (is_closed_) return;
  if (is_writable_) {
    const absl::Status sent = tls_ ? unsent_.WriteTo(*tls_) : unsent_.WriteTo(socket_.get());
    if (!sent.ok()) return Close(sent);
    is_writable_ = pending_bytes() == 0;
  }
  shared_.sending.Report(id_, pending_bytes(), [this] {
    Close(MakeError(v1::OVERLOADED,
                    "the client does not read its responses, and the memory for the responses of "
                    "all clients is used up"));
  });
  if (is_finishing_ && pending_bytes() == 0) Close(absl::OkStatus());
}

void FrameConnection::Finish(absl::Status) {
  is_finishing_ = true;
  Write();
}

}  // namespace conclave
