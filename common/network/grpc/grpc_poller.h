#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_POLLER_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_POLLER_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace grpc {
class CompletionQueue;
class ServerBuilder;
class ServerCompletionQueue;
}  // namespace grpc

namespace conclave::grpc_transport {

// A gRPC completion queue with the threads that wait for its events. The tag of every operation on
// the queue must be a Completion.
//
// gRPC polls the sockets of a process from one thread at a time. If several threads wait, each
// event wakes another thread to continue polling, which costs more than handling most events.
// Therefore only one thread waits (a few on machines with many processors). One more thread stands
// by: it takes over if a waiting thread does not return, because the work that it received is long
// or blocks.
//
// Thread-safe. Destroy it from a thread other than its own, after everything that uses the queue
// has ended.
class Poller {
 public:
  // The number of threads that wait for gRPC at the same time on this machine.
  static size_t UsualCount();

  explicit Poller(size_t pollers = UsualCount());
  // Returns after all events on the queue have been handled.
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  size_t count() const { return seats_.size(); }

  // The queue for client calls. The server that is built with TakeBuilder() uses it, too.
  grpc::ServerCompletionQueue& queue() { return *queue_; }

  // Returns the builder that created the queue. It can build the one server that may use the queue.
  // Returns nullptr if it has already been taken.
  std::unique_ptr<grpc::ServerBuilder> TakeBuilder();

 private:
  static constexpr size_t kNobody = SIZE_MAX;

  // A slot for one thread that polls the completion queue.
  struct Seat {
    // The index of the thread that holds this polling slot. A thread stops polling when the standby
    // thread takes over its slot.
    std::atomic<size_t> holder = kNobody;
    // The number of events that have been handled.
    std::atomic<uint64_t> handled = 0;
    // False while an event is being handled.
    std::atomic<bool> waiting = true;
  };

  void Run(size_t self);
  // Waits until this thread should take over the polling slot of a busy thread, and returns that
  // slot. Returns nullptr when the queue has ended.
  Seat* StandBy(size_t self);
  // Handles events until another thread has taken over `seat` or the queue has ended.
  void Poll(Seat& seat, size_t self);

  Mutex mutex_;
  CondVar wake_;
  bool over_ ABSL_GUARDED_BY(mutex_) = false;
  std::unique_ptr<grpc::ServerBuilder> builder_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  std::vector<Seat> seats_;
  std::vector<std::thread> threads_;
};

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_POLLER_H_
