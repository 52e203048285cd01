#include "common/network/grpc/grpc_poller.h"

#include <grpcpp/completion_queue.h>
#include <grpcpp/server_builder.h>
#include <pthread.h>

#include <algorithm>
#include <chrono>

#include "common/network/grpc/completion.h"

namespace conclave::grpc_transport {
namespace {

// How often the standby thread checks the waiting threads. It replaces a thread that has been busy
// with one event since the last check. The interval is short compared with session and election
// timeouts. While no events arrive, the checks are less frequent.
constexpr std::chrono::milliseconds kCheckInterval{100};
constexpr std::chrono::milliseconds kIdleCheckInterval{500};

}  // namespace

size_t Poller::UsualCount() {
  return std::clamp<size_t>(std::thread::hardware_concurrency() / 4, 1, 8);
}

Poller::Poller(size_t pollers)
    : builder_(std::make_unique<grpc::ServerBuilder>()),
      queue_(builder_->AddCompletionQueue()),
      seats_(pollers) {
  for (size_t i = 0; i < pollers; ++i) seats_[i].holder = i;
  for (size_t i = 0; i <= pollers; ++i) threads_.emplace_back([this, i] { Run(i); });
}

Poller::~Poller() {
  queue_->Shutdown();
  for (std::thread& thread : threads_) thread.join();
}

std::unique_ptr<grpc::ServerBuilder> Poller::TakeBuilder() {
  const MutexLock lock(mutex_);
  return std::move(builder_);
}

void Poller::Run(size_t self) {
  pthread_setname_np(pthread_self(), "grpc-poller");
  if (self < seats_.size()) Poll(seats_[self], self);
  while (Seat* const seat = StandBy(self)) Poll(*seat, self);
}

Poller::Seat* Poller::StandBy(size_t self) {
  std::vector<uint64_t> handled(seats_.size());
  for (size_t i = 0; i < seats_.size(); ++i) handled[i] = seats_[i].handled;
  const MutexLock lock(mutex_);
  bool busy = true;
  while (!over_) {
    wake_.WaitFor(mutex_, busy ? kCheckInterval : kIdleCheckInterval);
    busy = false;
    for (size_t i = 0; i < seats_.size(); ++i) {
      Seat& seat = seats_[i];
      const uint64_t now = seat.handled;
      if (!over_ && now == handled[i] && !seat.waiting) {
        seat.holder = self;
        return &seat;
      }
      busy = busy || !seat.waiting;
      handled[i] = now;
    }
  }
  return nullptr;
}

void Poller::Poll(Seat& seat, size_t self) {
  while (seat.holder == self) {
    seat.waiting = true;
    void* tag = nullptr;
    bool ok = false;
    if (!queue_->Next(&tag, &ok)) {
      const MutexLock lock(mutex_);
      over_ = true;
      wake_.NotifyAll();
      return;
    }
    // A thread that has lost its place must not change the state of the place.
    if (seat.holder == self) seat.waiting = false;
    static_cast<Completion*>(tag)->OnCompleted(ok);
    ++seat.handled;
  }
}

}  // namespace conclave::grpc_transport
