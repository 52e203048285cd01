#ifndef CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_HOST_H_
#define CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_HOST_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/coordinator/actions.h"
#include "broker/coordinator/coordinator.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/partition/replica/append_and_await.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_set.h"
#include "broker/server/coordinators/replayer.h"
#include "broker/server/coordinators/state_ledger.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/data/feature/release.h"

namespace conclave::broker {

// Runs a coordinator for one partition of its topic, until the leader epoch or the lease of this
// broker ends. The coordinator has no I/O. The host loads its state, appends its records, reports
// their commit, checks the leadership for its reads, and keeps its timer. A subclass owns the
// coordinator, and executes the actions that only this kind of coordinator has.
//
// Not thread-safe; use it on the shard's executor, and own it with a std::shared_ptr. All
// references must outlive it.
class CoordinatorHost : private ReplicaWatcher,
                        public std::enable_shared_from_this<CoordinatorHost> {
 public:
  // Gives access to a part of the coordinator. When the handle is destroyed, the host executes the
  // actions that the coordinator has requested. Keep it only within one statement or function.
  template <class Part>
  class Handle {
   public:
    Handle(CoordinatorHost& host, Part& part) : host_(host.shared_from_this()), part_(part) {}
    ~Handle() { host_->RunActions(); }
    Handle(const Handle&) = delete;
    Handle& operator=(const Handle&) = delete;

    Part* operator->() const { return &part_; }
    Part& operator*() const { return part_; }

   private:
    const std::shared_ptr<CoordinatorHost> host_;
    Part& part_;
  };

  ~CoordinatorHost() override;

  // Loads the coordinator if `replayer` has applied all records of earlier hosts. Call this
  // after each step of the replayer. `Host` is the subclass; it needs a method Coordinator().
  template <class Host, class Image>
  static void LoadFrom(Host& host, const ImageReplayer<Image>& replayer) {
    CoordinatorHost& base = host;
    if (!base.BeginLoad(replayer)) return;
    const auto coordinator = host.Coordinator();
    coordinator->Load(replayer.image(), base.epoch_start_, base.Now());
    base.MeasureState();
    coordinator->HighWatermark(base.Leader()->high_watermark(), base.Now());
  }

  LeaderEpoch epoch() const { return epoch_; }
  coordinator::Now Now() const;

  // Runs `call` if the owner of the group or transactional id has memory for `growth`; see
  // StateLedger::Admit(). `call` takes the Admission, and must keep it until its request is
  // answered. Every request that can add state must use this method.
  template <class Call>
  absl::Status RunWithinBudget(const std::string& key, const std::string& user, StateSize growth,
                               const Call& call) {
    const auto alive = shared_from_this();
    // A coordinator that has not loaded its state refuses all requests.
    const auto admission = ledger_.Admit(key, user, loaded_ ? growth : StateSize());
    if (!admission.ok()) return admission.status();
    call(*admission);
    // The growth is only an estimate. For example, a new member also gets partitions.
    if (*admission != nullptr) ledger_.Measure(key);
    return absl::OkStatus();
  }

 protected:
  // This broker must be the leader of `id`.
  CoordinatorHost(const coordinator::Kind& kind, PartitionId id, ReplicaSet& replicas,
                  Executor& executor, CoordinatorMemory& memory);

  virtual coordinator::Coordinator& state_machine() = 0;
  // Takes the waiting actions and passes them to ExecuteAll(). Returns its result.
  virtual bool ExecuteActions() = 0;
  // Every record passes this check before it is appended.
  virtual absl::Status Admit(coordinator::Record& record, FeatureLevel level) const = 0;
  // See StateLedger::SizeOf.
  virtual StateSize SizeOf(const std::string& key) const = 0;
  // Passes all keys of the state to StateLedger::Add(), before the host measures them.
  virtual void ListKeys(StateLedger& ledger) = 0;

  // Executes the actions of coordinator/actions.h, and passes the others to `execute_own`. Returns
  // false if the list is empty.
  template <class Action, class ExecuteOwn>
  bool ExecuteAll(std::vector<Action> actions, const ExecuteOwn& execute_own) {
    bool has_failed = false;
    for (Action& action : actions) {
      if (auto* append = std::get_if<coordinator::Append>(&action)) {
        // After a failed append, the coordinator has undone the later appends of this list, too.
        has_failed = has_failed || !Append(std::move(*append));
      } else if (const auto* confirm = std::get_if<coordinator::ConfirmLeadership>(&action)) {
        ConfirmLeadership(confirm->round);
      } else if (const auto* line = std::get_if<coordinator::LogLine>(&action)) {
        Log(*line);
      } else {
        execute_own(action);
      }
    }
    return !actions.empty();
  }

  ReplicaSet& replicas() const { return replicas_; }
  const StateLedger& ledger() const { return ledger_; }
  StateLedger& ledger() { return ledger_; }
  const Lifetime& lifetime() const { return lifetime_; }

 private:
  void OnReplicaChanged(const PartitionId& id) override;
  // Return nullptr or an empty handle if this broker is not the leader in this epoch any more.
  const Replica* Leader() const;
  ReplicaHandle LeaderForUpdate();
  Handle<coordinator::Coordinator> Events() { return {*this, state_machine()}; }
  // Returns true if the caller must load the coordinator now.
  bool BeginLoad(const Replayer& replayer);

  void RunActions();
  // Returns false if the append has failed at once.
  bool Append(coordinator::Append append);
  // Appends the waiting batches in their order, as far as the log takes them now.
  void AppendBatches();
  absl::Status AppendFirst();
  // Reports the result of the first waiting batch to the coordinator. An error ends all of them.
  void OnAppended(const absl::StatusOr<AppendedBatch>& appended);
  absl::StatusOr<Buffer> BatchOf(const coordinator::Append& append) const;
  void ConfirmLeadership(coordinator::ReadRound round);
  static void Log(const coordinator::LogLine& line);
  absl::Status NotCoordinator() const;
  void ArmTimer();
  void MeasureState();

  const coordinator::Kind kind_;
  const PartitionId id_;
  ReplicaSet& replicas_;
  Executor& executor_;
  LeaderEpoch epoch_;
  // The log end offset at the creation of this host. Earlier hosts wrote the records below
  // it, so they must be replayed.
  Offset epoch_start_;
  bool loaded_ = false;
  uint64_t watch_ = 0;
  // The batches that wait while the log starts a new segment, the oldest first.
  std::deque<coordinator::Append> unappended_;
  bool waits_for_log_ = false;
  // The number of failed appends.
  uint64_t failures_ = 0;
  std::optional<TimerId> timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  StateLedger ledger_;
  bool is_measurement_scheduled_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_HOST_H_
