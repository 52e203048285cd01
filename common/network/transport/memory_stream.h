#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_MEMORY_STREAM_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_MEMORY_STREAM_H_

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <variant>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/network/transport/transport.h"
#include "common/network/transport/wire.h"

namespace conclave::memory_transport {

// A stream of the memory network with both of its ends. The wire delivers events on the executor of
// the receiving end. They wait in that end's inbox until the end is started. Messages, and events
// behind them, also wait while the end has stopped reading. The handler gets all events in order.
class Pipe : public std::enable_shared_from_this<Pipe> {
 public:
  enum Side { kClient = 0, kServer = 1 };

  struct Party {
    std::string node;
    Executor* executor;
  };

  Pipe(Wire& wire, uint64_t id, Party client, Party server);

  // Runs `task` on the server's executor. The wire delivers it in order with the messages of the
  // client.
  void CarryToServer(Executor::Task task);

  // Sets the handler of one end. Events that have arrived before this are then passed to it.
  void Start(Side side, StreamHandler* handler);
  void Send(Side from, Buffer message);
  void HalfClose();
  void Finish(absl::Status status);
  void Abandon(Side side);
  void SetReading(Side side, bool reading);
  size_t pending_bytes(Side side) const;

  // Closes both ends with `status` at once, without the wire. The end `silent` gets no event and no
  // further calls; -1 means that both ends are notified.
  void Break(const absl::Status& status, int silent);

  const std::string& node(Side side) const { return parties_[side].node; }
  bool over() const;

 private:
  struct HalfClosed {};
  using Event = std::variant<Buffer, HalfClosed, absl::Status>;

  struct End {
    StreamHandler* handler = nullptr;
    std::deque<Event> inbox;
    bool started = false;
    bool reading = true;
    bool abandoned = false;
    // OnClosed is in the inbox or has been called. No other event may follow it.
    bool closed = false;
    bool sending = true;  // False once this end has ended its side of the stream.
    size_t pending_bytes = 0;
    mutable bool drain_wanted = false;
  };

  void Carry(Side to, size_t bytes, Event event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void CloseLocally(Side side, absl::Status status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void PostPump(Side side) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  void Arrive(Side side, Event event);
  // Passes waiting events to the handler, on the end's executor. If the end has stopped reading,
  // this stops at the first waiting message.
  void Pump(Side side);
  void Consumed(Side sender, size_t bytes);

  Wire& wire_;
  const uint64_t id_;
  const std::array<Party, 2> parties_;
  mutable Mutex mutex_;
  std::array<End, 2> ends_ ABSL_GUARDED_BY(mutex_);
};

std::unique_ptr<ClientStream> ClientEndOf(std::shared_ptr<Pipe> pipe);
std::unique_ptr<ServerStream> ServerEndOf(std::shared_ptr<Pipe> pipe, const CallOptions& options);

}  // namespace conclave::memory_transport

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_MEMORY_STREAM_H_
