#ifndef CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_SET_H_
#define CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_SET_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/partition/replica_set.h"
#include "broker/server/coordinators/coordinator_host.h"
#include "broker/server/coordinators/coordinator_topic.h"
#include "broker/server/coordinators/replayer.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

// The coordinators of one kind on one shard. Each replica of their topic gets a replayer, and each
// leader also a host. `Host` is a subclass of CoordinatorHost, and `Image` its state.
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped. All references must
// outlive it.
template <class Host, class Image>
class CoordinatorSet {
 public:
  // The hosts by the number of their partition.
  using Hosts = std::map<int32_t, std::shared_ptr<Host>>;
  using MakeHost = std::function<std::shared_ptr<Host>(const PartitionId&)>;

  // `controllers` must call back on `executor`.
  CoordinatorSet(const coordinator::Kind& kind, MakeHost make_host, ReplicaSet& replicas,
                 FailoverCaller& controllers, Executor& executor)
      : topic_(kind, replicas, controllers, executor),
        make_host_(std::move(make_host)),
        replicas_(replicas),
        executor_(executor) {}

  // Starts and ends replayers and hosts. Call this after replicas or their roles have changed.
  void Update() {
    UpdateReplayers();
    UpdateHosts();
  }

  CoordinatorTopic& topic() { return topic_; }
  const Hosts& hosts() const { return hosts_; }

  // Returns the host for a key. Errors: those of CoordinatorTopic::Find(); NOT_COORDINATOR, with
  // the leader's address, if another broker is the leader.
  absl::StatusOr<Host*> HostOf(const std::string& key) {
    ASSIGN_OR_RETURN(const auto found, topic_.Find(key));
    const auto host = hosts_.find(found.partition());
    if (host == hosts_.end()) return topic_.NotHere(key, found);
    return host->second.get();
  }

 private:
  void UpdateReplayers() {
    std::erase_if(replayers_, [](const auto& entry) { return entry.second->IsObsolete(); });
    for (int32_t partition = 0, count = topic_.partitions(); partition < count; ++partition) {
      const Replica* replica = topic_.FindReplica(partition);
      if (replica == nullptr) continue;
      auto& replayer = replayers_[partition];
      if (replayer == nullptr) {
        replayer = std::make_unique<ImageReplayer<Image>>(
            topic_.kind(), *replica, replicas_.partitions(), replicas_.reads(), executor_,
            [this, partition] { LoadHost(partition); });
      }
      replayer->Update();
    }
  }

  void UpdateHosts() {
    for (auto it = hosts_.begin(); it != hosts_.end();) {
      const Replica* replica = topic_.FindLeader(it->first);
      if (replica != nullptr && replica->leader()->leader_epoch() == it->second->epoch()) {
        ++it;
        continue;
      }
      it->second->Coordinator()->Resign(topic_.HintOf(it->first));
      it = hosts_.erase(it);
    }
    for (int32_t partition = 0, count = topic_.partitions(); partition < count; ++partition) {
      const Replica* replica = hosts_.contains(partition) ? nullptr : topic_.FindLeader(partition);
      if (replica == nullptr) continue;
      hosts_[partition] = make_host_(replica->id());
      LoadHost(partition);
    }
  }

  void LoadHost(int32_t partition) {
    const auto host = hosts_.find(partition);
    if (host != hosts_.end()) CoordinatorHost::LoadFrom(*host->second, *replayers_.at(partition));
  }

  CoordinatorTopic topic_;
  const MakeHost make_host_;
  ReplicaSet& replicas_;
  Executor& executor_;
  std::map<int32_t, std::unique_ptr<ImageReplayer<Image>>> replayers_;
  Hosts hosts_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_SET_H_
