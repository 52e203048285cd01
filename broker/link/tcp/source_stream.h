#ifndef CONCLAVE_BROKER_LINK_TCP_SOURCE_STREAM_H_
#define CONCLAVE_BROKER_LINK_TCP_SOURCE_STREAM_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "absl/status/statusor.h"
#include "broker/link/tcp/source_route.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/process/file_descriptor.h"
#include "common/network/tcp/frame_assembler.h"
#include "common/network/tcp/send_queue.h"
#include "common/network/tcp/socket_poller.h"
#include "common/network/tls/tls_session.h"
#include "common/network/transport/transport.h"

namespace conclave::link {

// The client's end of a TCP connection to a Kafka listener. OnClosed() gets UNAVAILABLE with the
// reason and the likely remedy. Unlike other streams, it must be used only on its executor.
class SourceStream : public Stream, private SocketPoller::Watcher {
 public:
  static constexpr uint32_t kMaxFrameBytes = 64 << 20;

  SourceStream(Executor& executor, SocketPoller& poller, StreamHandler& handler)
      : executor_(executor), poller_(poller), handler_(handler) {}
  ~SourceStream() override { CloseSocket(); }

  // Starts to connect. Call it once. FindRoute() runs on `blocking`.
  void Open(const std::string& endpoint, const v1::LinkLogin& login, Executor& blocking);

  void Send(Buffer message) override;
  size_t pending_bytes() const override;
  void SetReading(bool reading) override;

  // The number of received bytes, including those of an incomplete frame.
  uint64_t received_bytes() const { return received_bytes_; }

 private:
  void OnReady(SocketPoller::Events events) override;

  // Tries the next address of the route. `last_error` is the errno of the previous attempt.
  void ConnectToNext(int last_error);
  void FinishConnecting();
  // Reads and delivers frames. After kBytesPerTurn bytes, it continues in a later task. The handler
  // may destroy this object.
  void Read();
  void ScheduleRead();
  // Reads once into the current frame or its length. Returns false if reading cannot go on now.
  bool Receive();
  // Reads plaintext bytes, and returns their number. Returns 0 if the socket has no bytes for now,
  // and CANCELLED if the peer has closed the connection.
  absl::StatusOr<size_t> ReadPlain(std::span<char> into);
  void Write();
  // Closes the stream after an error of the socket or of TLS.
  void Break(const absl::Status& error);
  // Reports the end to the handler in a later task.
  void Close(const std::string& reason);
  void CloseSocket();

  Executor& executor_;
  SocketPoller& poller_;
  StreamHandler& handler_;

  SourceRoute route_;
  size_t next_address_ = 0;
  // The timeout after which the stream tries the host's next address. It is not set for the last
  // address.
  std::optional<TimerId> attempt_timer_;
  FileDescriptor socket_{-1};
  uint64_t poller_id_ = 0;
  std::optional<TlsSession> tls_;
  FrameAssembler received_;
  SendQueue unsent_;
  uint64_t received_bytes_ = 0;
  // The length of the incomplete frame.
  uint64_t frame_bytes_ = 0;
  bool is_connected_ = false;
  bool has_received_frame_ = false;
  bool wants_frames_ = true;
  bool is_read_scheduled_ = false;
  // True if the stream must call OnDrained() when its send queue empties. pending_bytes() sets
  // this.
  mutable bool owes_drained_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_TCP_SOURCE_STREAM_H_
