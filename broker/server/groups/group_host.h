#ifndef CONCLAVE_BROKER_SERVER_GROUPS_GROUP_HOST_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_GROUP_HOST_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/actions.h"
#include "broker/group/classic/classic_coordinator.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/heartbeat_adapter.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_set.h"
#include "broker/server/groups/group_replayer.h"
#include "common/executor/executor.h"
#include "common/metadata/image.h"
#include "common/random/random.h"

namespace conclave::broker {

// Runs the group coordinator for one partition of __consumer_offsets, while this broker is its
// leader in one leader epoch. The coordinator has no I/O. The host loads its state, appends
// its records, reports their commit, checks the leadership for its reads, and keeps its timers.
//
// Not thread-safe; use it on the shard's executor. All references must outlive it.
class GroupHost : private ReplicaWatcher, public std::enable_shared_from_this<GroupHost> {
 public:
  // Receives the coordinator's messages to members and clients.
  struct Outputs {
    std::function<void(group::StreamId, const v1::CoordinatorMessage&)> send;
    std::function<void(group::StreamId, const absl::Status&)> end;
    std::function<void(group::Reply)> reply;
  };

  // Gives access to the coordinator. When the handle is destroyed, the host carries out the actions
  // that the coordinator has requested. Keep it only within one statement or function.
  class CoordinatorHandle {
   public:
    explicit CoordinatorHandle(std::shared_ptr<GroupHost> host) : host_(std::move(host)) {}
    ~CoordinatorHandle() {
      if (host_ != nullptr) host_->RunActions();
    }
    CoordinatorHandle(CoordinatorHandle&&) = default;
    CoordinatorHandle& operator=(CoordinatorHandle&&) = delete;

    group::GroupCoordinator* operator->() const { return &host_->coordinator_; }
    // Returns the GroupCoordinator, the ClassicCoordinator or the HeartbeatAdapter.
    template <class Part>
    Part& Get() const {
      return std::get<Part&>(std::tie(host_->coordinator_, host_->classic_, host_->adapter_));
    }

   private:
    std::shared_ptr<GroupHost> host_;
  };

  // This broker must be the leader of `id`.
  GroupHost(PartitionId id, group::CoordinatorConfig config, const Random& random, Outputs outputs,
            ReplicaSet& replicas, Executor& executor);
  ~GroupHost() override;

  // Passes the topics to the coordinator. Call this once, before anything else.
  void Start();
  // Loads the coordinator if `replayer` has applied all records of earlier leader epochs. Call this
  // after Start(), and after each step of the replayer.
  void LoadFrom(const GroupReplayer& replayer);

  LeaderEpoch epoch() const { return epoch_; }
  group::Now Now() const;
  // The committed state of the groups.
  const group::GroupImage& groups() const { return coordinator_.committed(); }
  CoordinatorHandle Coordinator() { return CoordinatorHandle(shared_from_this()); }

 private:
  void OnReplicaChanged(const PartitionId& id) override;
  // Return nullptr or an empty handle if this broker is not the leader in this epoch any more.
  const Replica* Leader() const;
  ReplicaHandle LeaderForUpdate();

  void RunActions();
  // Appends the batches of `unappended_` as far as the log takes them now. If that fails, notifies
  // the coordinator and returns false.
  bool AppendBatches();
  // Returns false if the batch must wait for the log.
  absl::StatusOr<bool> TryAppend(const group::Append& append);
  void OnLogReady(const absl::Status& status);
  void FailAppends(const absl::Status& why);
  absl::StatusOr<Buffer> BatchOf(const group::Append& append) const;
  void ConfirmLeadership(group::ReadRound round);
  void ArmTimer();

  const PartitionId id_;
  const Outputs outputs_;
  ReplicaSet& replicas_;
  Executor& executor_;
  LeaderEpoch epoch_;
  // The log end offset at the start of this leader epoch. Earlier leaders wrote the records below
  // it, so they must be replayed.
  Offset epoch_start_;
  bool loaded_ = false;
  uint64_t watch_ = 0;
  group::GroupCoordinator coordinator_;
  group::ClassicCoordinator classic_{coordinator_};
  group::HeartbeatAdapter adapter_{coordinator_};
  // The batches that wait while the log starts a new segment, the oldest first.
  std::deque<group::Append> unappended_;
  bool waits_for_log_ = false;
  std::optional<TimerId> timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_GROUP_HOST_H_
