#ifndef CONCLAVE_BROKER_SERVER_GROUP_GROUP_COORDINATOR_DRIVER_H_
#define CONCLAVE_BROKER_SERVER_GROUP_GROUP_COORDINATOR_DRIVER_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <type_traits>

#include "absl/status/status.h"
#include "broker/group/actions.h"
#include "broker/group/classic/classic_coordinator.h"
#include "broker/group/consumer_heartbeat_adapter.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/image.h"
#include "broker/group/records.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/server/coordinator/coordinator_driver.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/coordinator/state_memory_tracker.h"
#include "broker/server/group/group_size_estimator.h"
#include "common/base/random/random.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Runs the group coordinator for one partition of __consumer_offsets; see CoordinatorDriver.
class GroupCoordinatorDriver final : public CoordinatorDriver {
 public:
  // Receives the coordinator's messages to members and clients.
  struct Outputs {
    std::function<void(group::StreamId, const v1::CoordinatorMessage&)> send;
    std::function<void(group::StreamId, const absl::Status&)> end;
    std::function<void(group::Reply)> reply;
  };

  GroupCoordinatorDriver(std::unique_ptr<Leadership> leadership, group::CoordinatorConfig config,
                         const Random& random, Outputs outputs, const MetadataImage& image,
                         InterBrokerClient& peers, CoordinatorMemory& memory);

  // The committed state of the groups.
  const group::GroupImage& groups() const { return coordinator_.committed(); }
  const group::TopicView& topics() const { return coordinator_.topics(); }
  absl::Status CheckServing() const { return coordinator_.CheckServing(); }
  GroupSizeEstimator SizeOfGroup(const std::string& name) const;
  std::string OwnerOf(const std::string& name) const { return tracker().OwnerOf(name); }

  // Returns a handle for calling the coordinator. `Part` is the GroupCoordinator, one of its parts,
  // the ClassicCoordinator or the ConsumerHeartbeatAdapter.
  template <class Part = group::GroupCoordinator>
  Handle<Part> Coordinator() {
    if constexpr (std::is_same_v<Part, decltype(classic_)> ||
                  std::is_same_v<Part, decltype(adapter_)>) {
      return {*this, std::get<Part&>(std::tie(classic_, adapter_))};
    } else {
      return {*this, coordinator_.part<Part>()};
    }
  }

 private:
  coordinator::Coordinator& state_machine() override { return coordinator_; }
  bool ExecuteActions() override;
  void Verify(group::VerifyTransaction action);
  absl::Status Admit(group::GroupRecord& record, FeatureLevel level) const override {
    return group::AdmitRecord(record, level,
                              [this](const std::string& name) { return OwnerOf(name); });
  }
  StateSize SizeOf(const std::string& name) const override { return SizeOfGroup(name).Measure(); }
  void ListKeys(StateMemoryTracker& tracker) override;

  const Outputs outputs_;
  InterBrokerClient& peers_;
  group::GroupCoordinator coordinator_;
  group::ClassicCoordinator classic_{coordinator_};
  group::ConsumerHeartbeatAdapter adapter_{coordinator_};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_GROUP_COORDINATOR_DRIVER_H_
