#include "common/network/grpc/immediate_completion.h"

#include <grpc/grpc.h>
#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>

#include "common/base/executor/mutex.h"
#include "common/network/grpc/completion.h"

namespace conclave::grpc_transport {
namespace {

// Returns an event of another operation to the completion queue, and then deletes itself.
class ReturnedEvent final : public Completion {
 public:
  ReturnedEvent(Completion& completion, bool ok) : completion_(completion), ok_(ok) {}

  void AddTo(grpc::CompletionQueue& queue) {
    const MutexLock lock(mutex_);
    alarm_.Set(&queue, gpr_inf_past(GPR_CLOCK_MONOTONIC), static_cast<Completion*>(this));
  }

  void OnCompleted(bool) override {
    Completion& completion = completion_;
    const bool ok = ok_;
    // Taking the lock waits until the thread that has set the alarm no longer uses it.
    mutex_.Lock();
    mutex_.Unlock();
    delete this;
    completion.OnCompleted(ok);
  }

 private:
  Completion& completion_;
  const bool ok_;
  Mutex mutex_;
  grpc::Alarm alarm_;
};

}  // namespace

std::optional<bool> StartAndTakeCompletion(grpc::CompletionQueue& queue, void* tag,
                                           absl::FunctionRef<void()> start) {
  // gRPC keeps the first event that this thread causes, instead of adding it to the queue.
  grpc_completion_queue_thread_local_cache_init(queue.cq());
  start();
  void* taken = nullptr;
  int succeeded = 0;
  if (grpc_completion_queue_thread_local_cache_flush(queue.cq(), &taken, &succeeded) == 0)
    return std::nullopt;
  // CompletionQueue::Next() takes the same step before it returns an event.
  bool ok = succeeded != 0;
  if (!static_cast<grpc::internal::CompletionQueueTag*>(taken)->FinalizeResult(&taken, &ok))
    return std::nullopt;
  if (taken == tag) return ok;
  // gRPC may also have finished work of other threads for the same connection.
  (new ReturnedEvent(*static_cast<Completion*>(taken), ok))->AddTo(queue);
  return std::nullopt;
}

}  // namespace conclave::grpc_transport
