#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_SET_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_SET_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/coordinator_driver.h"
#include "broker/server/coordinator/coordinator_topic.h"
#include "broker/server/coordinator/log_replayer.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/failover_caller.h"

namespace conclave::broker {

// The coordinators of one kind on one shard. Each replica of their topic gets a replayer, and each
// leader also a driver. `Driver` is a subclass of CoordinatorDriver, and `Image` its state.
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped. All references must
// outlive it.
template <class Driver, class Image>
class CoordinatorSet {
 public:
  // The drivers by the number of their partition.
  using Drivers = std::map<int32_t, std::shared_ptr<Driver>>;
  using MakeDriver = std::function<std::shared_ptr<Driver>(std::unique_ptr<Leadership>)>;

  // `controllers` must call back on `executor`.
  CoordinatorSet(const coordinator::Kind& kind, MakeDriver make_driver, ReplicaManager& replicas,
                 FailoverCaller& controllers, Executor& executor)
      : topic_(kind, replicas, controllers, executor),
        make_driver_(std::move(make_driver)),
        replicas_(replicas),
        executor_(executor) {
    replicas.AddLeadershipObserver(std::bind_front(&CoordinatorSet::OnPartitionChanged, this));
  }

  CoordinatorTopic& topic() { return topic_; }
  const Drivers& drivers() const { return drivers_; }

  // Returns the driver that coordinates the group or transactional id `key`. Errors: those of
  // CoordinatorTopic::Find(); NOT_COORDINATOR, with the leader's address, if another broker is the
  // leader.
  absl::StatusOr<Driver*> DriverOf(const std::string& key) {
    ASSIGN_OR_RETURN(const auto found, topic_.Find(key));
    const auto driver = drivers_.find(found.partition());
    if (driver == drivers_.end()) return topic_.NotHere(key, found);
    return driver->second.get();
  }

 private:
  void OnPartitionChanged(const PartitionId& id) {
    if (const Replica* changed = replicas_.Find(id);
        changed && changed->topic() != topic_.kind().topic)
      return;
    const int32_t partition = id.index.value();
    if (replayers_.contains(partition) && replayers_[partition]->IsObsolete())
      replayers_.erase(partition);
    if (drivers_.contains(partition) && drivers_[partition]->HasEnded()) {
      drivers_[partition]->Coordinator()->Resign(topic_.HintOf(partition));
      drivers_.erase(partition);
    }
    if (const Replica* replica = topic_.FindReplica(partition)) Start(partition, *replica);
  }

  void Start(int32_t partition, const Replica& replica) {
    auto& replayer = replayers_[partition];
    if (replayer == nullptr) {
      replayer = std::make_unique<CoordinatorImageReplayer<Image>>(
          topic_.kind(), replica, replicas_.partitions(), replicas_.reads(), executor_,
          [this, partition] { LoadDriver(partition); });
    }
    replayer->Update();
    if (drivers_.contains(partition)) return;
    if (auto leadership = Leadership::Begin(replicas_.leaderships(), replica.id(), {})) {
      drivers_[partition] = make_driver_(std::move(leadership));
      LoadDriver(partition);
    }
  }

  void LoadDriver(int32_t partition) {
    const auto driver = drivers_.find(partition);
    if (driver != drivers_.end())
      CoordinatorDriver::LoadFrom(*driver->second, *replayers_.at(partition));
  }

  CoordinatorTopic topic_;
  const MakeDriver make_driver_;
  ReplicaManager& replicas_;
  Executor& executor_;
  std::map<int32_t, std::unique_ptr<CoordinatorImageReplayer<Image>>> replayers_;
  Drivers drivers_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_SET_H_
