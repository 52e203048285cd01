#ifndef CONCLAVE_CONTROLLER_SERVER_LEADER_ROLE_H_
#define CONCLAVE_CONTROLLER_SERVER_LEADER_ROLE_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/data/config/controller_config.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "common/security/access/node_gate.h"
#include "controller/core/brokers/stranded_brokers.h"
#include "controller/core/controller_core.h"
#include "controller/server/balancer.h"
#include "controller/server/broker_sessions.h"
#include "controller/server/pending_reads.h"
#include "controller/server/pending_replies.h"
#include "raft/node/raft_node.h"

namespace conclave::controller {

using AnyChange = absl::StatusOr<Change<AnyMessage>>;

ControllerCore::Options CoreOptionsOf(const ControllerConfig& config, FeatureLevel initial_level);

template <class Response>
AnyChange ToAnyChange(absl::StatusOr<Change<Response>> change) {
  if (!change.ok()) return change.status();
  return Change<AnyMessage>{std::move(change->batches),
                            AnyMessage::Of(std::move(change->response))};
}

// The work that only the active controller does. This class appends changes to the Raft log, and
// delays answers until they are safe. It also runs the timer of the core, the sessions of the
// brokers and the balancer. While the controller is not active, it answers with NOT_CONTROLLER.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// both executors have stopped.
class LeaderRole {
 public:
  struct Environment {
    ControllerCore& core;
    raft::RaftNode& raft;
    security::NodeGate& gate;
    Transport& transport;
    Executor& executor;
    Executor& planning_executor;
    // Called if the process must end.
    std::function<void(const absl::Status&)> on_fatal;
  };

  LeaderRole(const ControllerConfig& config, ClusterId cluster_id, Environment environment);

  // Applies the settings that can change at run time.
  void SetConfig(const ControllerConfig& config);

  // The owner reports the events of RaftListener with these functions, after it has updated the
  // committed metadata.
  void Activate(Term term);
  void Deactivate();
  void OnApplied(LogIndex index);
  void OnSnapshot(LogIndex index) { applied_index_ = index; }
  void OnRead(raft::ReadContext context, absl::StatusOr<LogIndex> index);

  // Appends the batches of a change and answers the request once they are committed. If `change` is
  // an error or has no batches, the answer waits until all earlier entries are committed and a
  // majority has confirmed that this controller is still the leader.
  void Answer(AnyChange change, AnyResponder respond);
  // Commits a change that may replace partition leaders, and answers the request. First asks those
  // leaders to prepare the handover. `plan` computes the change, and may be called twice.
  void AnswerAfterHandovers(std::function<AnyChange()> plan, AnyResponder respond);
  // Calls `release` with OK once this controller may answer a read; see PendingReads.
  void ReleaseOnceConfirmed(PendingReplies::Release release);

  // Notes that a broker asks this controller for a registration or a session. A controller that
  // is not active reports that to the active one.
  void OnBrokerContact(BrokerId broker);
  // Transfers the Raft leadership to `voter` if the broker keeps reaching that voter, but not this
  // controller.
  void OnReferral(NodeId voter, BrokerId broker);

  // Checks the cluster id in a request. Returns INCONSISTENT_CLUSTER_ID if the caller expects
  // another cluster at this address. Requests without a cluster id are always accepted.
  absl::Status CheckCluster(const std::string& bytes) const;
  // Returns OVERLOADED if too many requests wait for a commit.
  absl::Status CheckCapacity() const;
  // Returns NOT_CONTROLLER, with the address of the active controller if it is known.
  absl::Status NotController() const;
  v1::DescribeQuorumResponse DescribeQuorum() const;
  controller::Now Now() const;

  ControllerCore& core() const { return core_; }
  Transport& transport() const { return transport_; }
  Executor& executor() const { return executor_; }
  BrokerSessions& sessions() { return sessions_; }
  Balancer& balancer() { return balancer_; }

 private:
  // Proposes the batches to Raft, in order. Returns false if one of them cannot be appended: this
  // controller is then no longer active.
  bool Append(Batches batches);
  // Adds the address of the active controller to a NOT_CONTROLLER error. Returns other errors
  // unchanged.
  absl::Status WithLeader(const absl::Status& status) const;
  absl::Status CheckHistory(const v1::BrokerHeartbeat& heartbeat) const;
  absl::Status OpenSession(const v1::BrokerHeartbeat& first);
  absl::StatusOr<v1::BrokerHeartbeatReply> Heartbeat(const v1::BrokerHeartbeat& heartbeat);
  void ArmCoreTimer();
  void BalanceLeaders();

  const NodeId node_id_;
  const ClusterId cluster_id_;
  ControllerCore& core_;
  raft::RaftNode& raft_;
  security::NodeGate& gate_;
  Transport& transport_;
  Executor& executor_;
  const std::function<void(const absl::Status&)> on_fatal_;
  PendingReplies pending_;
  PendingReads reads_;
  BrokerSessions sessions_;
  Balancer balancer_;
  StrandedBrokers stranded_;
  // The index of the last entry that was applied to the metadata.
  LogIndex applied_index_;
  std::optional<TimerId> core_timer_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_LEADER_ROLE_H_
