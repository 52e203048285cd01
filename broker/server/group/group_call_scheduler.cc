#include "broker/server/group/group_call_scheduler.h"

#include <utility>

#include "absl/status/statusor.h"
#include "common/network/rpc/request_account.h"

namespace conclave::broker {

void GroupCallScheduler::Run(const RequestContext& client, Call call) {
  if (!IsBusy()) return RunAndMeasure(call, absl::OkStatus());
  ++waiting_;
  // The turn ends before the call is answered, because a join waits for the joins of other members.
  queue_->Add(AccountOf(client), "the group coordinators", client.deadline,
              [this, call = std::move(call)](absl::StatusOr<RequestQueue::Turn> turn) mutable {
                --waiting_;
                used_ = Duration();
                RunAndMeasure(call, turn.status());
              });
}

void GroupCallScheduler::RunAndMeasure(Call& call, const absl::Status& turn) {
  const MonotonicTime begin = executor_.clock().Now();
  call(turn);
  used_ = used_ + (executor_.clock().Now() - begin);
}

}  // namespace conclave::broker
