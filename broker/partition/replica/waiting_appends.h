#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_WAITING_APPENDS_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_WAITING_APPENDS_H_

#include <cstddef>
#include <list>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"

namespace conclave::broker {

// The appends of one replica that wait until a change of its files has finished, such as the
// creation of a segment. They continue in the order of their arrival. Not thread-safe.
class WaitingAppends {
 public:
  using Callback = absl::AnyInvocable<void(const absl::Status&)>;
  using IsReady = absl::AnyInvocable<bool()>;

  // Callers must refuse further appends, or stop reading them, while this many bytes wait.
  static constexpr size_t kMaxBytes = size_t{64} << 20;

  bool empty() const { return waiting_.empty(); }
  size_t bytes() const { return bytes_; }

  void Add(size_t bytes, IsReady is_ready, Callback append) {
    bytes_ += bytes;
    waiting_.push_back({bytes, std::move(is_ready), std::move(append)});
  }

  // Runs the waiting appends in order, and stops at the first that is not ready. Appends that the
  // callbacks add wait for the next call.
  void RunReady() {
    for (size_t left = waiting_.size(); left > 0 && !empty() && waiting_.front().is_ready();
         --left) {
      Waiting first = std::move(waiting_.front());
      waiting_.pop_front();
      bytes_ -= first.bytes;
      first.append(absl::OkStatus());
    }
  }

  // Removes all appends, and returns their callbacks.
  std::vector<Callback> TakeAll() {
    std::vector<Callback> callbacks;
    for (Waiting& waiting : std::exchange(waiting_, {}))
      callbacks.push_back(std::move(waiting.append));
    bytes_ = 0;
    return callbacks;
  }

 private:
  struct Waiting {
    size_t bytes;
    IsReady is_ready;
    Callback append;
  };

  // This is a std::list because an empty list allocates no memory, and most replicas have no
  // waiting appends.
  std::list<Waiting> waiting_;
  size_t bytes_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_WAITING_APPENDS_H_
