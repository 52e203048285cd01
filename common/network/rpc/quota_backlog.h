#ifndef CONCLAVE_COMMON_NETWORK_RPC_QUOTA_BACKLOG_H_
#define CONCLAVE_COMMON_NETWORK_RPC_QUOTA_BACKLOG_H_

#include <cstddef>
#include <list>
#include <optional>

#include "absl/status/status.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/request_context.h"

namespace conclave {

// Holds the messages of one stream that appear while the client is over its quota for bytes. Each
// message waits for the debt that existed before it. So all streams of a client take turns, and
// together they keep the quota.
//
// Not thread-safe; use it on `executor`.
class QuotaBacklog {
 public:
  // `client` must have a guard, and outlive this object. `memory` counts the waiting messages.
  QuotaBacklog(const RequestContext& client, std::optional<FairBudget> memory, Executor& executor);
  ~QuotaBacklog();
  QuotaBacklog(const QuotaBacklog&) = delete;
  QuotaBacklog& operator=(const QuotaBacklog&) = delete;

  bool empty() const { return waiting_.empty(); }
  // Returns true if the next message must be passed to Add().
  bool MustWait() const;
  // Charges a message to the quota, and calls `pass` in a later task when it is due. `pass` may
  // destroy this object. Returns an error if the client has no memory left; end the stream then.
  absl::Status Add(size_t bytes, Executor::Task pass);
  // Calls `task` after the waiting messages, or at once if there are none.
  void RunInOrder(Executor::Task task);
  // Drops all waiting messages and tasks.
  void Clear();

 private:
  struct Waiting {
    MonotonicTime due;
    FairBudget::Reservation memory;
    Executor::Task pass;
  };

  bool IsFirstDue() const;
  void PassFirstLater();

  const RequestContext& client_;
  const std::optional<FairBudget> memory_;
  Executor& executor_;
  std::list<Waiting> waiting_;
  std::optional<TimerId> timer_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_QUOTA_BACKLOG_H_
