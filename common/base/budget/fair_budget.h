#ifndef CONCLAVE_COMMON_BASE_BUDGET_FAIR_BUDGET_H_
#define CONCLAVE_COMMON_BASE_BUDGET_FAIR_BUDGET_H_

#include <cstddef>
#include <memory>
#include <string>

namespace conclave {

// An amount of memory that clients share, and that no single client can use up. A client may
// reserve more only while it holds fewer bytes than the budget has free. Small reservations have a
// higher threshold, so that heartbeats still pass when large requests are refused. Copies of this
// object share one budget. Thread-safe.
class FairBudget {
 public:
  // Keeps bytes reserved until the last copy of the pointer is destroyed, on any thread. It may
  // outlive the budget.
  using Reservation = std::shared_ptr<void>;
  static constexpr size_t kSmallBytes = size_t{64} << 10;

  explicit FairBudget(size_t limit_bytes);

  void SetLimit(size_t bytes);
  size_t limit_bytes() const;
  size_t used_bytes() const;
  // The number of calls of Reserve() that have failed.
  size_t refusals() const;

  // Reserves `bytes` for `client`. Returns nullptr if that would exceed the client's fair share.
  Reservation Reserve(const std::string& client, size_t bytes);
  // Counts memory that is in use already, even beyond the limit.
  Reservation Charge(const std::string& client, size_t bytes);

 private:
  struct State;

  Reservation Add(const std::string& client, size_t bytes, bool may_refuse);

  const std::shared_ptr<State> state_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_FAIR_BUDGET_H_
