#ifndef CONCLAVE_CONTROLLER_SERVER_CONTROLLER_NODE_H_
#define CONCLAVE_CONTROLLER_SERVER_CONTROLLER_NODE_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/data/config/controller_config.h"
#include "common/data/feature/release.h"
#include "common/data/identity/identity.h"
#include "common/data/identity/stored_level.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "common/security/access/node_gate.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/controller_core.h"
#include "controller/server/controller_metrics.h"
#include "controller/server/disk_monitor.h"
#include "controller/server/leader_role.h"
#include "controller/server/metadata_watches.h"
#include "raft/node/raft_node.h"
#include "raft/transport/raft_transport.h"

namespace conclave::controller {

// A controller process: the Raft node, the metadata state machine, and the services for brokers,
// other controllers and administrators. The node applies the committed entries and passes them to
// the brokers. LeaderRole does the work of the active controller.
//
// Everything runs on `executor`, except the writes of the Raft log, which run on
// `storage_executor`, and those of snapshots. Objects that are passed by reference must outlive the
// node. The node must be destroyed only after all executors have stopped.
class ControllerNode : private raft::RaftListener {
 public:
  struct Environment {
    Transport& transport;
    Executor& executor;
    Executor& storage_executor;
    Executor& snapshot_executor;
    // Runs the planner of the balancer.
    Executor& planning_executor;
    // Holds the snapshots, in the data directory of the configuration.
    FileSystem& fs;
    Random random;
    // Called once, on the executor, if the process must end (see RaftListener::OnFatal).
    std::function<void(const absl::Status&)> on_fatal;
    // Authenticates and authorizes all requests. It must not be nullptr.
    std::shared_ptr<security::NodeGate> gate;
    // Describes the certificates and files of the process, for health checks. May be empty.
    std::function<void(v1::NodeSecurity&)> describe_security = nullptr;
    Release release = ThisRelease();
    // Called on the executor after the settings of the cluster have changed. May be empty.
    std::function<void(const ControllerConfig&)> on_config = nullptr;
  };

  // Creates a node from the state that was loaded from `storage`. Returns the errors of
  // RaftNode::Create and ReadStoredLevel().
  static absl::StatusOr<std::unique_ptr<ControllerNode>> Create(
      const ControllerConfig& config, const Identity& identity, raft::RecoveredState recovered,
      std::unique_ptr<raft::LogStorage> storage, Environment environment);
  ~ControllerNode() override;

  const std::shared_ptr<security::NodeGate>& gate() const { return gate_; }
  // Adds the controller's services to `table`. Before Start(), the controller answers requests as
  // if it did not know a leader. `table` must use gate() for its access checks.
  void AddMethods(MethodTable& table);

  // Starts the node. `endpoint` is the address at which other nodes reach it. Must be called on the
  // executor.
  void Start(const std::string& endpoint);

  // The following functions are for health checks and tests, and must be called on the executor.
  bool KnowsLeader() const { return raft_->core().leader().has_value(); }
  bool IsActive() const { return core_.active(); }
  Term term() const { return raft_->core().term(); }
  const MetadataImage& committed() const { return core_.committed(); }
  const ControllerCore::SilentFencings& silent_fencings() const { return core_.silent_fencings(); }
  const raft::RaftNode& raft_node() const { return *raft_; }
  void AddMetrics(MetricSamples& samples) const;
  // Returns the reason why this controller cannot take part in the quorum; empty if it can.
  std::string WhyNotReady() const {
    if (disk_.Hangs()) return disk_.Problem(raft_->last_snapshot_result());
    if (raft_->core().lacks_snapshot())
      return "the controller waits for a snapshot from the active controller";
    return KnowsLeader() ? "" : "the controller does not know an active controller";
  }

 private:
  ControllerNode(const ControllerConfig& config, const Identity& identity, Environment environment);

  // Implementation of RaftListener.
  void OnCommitted(const std::vector<raft::Entry>& entries) override;
  void OnSnapshot(const raft::Snapshot& snapshot) override;
  raft::SnapshotWriter::Serialize CaptureState() override;
  void OnLeadership(const raft::LeadershipChange& change) override;
  void OnServing(Term term) override { leader_->Activate(term); }
  void OnRead(raft::ReadContext context, absl::StatusOr<LogIndex> index) override {
    leader_->OnRead(context, index);
  }
  void OnFatal(const absl::Status& why) override { Fail(why); }

  v1::DescribeControllerResponse DescribeController(
      const v1::DescribeControllerRequest& request) const;
  // Stores the committed feature level. Returns false if this program does not support that level.
  bool FollowLevel();
  // Applies the committed settings of the cluster.
  void FollowSettings();
  // Passes the users, ACLs and revocations to `gate_`, which authenticates and authorizes requests.
  // `applied` is the last applied index.
  void FollowSecurity(LogIndex applied);
  void OnWatchTimer();
  void Fail(const absl::Status& why);

  // The configuration from the controller's file.
  const ControllerConfig config_;
  // The cluster-wide settings, which override parts of `config_`.
  ConfigMap applied_settings_;
  const Identity identity_;
  Environment environment_;
  Executor& executor_;
  SnapshotDirectory snapshots_;
  DiskMonitor disk_;
  StoredLevel stored_level_;
  const std::shared_ptr<security::NodeGate> gate_;
  raft::RaftTransport raft_transport_;
  std::unique_ptr<raft::RaftNode> raft_;
  ControllerCore core_;
  ElectionCounter elections_;
  MetadataWatches watches_;
  std::unique_ptr<LeaderRole> leader_;
  // The time since which no leader has been known; empty while there is one.
  std::optional<MonotonicTime> leaderless_since_;
  // The last index of the Raft log at startup, where the replay ends. Reset to 0 when the replay is
  // complete.
  LogIndex replay_end_;
  bool failed_ = false;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_CONTROLLER_NODE_H_
