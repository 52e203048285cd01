#ifndef CONCLAVE_BROKER_SERVER_GROUPS_GROUP_HOST_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_GROUP_HOST_H_

#include <cstddef>
#include <functional>
#include <tuple>

#include "absl/status/status.h"
#include "broker/group/actions.h"
#include "broker/group/classic/classic_coordinator.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/heartbeat_adapter.h"
#include "broker/partition/replica_set.h"
#include "broker/server/coordinators/coordinator_host.h"
#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/groups/group_size.h"
#include "common/base/random/random.h"

namespace conclave::broker {

// Runs the group coordinator for one partition of __consumer_offsets; see CoordinatorHost.
class GroupHost final : public CoordinatorHost {
 public:
  // Receives the coordinator's messages to members and clients.
  struct Outputs {
    std::function<void(group::StreamId, const v1::CoordinatorMessage&)> send;
    std::function<void(group::StreamId, const absl::Status&)> end;
    std::function<void(group::Reply)> reply;
  };

  // This broker must be the leader of `id`.
  GroupHost(PartitionId id, group::CoordinatorConfig config, const Random& random, Outputs outputs,
            ReplicaSet& replicas, PeerCaller& peers, CoordinatorMemory& memory);

  // The committed state of the groups.
  const group::GroupImage& groups() const { return coordinator_.committed(); }
  GroupSize SizeOfGroup(const std::string& name) const;

  // `Part` is the GroupCoordinator, the ClassicCoordinator or the HeartbeatAdapter.
  template <class Part = group::GroupCoordinator>
  Handle<Part> Coordinator() {
    return {*this, std::get<Part&>(std::tie(coordinator_, classic_, adapter_))};
  }

 private:
  coordinator::Coordinator& state_machine() override { return coordinator_; }
  bool ExecuteActions() override;
  void Verify(group::VerifyTransaction action);
  absl::Status Admit(group::GroupRecord& record, FeatureLevel level) const override {
    return group::AdmitRecord(record, level,
                              [this](const std::string& name) { return ledger().OwnerOf(name); });
  }
  StateSize SizeOf(const std::string& name) const override { return SizeOfGroup(name).Measure(); }
  void ListKeys(StateLedger& ledger) override;

  const Outputs outputs_;
  PeerCaller& peers_;
  group::GroupCoordinator coordinator_;
  group::ClassicCoordinator classic_{coordinator_};
  group::HeartbeatAdapter adapter_{coordinator_};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_GROUP_HOST_H_
