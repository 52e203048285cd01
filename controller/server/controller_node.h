#ifndef CONCLAVE_CONTROLLER_SERVER_CONTROLLER_NODE_H_
#define CONCLAVE_CONTROLLER_SERVER_CONTROLLER_NODE_H_

#include <functional>
#include <map>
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
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/controller.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/controller_core.h"
#include "controller/server/balancer.h"
#include "controller/server/broker_sessions.h"
#include "controller/server/controller_metrics.h"
#include "controller/server/disk_monitor.h"
#include "controller/server/metadata_watches.h"
#include "controller/server/pending_replies.h"
#include "raft/node/raft_node.h"
#include "raft/transport/raft_transport.h"

namespace conclave::controller {

// A controller process: the Raft node, the metadata state machine, and the services for brokers,
// other controllers and administrators.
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
    // Checks all requests. If it is nullptr, the node uses one that needs no logins.
    std::shared_ptr<security::NodeGate> gate = nullptr;
    // Describes the certificates and files of the process, for health checks. May be empty.
    std::function<void(v1::NodeSecurity&)> describe_security = nullptr;
    Release release = ThisRelease();
  };

  // The maximum number of requests that wait for a commit. Further requests are refused with
  // OVERLOADED.
  static constexpr size_t kMaxPendingRequests = 10'000;

  // Creates a node from the state that was loaded from `storage`. Returns the errors of
  // RaftNode::Create and ReadStoredLevel().
  static absl::StatusOr<std::unique_ptr<ControllerNode>> Create(
      const ControllerConfig& config, const Identity& identity, raft::RecoveredState recovered,
      std::unique_ptr<raft::LogStorage> storage, Environment environment);
  ~ControllerNode() override;

  // Adds the controller's services to `table`. Before Start(), the controller answers requests as
  // if it did not know a leader.
  void AddMethods(MethodTable& table);

  // Starts the node. `endpoint` is the address at which other nodes reach it. Must be called on the
  // executor.
  void Start(const std::string& endpoint);

  // The following functions are for health checks and tests, and must be called on the executor.
  bool KnowsLeader() const { return raft_->core().leader().has_value(); }
  bool IsActive() const { return core_.active(); }
  Term term() const { return raft_->core().term(); }
  const MetadataImage& committed() const { return core_.committed(); }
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
  void OnServing(Term term) override;
  void OnRead(raft::ReadContext context, absl::StatusOr<LogIndex> index) override;
  void OnFatal(const absl::Status& why) override;

  // Defined in controller_services.cc.
  void AddAdminMethods(MethodTable& table);
  void AddControllerMethods(MethodTable& table);
  void AddQuorumMethods(MethodTable& table);
  void AddHealthMethods(MethodTable& table);
  void AddSecurityMethods(MethodTable& table);
  void AddBalanceMethods(MethodTable& table);
  void DecommissionBroker(const v1::DecommissionBrokerRequest& request,
                          Responder<v1::DecommissionBrokerResponse> respond);
  void GetHealth(Responder<v1::GetHealthResponse> respond);
  void UpgradeCluster(const v1::UpgradeClusterRequest& request,
                      Responder<v1::UpgradeClusterResponse> respond);
  v1::DescribeControllerResponse DescribeController() const;
  void CheckStop(const v1::CheckStopRequest& request, Responder<v1::CheckStopResponse> respond);
  v1::DescribeQuorumResponse DescribeQuorum() const;
  // Checks the cluster id in a request. Returns INCONSISTENT_CLUSTER_ID if the caller expects
  // another cluster at this address. Requests without a cluster id are always accepted.
  absl::Status CheckCluster(const std::string& bytes) const;
  // Like CheckCluster(), but also refuses a request from a broker that knows that a recovery has
  // replaced this quorum. It accepts other differences in the history of the metadata, so that
  // operators can still examine the quorum through such a broker.
  absl::Status CheckQuorum(const std::string& cluster_id, const RequestContext& context) const;
  // Like CheckQuorum(), but refuses a request from every broker whose history of the metadata this
  // controller does not continue.
  absl::Status CheckCaller(const std::string& cluster_id, const RequestContext& context) const;

  using AnyChange = absl::StatusOr<Change<AnyMessage>>;

  // Appends the batches of a change and answers the request once they are committed. If `change` is
  // an error or has no batches, the answer waits until all earlier entries are committed and a
  // majority has confirmed that this controller is still the leader.
  void Answer(AnyChange change, AnyResponder respond);
  // Like Answer(), but first prepares the leaders that the change replaces. It may call `plan`
  // twice.
  void AnswerAfterHandovers(std::function<AnyChange()> plan, AnyResponder respond);
  // Adds a method that changes metadata. `handle` is called only if this controller is active and
  // fewer than kMaxPendingRequests requests are waiting.
  // It takes the request and the time, and returns an absl::StatusOr<Change<Response>>.
  template <class Request, class Response, class Handle>
  void AddChangeMethod(MethodTable& table, const Method<Request, Response>& method, Handle handle);
  void AddAnyChangeMethod(MethodTable& table, const AnyMethod& method,
                          std::function<AnyChange(AnyMessage, Permissions&)> plan);
  // Adds a method that reads committed metadata. The controller answers only after a majority has
  // confirmed that it is still the leader, so the answer is never outdated.
  // `read` takes the request, and returns an absl::StatusOr<Response>.
  template <class Request, class Response, class Read>
  void AddReadMethod(MethodTable& table, const Method<Request, Response>& method, Read read);
  void AddAnyReadMethod(MethodTable& table, const AnyMethod& method,
                        std::function<absl::StatusOr<AnyMessage>(AnyMessage, Permissions&)> read);

  // Adds a method of quorum_requests.h. It runs one heartbeat after the request has arrived, so
  // that it notices a controller that has just died.
  template <class Request, class Response>
  using QuorumStep = absl::StatusOr<Response> (*)(raft::RaftNode&, const Request&, MonotonicTime);
  template <class Request, class Response>
  void AddQuorumStep(MethodTable& table, const Method<Request, Response>& method,
                     QuorumStep<Request, Response> step);
  // Calls `release` with OK once this controller may answer a read (ReadIndex, section 6.4 of
  // Ongaro's thesis). For that, a majority must confirm that it is still the leader, and everything
  // that was committed before must be applied.
  void ReleaseOnceConfirmed(PendingReplies::Release release);
  // Proposes the batches to Raft, in order. Returns false if one of them cannot be appended: this
  // controller is then no longer active.
  bool Append(Batches batches);
  // Returns the position of the last entry in the log. A reply may be based on any entry up to it.
  MetadataPosition LastPosition() const;
  void Deactivate();
  absl::Status NotController() const;
  // Adds the address of the active controller to a NOT_CONTROLLER error. Returns other errors
  // unchanged.
  absl::Status WithLeader(const absl::Status& status) const;
  // Returns true if the committed metadata contains a state that a broker has applied.
  bool Continues(const v1::HistoryMark& seen) const;
  absl::Status CheckHistory(const v1::BrokerHeartbeat& heartbeat) const;
  absl::Status OpenSession(const v1::BrokerHeartbeat& first);
  // Stores the committed feature level. Returns false if this program does not support that level.
  bool FollowLevel();
  controller::Now Now() const;
  void ArmCoreTimer();
  void BalanceLeaders();
  void OnWatchTimer();
  void Fail(const absl::Status& why);

  const ControllerConfig config_;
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
  PendingReplies pending_;
  MetadataWatches watches_;
  BrokerSessions sessions_;
  Balancer balancer_;
  // The index of the last entry that was applied to the metadata.
  LogIndex applied_index_;
  // Reads that wait for a confirmation of the leadership.
  std::map<raft::ReadContext, PendingReplies::Release> reads_;
  // Confirmed reads that wait until the entry with this index is applied.
  std::multimap<LogIndex, PendingReplies::Release> reads_to_apply_;
  uint64_t last_read_ = 0;
  std::optional<TimerId> core_timer_;
  // The time since which no leader has been known; empty while there is one.
  std::optional<MonotonicTime> leaderless_since_;
  bool failed_ = false;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_CONTROLLER_NODE_H_
