#ifndef CONCLAVE_CONTROLLER_SERVER_BALANCER_H_
#define CONCLAVE_CONTROLLER_SERVER_BALANCER_H_

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/data/config/balance_config.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/balance.pb.h"
#include "controller/balance/broker_watch.h"
#include "controller/balance/load_tracker.h"
#include "controller/balance/planner.h"
#include "controller/core/controller_core.h"

namespace conclave::controller {

// Runs the balancer (controller/balance) while the controller is active. In each round it asks the
// brokers for their sizes, plans on another executor, and appends the records of the next moves.
// Only one round runs at a time.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// both executors have stopped.
class Balancer {
 public:
  struct Environment {
    const ControllerCore& core;
    Transport& transport;
    Executor& executor;
    Executor& planning_executor;
    // Appends batches to the metadata log. It may call End().
    std::function<void(Batches)> append;
  };

  template <class Result>
  using Done = std::function<void(absl::StatusOr<Result>)>;

  Balancer(const BalanceConfig& config, Environment environment)
      : config_(config), environment_(std::move(environment)) {}

  // Call these when the controller becomes active, and when it no longer is. Waiting requests get
  // NOT_CONTROLLER.
  void Begin();
  void End();
  // Updates the balancer's view of the brokers. Call this after each append to the metadata log.
  void OnMetadata();
  void SetConfig(const BalanceConfig& config);

  // The following functions need an active controller.

  // Calls `done` with the balancer's status after the next planning round that starts.
  void Describe(Done<v1::GetBalanceResponse> done);
  // Asks the brokers for their current log and disk sizes, and then calls CheckDecommission().
  void Check(const Decommission& goal, Done<Decommission> done);
  // Starts a round soon, because an operator has changed the goals.
  void Wake();
  // The result of the last round; empty before the first one.
  const v1::GetBalanceResponse& status() const { return status_; }

 private:
  struct Round;

  MonotonicTime Now() const { return environment_.executor.clock().Now(); }
  void Schedule(Duration delay);
  void StartRound();
  // Computes the moves of one balancer round. Runs on the planning executor.
  static void Plan(Round& round);
  // Asks the partition leaders that this round replaces to prepare a handover. Drops the moves
  // whose leaders are not ready, and then finishes the round.
  void PrepareLeaders(const std::shared_ptr<Round>& round);
  void FinishRound(Round& round);
  void Apply(Round& round);

  BalanceConfig config_;
  const Environment environment_;
  // Tracks the downtime of brokers. Set only while the controller is active.
  std::optional<BrokerWatch> watch_;
  // The sizes and traffic of logs and disks. Only the planning executor accesses this member.
  std::shared_ptr<LoadTracker> loads_;
  std::shared_ptr<Round> running_;
  bool is_woken_ = false;
  std::vector<Done<v1::GetBalanceResponse>> describing_;
  std::deque<std::pair<Decommission, Done<Decommission>>> checking_;
  v1::GetBalanceResponse status_;
  TimerId timer_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_BALANCER_H_
