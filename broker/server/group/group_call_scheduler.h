#ifndef CONCLAVE_BROKER_SERVER_GROUP_GROUP_CALL_SCHEDULER_H_
#define CONCLAVE_BROKER_SERVER_GROUP_GROUP_CALL_SCHEDULER_H_

#include <memory>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/request_queue.h"

namespace conclave::broker {

// Keeps a flood of expensive group calls, such as joins of a large group, from blocking a shard
// (docs/decisions/0089). Calls start at once until they have used a time slice. Then they wait in
// a queue for each user, and the executor runs its other tasks between them. The calls of one user
// keep their order.
//
// Not thread-safe; use it on the executor, and destroy it after that has stopped.
class GroupCallScheduler {
 public:
  static constexpr Duration kTimeSlice = Duration::Milliseconds(10);

  // The argument is OK if the call may run, and OVERLOADED if it has waited too long.
  using Call = absl::AnyInvocable<void(const absl::Status&)>;

  explicit GroupCallScheduler(Executor& executor)
      : executor_(executor), queue_(std::make_shared<RequestQueue>(executor)) {}

  // Returns true if Run() would queue a call. The queue has no size limit, so the caller must then
  // reserve the request's memory in a budget.
  bool IsBusy() const { return waiting_ > 0 || used_ >= kTimeSlice; }
  // Runs `call` once: now, or in a later task if IsBusy().
  void Run(const RequestContext& client, Call call);

 private:
  void RunAndMeasure(Call& call, const absl::Status& turn);

  Executor& executor_;
  const std::shared_ptr<RequestQueue> queue_;
  int waiting_ = 0;
  // The total running time of calls. It starts again at zero when a call leaves the queue.
  Duration used_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_GROUP_CALL_SCHEDULER_H_
