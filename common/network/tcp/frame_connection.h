#ifndef CONCLAVE_COMMON_NETWORK_TCP_FRAME_CONNECTION_H_
#define CONCLAVE_COMMON_NETWORK_TCP_FRAME_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/process/file_descriptor.h"
#include "common/network/sockets/pending_logins.h"
#include "common/network/tcp/frame_assembler.h"
#include "common/network/tcp/receive_budget.h"
#include "common/network/tcp/send_budget.h"
#include "common/network/tcp/send_queue.h"
#include "common/network/tcp/socket_poller.h"
#include "common/network/tls/tls_session.h"
#include "common/network/transport/transport.h"

namespace conclave {

// The server's end of a TCP connection, as a stream whose messages are frames (see FrameAssembler).
//
// OnHalfClose() reports that the client has closed its end, even while reading is stopped. Frames
// that the client has sent before may follow. After the last of them, OnClosed() gets CANCELLED.
// Its other errors are UNAVAILABLE for a broken connection, INVALID_REQUEST for bytes that are no
// frame, and OVERLOADED if the client has kept too much memory. Finish() sends no status.
//
// With ServerOptions::tls, the first byte decides between TLS and plain text. If the listener
// accepts only TLS, a frame may have at most kMaxFrameBytesBeforeLogin until MarkLoggedIn().
//
// Unlike other streams, it must be used only on its executor.
class FrameConnection : public ServerStream, private SocketPoller::Watcher {
 public:
  // What all connections of an executor share. It must outlive them.
  struct Shared {
    Executor& executor;
    SocketPoller& poller;
    ReceiveBudget& receiving;
    SendBudget& sending;
    size_t max_frame_bytes;
    // Returns the error for a frame that is too large, from its length and its first bytes.
    std::function<absl::Status(uint32_t length, std::string_view bytes)> explain_length;
  };

  // What all connections of a listener share. It must outlive them.
  struct Listener {
    ServerOptions options;
    // Limits the unauthenticated connections; nullptr if the listener requires no login.
    std::shared_ptr<PendingLogins> pending;
  };

  static constexpr uint32_t kMaxFrameBytesBeforeLogin = 64 << 10;

  // `socket` must be non-blocking.
  FrameConnection(FileDescriptor socket, const Shared& shared, const Listener& listener);
  ~FrameConnection() override;

  void Start(StreamHandler* handler) override;
  void Send(Buffer message) override;
  size_t pending_bytes() const override;
  void SetReading(bool reading) override;
  void Finish(absl::Status status) override;
  std::string peer() const override { return peer_; }
  MonotonicTime deadline() const override { return MonotonicTime::Never(); }
  std::string caller() const override { return ""; }
  // The client's TLS credentials are available from the first OnMessage() on.
  PeerProof proof() const override { return tls_ ? tls_->proof() : PeerProof(); }
  void MarkLoggedIn() override;

 private:
  void OnReady(SocketPoller::Events events) override;

  // Reads and delivers a limited amount of frames, so that other connections are not starved. The
  // handler may destroy this object.
  void Read();
  void ScheduleRead();
  // Begins the next frame if its length is known. Returns false if reading cannot go on now.
  bool BeginFrame();
  // Returns the error for a frame that is too large; OK if it is not.
  absl::Status CheckLength(uint32_t length) const;
  // Reads from the socket once, and returns the number of bytes.
  size_t Receive();
  // Starts TLS if the client's first byte begins a TLS handshake. Returns false if reading cannot
  // go on now.
  bool ChooseProtocol();
  // These methods read from the socket, and return the number of bytes. They fill `missing` (the
  // rest of the current frame) first, and then the read-ahead buffer `ahead`.
  size_t ReadPlain(std::span<char> missing, std::span<char> ahead);
  size_t ReadTls(std::span<char> missing, std::span<char> ahead);
  void Write();
  // Drops the unsent bytes, and reports the end to the handler in a later task.
  void Close(absl::Status why);
  void ReleaseShared();
  // Runs `task` later, unless this object has been destroyed.
  void Later(Executor::Task task);

  const FileDescriptor socket_;
  const Shared& shared_;
  const Listener& listener_;
  const std::string peer_;

  StreamHandler* handler_ = nullptr;
  // Identifies this connection in the socket poller and in the memory budgets.
  uint64_t id_ = 0;
  FrameAssembler received_;
  SendQueue unsent_;
  std::optional<TlsSession> tls_;
  enum class Memory { kNone, kAwaited, kAdmitted } memory_ = Memory::kNone;
  bool wants_frames_ = true;
  bool awaits_first_byte_ = listener_.options.tls != nullptr;
  bool awaits_login_ = listener_.pending != nullptr;
  // True if the socket may have bytes to read, or room for more bytes.
  bool is_readable_ = false;
  bool is_writable_ = true;
  bool is_read_scheduled_ = false;
  bool has_peer_closed_ = false;
  bool is_finishing_ = false;
  bool is_closed_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_FRAME_CONNECTION_H_
