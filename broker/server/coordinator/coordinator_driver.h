#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_DRIVER_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_DRIVER_H_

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
#include "broker/coordinator/types.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/log_appender.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "broker/server/coordinator/log_replayer.h"
#include "broker/server/coordinator/state_memory_tracker.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Runs a coordinator for one partition of its topic, during one Leadership. The coordinator has no
// I/O. The driver loads its state, appends its records, reports their commit, checks the leadership
// for its reads, and keeps its timer. A subclass owns the coordinator, and executes the actions
// that only this kind of coordinator has.
//
// Not thread-safe; use it on the shard's executor, and own it with a std::shared_ptr. All
// references must outlive it.
class CoordinatorDriver : public std::enable_shared_from_this<CoordinatorDriver> {
 public:
  // Gives access to a part of the coordinator. When the handle is destroyed, the driver executes
  // the actions that the coordinator has requested. Keep it only within one statement or function.
  template <class Part>
  class Handle {
   public:
    Handle(CoordinatorDriver& driver, Part& part)
        : driver_(driver.shared_from_this()), part_(part) {}
    ~Handle() { driver_->RunActions(); }
    Handle(const Handle&) = delete;
    Handle& operator=(const Handle&) = delete;

    Part* operator->() const { return &part_; }
    Part& operator*() const { return part_; }

   private:
    const std::shared_ptr<CoordinatorDriver> driver_;
    Part& part_;
  };

  virtual ~CoordinatorDriver();

  // Loads the coordinator if `replayer` has applied all records from before this leadership. Call
  // this after each step of the replayer. `Driver` is the subclass; it needs a method
  // Coordinator().
  template <class Driver, class Image>
  static void LoadFrom(Driver& driver, const CoordinatorImageReplayer<Image>& replayer) {
    CoordinatorDriver& base = driver;
    if (!base.BeginLoad(replayer)) return;
    const auto coordinator = driver.Coordinator();
    coordinator->Load(replayer.image(), base.epoch_start_, base.Now());
    base.MeasureState();
    coordinator->HighWatermark(base.leadership_->Find()->high_watermark(), base.Now());
  }

  const PartitionId& partition() const { return leadership_->id(); }
  LeaderEpoch epoch() const { return leadership_->epoch(); }
  bool HasEnded() const { return leadership_->Find() == nullptr; }
  coordinator::Now Now() const;

  // Runs `call` if the owner of the group or transactional id has memory for `growth`; see
  // StateMemoryTracker::Admit(). `call` takes the Admission, and must keep it until its request is
  // answered. Every request that can add state must use this method.
  template <class Call>
  absl::Status RunWithinBudget(const std::string& key, const std::string& user, StateSize growth,
                               const Call& call) {
    const auto alive = shared_from_this();
    // A coordinator that has not loaded its state refuses all requests.
    const auto admission = tracker_.Admit(key, user, loaded_ ? growth : StateSize());
    if (!admission.ok()) return admission.status();
    call(*admission);
    // The growth is only an estimate. For example, a new member also gets partitions.
    if (*admission != nullptr) tracker_.Measure(key);
    return absl::OkStatus();
  }

 protected:
  CoordinatorDriver(const coordinator::Kind& kind, std::unique_ptr<Leadership> leadership,
                    const MetadataImage& image, Executor& executor, CoordinatorMemory& memory);

  virtual coordinator::Coordinator& state_machine() = 0;
  // Executes the actions that the coordinator has requested, with ExecuteAll(). Returns false if
  // there were no actions.
  virtual bool ExecuteActions() = 0;
  // Checks that `record` may be written at the cluster's feature level, and may add fields to it.
  // This method is called for every record before the append.
  virtual absl::Status Admit(coordinator::Record& record, FeatureLevel level) const = 0;
  // Returns the estimated memory of the group or transactional id `key`; zero if it does not exist.
  virtual StateSize SizeOf(const std::string& key) const = 0;
  // Passes all loaded groups or transactional ids to StateMemoryTracker::Add(), before the driver
  // measures them.
  virtual void ListKeys(StateMemoryTracker& tracker) = 0;

  // Executes the actions of coordinator/actions.h, and passes all other actions to `execute_own`.
  // Returns false if the list is empty.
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

  const StateMemoryTracker& tracker() const { return tracker_; }
  StateMemoryTracker& tracker() { return tracker_; }
  const Lifetime& lifetime() const { return lifetime_; }

 private:
  void ReportHighWatermark();
  Handle<coordinator::Coordinator> Events() { return {*this, state_machine()}; }
  // Returns true if the caller must load the coordinator now.
  bool BeginLoad(const LogReplayer& replayer);

  void RunActions();
  // Starts to append the coordinator's records to the log. Returns false if that fails immediately.
  bool Append(coordinator::Append append);
  // Appends the waiting batches in their order, as far as the log takes them now.
  void AppendBatches();
  absl::Status AppendFirst();
  // Reports the result of the first waiting batch to the coordinator. An error fails all waiting
  // batches.
  void OnAppended(const absl::StatusOr<AppendedBatch>& appended);
  absl::StatusOr<Buffer> BatchOf(const coordinator::Append& append) const;
  void ConfirmLeadership(coordinator::ReadRound round);
  static void Log(const coordinator::LogLine& line);
  absl::Status NotCoordinator() const;
  void ArmTimer();
  void MeasureState();

  const coordinator::Kind kind_;
  const std::unique_ptr<Leadership> leadership_;
  const MetadataImage& image_;
  Executor& executor_;
  // The log end offset at the creation of this driver. Earlier coordinators wrote the records below
  // it, so they must be replayed.
  Offset epoch_start_;
  bool loaded_ = false;
  // The batches that wait while the log starts a new segment, the oldest first.
  std::deque<coordinator::Append> unappended_;
  bool waits_for_log_ = false;
  // The number of failed appends.
  uint64_t failures_ = 0;
  std::optional<TimerId> timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  StateMemoryTracker tracker_;
  bool is_measurement_scheduled_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_DRIVER_H_
