#include "controller/server/leader_role.h"

#include <glog/logging.h>

#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/controller_methods.h"
#include "controller/core/base/broker_records.h"
#include "controller/server/handovers.h"
#include "controller/server/log_room.h"
#include "controller/server/quorum_requests.h"
#include "controller/upgrade/batch_gate.h"

namespace conclave::controller {

namespace {

constexpr size_t kMaxPendingRequests = 10'000;
constexpr Duration kReferralTimeout = Duration::Seconds(1);

// The ACLs of a controller that is not active may be old, so it sends this instead of a denial.
absl::Status NotActive(NodeId node) {
  return MakeError(v1::NOT_CONTROLLER, "controller ", node.value(),
                   " is not active, and its users and ACLs do not allow the request; "
                   "ask the active controller");
}

size_t UncommittedBytes(const raft::RaftCore& raft) {
  size_t bytes = 0;
  for (LogIndex i = raft.commit_index() + 1; i <= raft.log().last_index(); ++i)
    bytes += raft.log().At(i).Bytes();
  return bytes;
}

absl::Status ControllerChanged() {
  return MakeError(v1::CONTROLLER_CHANGED,
                   "the controller lost its leadership before the change was committed. "
                   "The change may or may not take effect; check before you retry");
}

}  // namespace

ControllerCore::Options CoreOptionsOf(const ControllerConfig& config, FeatureLevel initial_level) {
  return {.broker_session_timeout = config.broker_session_timeout,
          .broker_session_grace = config.broker_session_grace,
          .leader_balance_interval = config.leader_balance_interval,
          .power_loss_election_wait = config.power_loss_election_wait,
          .demotion = config.demotion,
          .initial_level = initial_level};
}

LeaderRole::LeaderRole(const ControllerConfig& config, ClusterId cluster_id,
                       Environment environment)
    : node_id_(config.node_id),
      cluster_id_(cluster_id),
      core_(environment.core),
      raft_(environment.raft),
      gate_(environment.gate),
      transport_(environment.transport),
      executor_(environment.executor),
      on_fatal_(std::move(environment.on_fatal)),
      sessions_({.opened = [this](const v1::BrokerHeartbeat& first) { return OpenSession(first); },
                 .heartbeat =
                     [this](const v1::BrokerHeartbeat& heartbeat) { return Heartbeat(heartbeat); },
                 .broken =
                     [this](BrokerId broker, BrokerEpoch epoch) {
                       core_.StreamBroken(broker, epoch, Now());
                       ArmCoreTimer();
                     }}),
      balancer_(config.balance,
                {.core = core_,
                 .transport = transport_,
                 .executor = executor_,
                 .planning_executor = environment.planning_executor,
                 .append = [this](Batches batches) { Append(std::move(batches)); }}) {
  gate_.policy().SetOutdated(NotActive(config.node_id));
}

void LeaderRole::SetConfig(const ControllerConfig& config) {
  core_.SetTimes(CoreOptionsOf(config, kFirstLevel), Now().time);
  balancer_.SetConfig(config.balance);
  ArmCoreTimer();
}

void LeaderRole::Activate(Term term) {
  LOG(INFO) << "Controller " << node_id_ << " is active in term " << term
            << "; its metadata is at index " << core_.committed().position().index;
  gate_.policy().SetOutdated(absl::OkStatus());
  stranded_.Clear();
  if (!Append(core_.Activate(term, Now()))) return;
  const auto bootstrap = core_.Bootstrap(cluster_id_, Now());
  if (!bootstrap.ok()) return on_fatal_(bootstrap.status());
  if (!Append(bootstrap->batches)) return;
  balancer_.Begin();
  ArmCoreTimer();
}

void LeaderRole::Deactivate() {
  if (core_.active()) {
    LOG(INFO) << "Controller " << node_id_ << " is no longer active";
    core_.Deactivate();
    balancer_.End();
    gate_.policy().SetOutdated(NotActive(node_id_));
  }
  if (core_timer_) executor_.Cancel(*core_timer_);
  core_timer_.reset();
  pending_.FailAll(ControllerChanged());
  sessions_.CloseAll(NotController());
}

void LeaderRole::OnApplied(LogIndex index) {
  applied_index_ = index;
  pending_.ReleaseUpTo(index);
  reads_.ReleaseUpTo(index);
}

void LeaderRole::OnRead(raft::ReadContext context, absl::StatusOr<LogIndex> index) {
  if (!index.ok()) index = WithLeader(index.status());
  reads_.Resolve(context, index, applied_index_);
}

void LeaderRole::Answer(AnyChange change, AnyResponder respond) {
  executor_.CheckCurrent();
  if (!core_.active()) return respond(NotController());
  if (change.ok()) {
    // A client may ask for something that the feature level does not allow yet.
    absl::Status admitted = AdmitBatches(change->batches, core_.speculative().feature_level());
    admitted.Update(CheckRoomInLog(UncommittedBytes(raft_.core()), change->batches));
    if (!admitted.ok()) return respond(admitted);
    if (!Append(change->batches)) return respond(ControllerChanged());
  }
  // The answer may be based on any entry of the log.
  const raft::LogPosition newest = raft_.core().log().last();
  const bool changes = change.ok() && !change->batches.empty();
  if (auto* registered = changes ? change->response.As<v1::RegisterBrokerResponse>() : nullptr)
    CompleteResponse(newest.index, *registered);
  PendingReplies::Release release = [change = std::move(change),
                                     respond = std::move(respond)](absl::Status committed) mutable {
    if (!committed.ok()) return respond(committed);
    if (!change.ok()) return respond(change.status());
    respond(std::move(change->response));
  };
  // An error or an empty change may be based on uncommitted records, so the answer waits for them.
  // The answer also needs a proof that this controller is still the leader, because another
  // controller may have newer metadata. Without a batch whose commit proves that, a majority must
  // confirm the leadership first.
  if (!changes) {
    release = [this, release = std::move(release)](absl::Status committed) mutable {
      if (!committed.ok()) return release(std::move(committed));
      ReleaseOnceConfirmed(std::move(release));
    };
  }
  if (newest.index <= applied_index_) {
    release(absl::OkStatus());
  } else {
    pending_.Wait({newest.index, newest.term}, std::move(release));
  }
  ArmCoreTimer();
}

void LeaderRole::AnswerAfterHandovers(std::function<AnyChange()> plan, AnyResponder respond) {
  AnyChange first = plan();
  if (!first.ok() || Handovers::Find(core_.speculative(), first->batches).empty())
    return Answer(std::move(first), std::move(respond));
  const auto finish = [this, plan, respond](const Handovers& handovers) {
    if (!core_.active()) return Answer(NotController(), respond);
    AnyChange change = plan();
    const absl::Status ready =
        change.ok() ? handovers.CheckForOperator(core_.speculative(), change->batches)
                    : change.status();
    if (!ready.ok()) change = ready;
    Answer(std::move(change), respond);
  };
  Handovers::Prepare(core_.speculative(), first->batches, transport_, executor_, finish);
}

void LeaderRole::ReleaseOnceConfirmed(PendingReplies::Release release) {
  if (!core_.active()) return release(NotController());
  const raft::ReadContext context = reads_.Add(std::move(release));
  if (const absl::Status taken = raft_.ReadIndex(context); !taken.ok())
    OnRead(context, MakeError(v1::OVERLOADED, std::string(taken.message())));
}

void LeaderRole::OnBrokerContact(BrokerId broker) {
  if (core_.active()) return stranded_.OnContact(broker, Now().time);
  const auto leader = raft_.core().leader();
  if (!leader || raft_.core().role() != raft::Role::kFollower) return;
  const std::string endpoint = raft_.EndpointOf(*leader);
  if (endpoint.empty()) return;
  v1::ReportReferralRequest request;
  request.set_cluster_id(cluster_id_.ToBytes());
  request.set_node_id(node_id_.value());
  request.set_broker_id(broker.value());
  // The broker's next attempt repeats a report that fails.
  CallMethod(transport_, endpoint, controller_methods::kReportReferral, request,
             {.deadline = Now().time + kReferralTimeout, .node = NodeLabel(leader->node)},
             executor_, [](const absl::StatusOr<v1::ReportReferralResponse>& response) {
               VLOG_IF(1, !response.ok()) << "cannot report a broker to the active controller: "
                                          << Describe(response.status());
             });
}

void LeaderRole::OnReferral(NodeId voter, BrokerId broker) {
  const auto* successor = raft_.core().log().voters().Find(voter);
  if (successor == nullptr || !stranded_.OnReferral(broker, Now().time)) return;
  if (const absl::Status begun = raft_.TransferLeadership(successor->key); !begun.ok()) {
    VLOG(1) << "cannot hand over before the next referral: " << begun;
    return;
  }
  stranded_.OnHandOver(Now().time);
  LOG(WARNING) << "This controller hands over to controller " << voter << ", because broker "
               << broker
               << " reaches that one but not this one. Check the network and the firewall from the "
                  "brokers to this controller";
}

absl::Status LeaderRole::CheckCluster(const std::string& bytes) const {
  return bytes.empty() ? absl::OkStatus() : CheckClusterId(cluster_id_, bytes);
}

absl::Status LeaderRole::CheckCapacity() const {
  if (pending_.size() < kMaxPendingRequests) return absl::OkStatus();
  return MakeError(v1::OVERLOADED, "controller ", node_id_.value(), " has ", kMaxPendingRequests,
                   " changes waiting to be committed; retry in a moment");
}

absl::Status LeaderRole::NotController() const {
  return WithLeader(MakeError(v1::NOT_CONTROLLER, ""));
}

v1::DescribeQuorumResponse LeaderRole::DescribeQuorum() const {
  v1::DescribeQuorumResponse response = DescribeMembers(raft_, Now().time);
  response.set_cluster_id(cluster_id_.ToBytes());
  response.set_quorum_id(core_.committed().history().ToProto().quorum_id());
  core_.metadata_lag().AddBrokers(Now().time, response);
  return response;
}

controller::Now LeaderRole::Now() const {
  return {executor_.clock().Now(), executor_.clock().WallNow()};
}

bool LeaderRole::Append(Batches batches) {
  executor_.CheckCurrent();
  if (batches.empty()) return true;
  if (const absl::Status admitted = AdmitBatches(batches, core_.speculative().feature_level());
      !admitted.ok()) {
    on_fatal_(admitted);
    return false;
  }
  for (const v1::MetadataBatch& batch : batches) {
    std::string bytes = batch.SerializeAsString();
    // Every controller must be able to parse the batch once it is in the log.
    if (v1::MetadataBatch again; !again.ParseFromString(bytes)) {
      LOG(ERROR)
          << "Dropped a batch of metadata records because its serialized form cannot be parsed: "
          << batch.ShortDebugString();
      Deactivate();
      raft_.StepDown();
      return false;
    }
    const auto position = raft_.Propose(std::move(bytes));
    if (!position.ok()) {
      LOG(ERROR) << "Raft refused a batch of metadata records: " << position.status();
      Deactivate();
      raft_.StepDown();
      return false;
    }
    core_.Appended({position->index, position->term}, batch, Now().time);
  }
  balancer_.OnMetadata();
  return true;
}

absl::Status LeaderRole::WithLeader(const absl::Status& status) const {
  if (ErrorCodeOf(status) != v1::NOT_CONTROLLER) return status;
  const auto leader = raft_.core().leader();
  if (!leader || leader == raft_.core().self()) {
    return MakeError(v1::NOT_CONTROLLER, "controller ", node_id_.value(),
                     " is not active and does not know the active one. An election may be "
                     "running; see 'conclave quorum status'");
  }
  v1::NodeHint hint;
  hint.set_node_id(leader->node.value());
  hint.set_endpoint(raft_.EndpointOf(*leader));
  hint.set_epoch(static_cast<int64_t>(raft_.core().term().value()));
  return MakeError(
      v1::NOT_CONTROLLER,
      absl::StrCat("controller ", node_id_.value(), " is not active; the active one is controller ",
                   leader->node.value(), " at ", hint.endpoint()),
      hint);
}

absl::Status LeaderRole::CheckHistory(const v1::BrokerHeartbeat& heartbeat) const {
  // This controller may only be a deposed leader. The registration decides, because the controller
  // confirms its leadership for that.
  if (core_.active() &&
      !core_.committed().contents().Continues(HistoryMark::FromProto(heartbeat.history()))) {
    return MakeError(v1::STALE_BROKER_EPOCH,
                     "the broker has applied metadata that this controller does not have");
  }
  return absl::OkStatus();
}

absl::Status LeaderRole::OpenSession(const v1::BrokerHeartbeat& first) {
  // A broker of another cluster may have the same id as one of this cluster.
  RETURN_IF_ERROR(CheckCluster(first.cluster_id()));
  OnBrokerContact(BrokerId(first.broker_id()));
  RETURN_IF_ERROR(CheckHistory(first));
  const absl::Status opened =
      core_.StreamOpened(BrokerId(first.broker_id()), BrokerEpoch(first.broker_epoch()), Now());
  ArmCoreTimer();
  return WithLeader(opened);
}

absl::StatusOr<v1::BrokerHeartbeatReply> LeaderRole::Heartbeat(
    const v1::BrokerHeartbeat& heartbeat) {
  RETURN_IF_ERROR(CheckHistory(heartbeat));
  if (!core_.active() || raft_.core().role() != raft::Role::kLeader) return NotController();
  const controller::Now now = Now();
  stranded_.OnContact(BrokerId(heartbeat.broker_id()), now.time);
  auto change = core_.Heartbeat(heartbeat, now, now.time - raft_.core().MajorityContact());
  if (!change.ok()) return WithLeader(change.status());
  if (!Append(change->batches)) return NotController();
  ArmCoreTimer();
  return std::move(change->response);
}

void LeaderRole::ArmCoreTimer() {
  if (core_timer_) executor_.Cancel(*core_timer_);
  core_timer_.reset();
  const MonotonicTime deadline = core_.NextDeadline();
  if (deadline == MonotonicTime::Never()) return;
  core_timer_ = executor_.PostAt(deadline, [this] {
    core_timer_.reset();
    if (!core_.active()) return;
    if (!Append(core_.Tick(Now()))) return;
    BalanceLeaders();
    ArmCoreTimer();
  });
}

void LeaderRole::BalanceLeaders() {
  std::vector<PartitionId> due = core_.TakeDueElections(Now());
  const auto elect = [this, due](const Handovers& handovers) mutable {
    if (!core_.active()) return;
    const auto unready = handovers.Unready(core_.speculative(), core_.ElectPreferred(due, Now()));
    std::erase_if(due, [&](const PartitionId& id) { return unready.contains(id); });
    Append(core_.ElectPreferred(due, Now()));
  };
  Handovers::Prepare(core_.speculative(), core_.ElectPreferred(due, Now()), transport_, executor_,
                     elect);
}

}  // namespace conclave::controller
