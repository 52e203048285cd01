#include "controller/server/controller_node.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"
#include "common/node/monitoring/node_metrics.h"
#include "controller/server/handovers.h"
#include "controller/server/metadata_log.h"
#include "controller/server/quorum_requests.h"
#include "controller/upgrade/batch_gate.h"

namespace conclave::controller {
namespace {

// See raft::Config::first_election_wait.
constexpr Duration kFirstElectionWait = Duration::Seconds(10);
// Heartbeats wait behind an append or a chunk of a snapshot. This size crosses a link of 2 Mbit/s
// within the shortest default election timeout.
constexpr size_t kMaxAppendBytes = 64 << 10;

raft::RaftNode::Options RaftOptions(const ControllerConfig& config, const Identity& identity) {
  raft::RaftNode::Options options;
  options.config.cluster_id = identity.cluster_id;
  options.config.self = {.node = config.node_id, .directory = identity.directory_id};
  options.config.endpoint = ToString(config.advertised_listener.value_or(config.listener));
  options.config.heartbeat_interval = config.heartbeat_interval;
  options.config.election_timeout_min = config.election_timeout_min;
  options.config.election_timeout_max = config.election_timeout_max;
  options.config.first_election_wait = kFirstElectionWait;
  options.config.max_append_bytes = kMaxAppendBytes;
  options.config.retained_entries = config.retained_entries;
  options.snapshot_limits = {config.snapshot_bytes, config.snapshot_interval};
  for (const BootstrapController& controller : config.bootstrap) {
    options.config.bootstrap_nodes.push_back(controller.node_id);
    options.endpoints.emplace(controller.node_id, ToString(controller.endpoint));
  }
  return options;
}

// The ACLs of a controller that is not active may be old, so it sends this instead of a denial.
absl::Status NotActive(NodeId node) {
  return MakeError(v1::NOT_CONTROLLER,
                   absl::StrCat("controller ", node.value(),
                                " is not active, and its users and ACLs do not allow the request; "
                                "ask the active controller"));
}

void LogVoters(const raft::Entry& entry) {
  const raft::VoterSet voters = *raft::VoterSet::Parse(*entry.data);
  LOG(INFO) << "The voters from index " << entry.index << " on are "
            << absl::StrJoin(voters.members(), ", ", [](std::string* out, const auto& voter) {
                 absl::StrAppend(out, voter.key.node.value(), "@", voter.endpoint, "#",
                                 voter.key.directory.ToString());
               });
}

}  // namespace

ControllerNode::ControllerNode(const ControllerConfig& config, const Identity& identity,
                               Environment environment)
    : config_(config),
      identity_(identity),
      environment_(std::move(environment)),
      executor_(environment_.executor),
      snapshots_(environment_.fs, config.data_dir),
      disk_(environment_.fs, config.data_dir, executor_, environment_.snapshot_executor),
      stored_level_(environment_.fs, config.data_dir, executor_, environment_.snapshot_executor,
                    [] {}),
      gate_(environment_.gate != nullptr ? environment_.gate : security::OpenGate(executor_)),
      raft_transport_(environment_.transport, executor_,
                      environment_.random.Fork("raft transport")),
      core_({.broker_session_timeout = config.broker_session_timeout,
             .broker_session_grace = config.broker_session_grace,
             .leader_balance_interval = config.leader_balance_interval,
             .power_loss_election_wait = config.power_loss_election_wait,
             .initial_level = environment_.release.highest_level},
            environment_.random.Fork("controller")),
      watches_(identity.cluster_id,
               {.image = [this]() -> const MetadataImage& { return core_.committed(); },
                .since =
                    [this](MetadataPosition from) {
                      return BatchesSince(raft_->core().log(), from,
                                          core_.committed().position().index);
                    },
                .commit_index = [this] { return core_.committed().position().index; },
                .continues = [this](const v1::HistoryMark& seen) { return Continues(seen); },
                .controllers = [this] { return VoterAddresses(*raft_); }}),
      sessions_({.opened = [this](const v1::BrokerHeartbeat& first) { return OpenSession(first); },
                 .heartbeat = [this](const v1::BrokerHeartbeat& heartbeat)
                     -> absl::StatusOr<v1::BrokerHeartbeatReply> {
                   RETURN_IF_ERROR(CheckHistory(heartbeat));
                   auto change = core_.Heartbeat(heartbeat, Now());
                   if (!change.ok()) return WithLeader(change.status());
                   if (!Append(change->batches)) return NotController();
                   ArmCoreTimer();
                   return std::move(change->response);
                 },
                 .broken =
                     [this](BrokerId broker, BrokerEpoch epoch) {
                       core_.StreamBroken(broker, epoch, Now());
                       ArmCoreTimer();
                     }}),
      balancer_(config.balance,
                {.core = core_,
                 .transport = environment_.transport,
                 .executor = executor_,
                 .planning_executor = environment_.planning_executor,
                 .append = [this](Batches batches) { Append(std::move(batches)); }}) {
  gate_->policy().SetOutdated(NotActive(config.node_id));
}

ControllerNode::~ControllerNode() = default;

absl::StatusOr<std::unique_ptr<ControllerNode>> ControllerNode::Create(
    const ControllerConfig& config, const Identity& identity, raft::RecoveredState recovered,
    std::unique_ptr<raft::LogStorage> storage, Environment environment) {
  std::unique_ptr<ControllerNode> node(
      new ControllerNode(config, identity, std::move(environment)));
  RETURN_IF_ERROR(node->stored_level_.Load(node->environment_.release));
  auto raft = raft::RaftNode::Create(RaftOptions(config, identity), std::move(recovered),
                                     std::move(storage),
                                     {.port = node->raft_transport_,
                                      .executor = node->executor_,
                                      .storage_executor = node->environment_.storage_executor,
                                      .snapshot_executor = node->environment_.snapshot_executor,
                                      .snapshots = node->snapshots_,
                                      .listener = *node},
                                     node->environment_.random.Fork("raft"));
  if (!raft.ok()) return raft.status();
  node->raft_ = *std::move(raft);
  node->raft_transport_.SetReceiver(
      {.on_message = [raw = node->raft_.get()](const v1::RaftMessage& m) { raw->Receive(m); },
       .on_stream_reset = [raw = node->raft_.get()](
                              const raft::ReplicaKey& peer) { raw->PeerStreamReset(peer); }});
  return node;
}

void ControllerNode::AddMethods(MethodTable& table) {
  table.SetGate(gate_);
  raft_transport_.AddMethods(table);
  AddAdminMethods(table);
  AddControllerMethods(table);
  AddQuorumMethods(table);
  AddHealthMethods(table);
  AddSecurityMethods(table);
  AddBalanceMethods(table);
}

void ControllerNode::Start(const std::string& endpoint) {
  leaderless_since_ = Now().time;
  LOG_IF(WARNING, raft_->core().log().voters().empty() && config_.bootstrap.empty())
      << "This controller is not a voter and knows no other controller. To join a cluster, set "
         "controller.bootstrap and restart it. The first controller of a new cluster must be "
         "formatted with --initial-voters";
  raft_->Start(endpoint);
  OnWatchTimer();
}

void ControllerNode::OnCommitted(const std::vector<raft::Entry>& entries) {
  std::vector<v1::CommittedBatch> batches;
  for (const raft::Entry& entry : entries) {
    if (entry.kind == raft::EntryKind::kVoters) LogVoters(entry);
    if (entry.kind != raft::EntryKind::kData) continue;
    auto committed = ParseBatch(entry);
    if (!committed.ok()) return Fail(committed.status());
    const v1::MetadataBatch& batch = committed->batch();
    if (core_.active()) elections_.Count(core_.committed(), batch);
    const MetadataPosition position{entry.index, entry.term};
    absl::Status applied = CheckLevel(batch, core_.committed().feature_level());
    if (applied.ok()) applied = core_.Committed(position, batch);
    if (!applied.ok()) {
      return Fail(MakeError(
          ErrorCodeOf(applied),
          absl::StrCat("entry ", entry.index.value(), " of the metadata log cannot be applied: ",
                       std::string(applied.message()))));
    }
    if (!FollowLevel()) return;
    batches.push_back(*std::move(committed));
  }
  raft_->SetQuorumId(core_.committed().history().quorum);
  gate_->policy().Publish(core_.committed().security());
  applied_index_ = entries.back().index;
  // Brokers also learn a change of the voters from this message.
  watches_.Committed(batches, Now().time);
  pending_.ReleaseUpTo(applied_index_);
  while (!reads_to_apply_.empty() && reads_to_apply_.begin()->first <= applied_index_) {
    reads_to_apply_.begin()->second(absl::OkStatus());
    reads_to_apply_.erase(reads_to_apply_.begin());
  }
}

void ControllerNode::OnSnapshot(const raft::Snapshot& snapshot) {
  auto image = MetadataImage::FromSnapshot(*snapshot.data);
  if (!image.ok()) return Fail(image.status());
  if (!image->cluster_id().IsNone() && image->cluster_id() != identity_.cluster_id) {
    return Fail(
        MakeError(v1::INCONSISTENT_CLUSTER_ID,
                  absl::StrCat("the newest snapshot in ", snapshots_.path(),
                               " belongs to the other cluster ", image->cluster_id().ToString())));
  }
  LOG(INFO) << "Loaded the snapshot of index " << snapshot.index() << " with "
            << image->topics().size() << " topics";
  core_.Restore(*std::move(image));
  if (!FollowLevel()) return;
  raft_->SetQuorumId(core_.committed().history().quorum);
  gate_->policy().Publish(core_.committed().security());
  applied_index_ = snapshot.index();
  watches_.CloseAll(
      MakeError(v1::METADATA_BEHIND, "the controller has loaded a snapshot; connect again"));
}

bool ControllerNode::FollowLevel() {
  const absl::Status supported = core_.committed().CheckSupportedBy(environment_.release);
  supported.ok() ? stored_level_.Raise(core_.committed().required_level()) : Fail(supported);
  return supported.ok();
}

raft::SnapshotWriter::Serialize ControllerNode::CaptureState() {
  return [contents = core_.committed().contents()] {
    return contents.ToSnapshot().SerializeAsString();
  };
}

void ControllerNode::OnLeadership(const raft::LeadershipChange& change) {
  LOG(INFO) << "Term " << change.term << ": role " << raft::RoleName(change.role) << ", leader "
            << (change.leader ? ToString(change.leader->node) : std::string("unknown"));
  if (change.leader) {
    leaderless_since_.reset();
  } else if (!leaderless_since_) {
    leaderless_since_ = Now().time;
  }
  if (change.role != raft::Role::kLeader) Deactivate();
}

void ControllerNode::OnServing(Term term) {
  LOG(INFO) << "Controller " << config_.node_id << " is active in term " << term
            << "; its metadata is at index " << core_.committed().position().index;
  gate_->policy().SetOutdated(absl::OkStatus());
  if (!Append(core_.Activate(term, Now()))) return;
  const auto bootstrap = core_.Bootstrap(identity_.cluster_id, Now());
  if (!bootstrap.ok()) return Fail(bootstrap.status());
  if (!Append(bootstrap->batches)) return;
  balancer_.Begin();
  ArmCoreTimer();
}

void ControllerNode::ReleaseOnceConfirmed(PendingReplies::Release release) {
  if (!core_.active()) return release(NotController());
  const raft::ReadContext context(++last_read_);
  if (absl::Status taken = raft_->ReadIndex(context); !taken.ok()) {
    return release(MakeError(v1::OVERLOADED, std::string(taken.message())));
  }
  reads_[context] = std::move(release);
}

void ControllerNode::OnRead(raft::ReadContext context, absl::StatusOr<LogIndex> index) {
  const auto it = reads_.find(context);
  if (it == reads_.end()) return;
  PendingReplies::Release release = std::move(it->second);
  reads_.erase(it);
  if (!index.ok()) return release(WithLeader(index.status()));
  // The entries that this read needs may not all have been applied yet.
  if (*index <= applied_index_) return release(absl::OkStatus());
  reads_to_apply_.emplace(*index, std::move(release));
}

void ControllerNode::OnFatal(const absl::Status& why) { Fail(why); }

bool ControllerNode::Append(Batches batches) {
  if (batches.empty()) return true;
  if (const absl::Status admitted = AdmitBatches(batches, core_.speculative().feature_level());
      !admitted.ok()) {
    Fail(admitted);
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
      raft_->StepDown();
      return false;
    }
    const auto position = raft_->Propose(std::move(bytes));
    if (!position.ok()) {
      LOG(ERROR) << "Raft refused a batch of metadata records: " << position.status();
      Deactivate();
      raft_->StepDown();
      return false;
    }
    core_.Appended({position->index, position->term}, batch, Now().time);
  }
  balancer_.OnMetadata();
  return true;
}

MetadataPosition ControllerNode::LastPosition() const {
  const raft::LogPosition last = raft_->core().log().last();
  return {last.index, last.term};
}

void ControllerNode::Deactivate() {
  if (core_.active()) {
    LOG(INFO) << "Controller " << config_.node_id << " is no longer active";
    core_.Deactivate();
    balancer_.End();
    gate_->policy().SetOutdated(NotActive(config_.node_id));
  }
  if (core_timer_) executor_.Cancel(*core_timer_);
  core_timer_.reset();
  pending_.FailAll(MakeError(v1::CONTROLLER_CHANGED,
                             "the controller lost its leadership before the change was committed. "
                             "The change may or may not take effect; check before you retry"));
  sessions_.CloseAll(NotController());
}

absl::Status ControllerNode::NotController() const {
  return WithLeader(MakeError(v1::NOT_CONTROLLER, ""));
}

absl::Status ControllerNode::WithLeader(const absl::Status& status) const {
  if (ErrorCodeOf(status) != v1::NOT_CONTROLLER) return status;
  const auto leader = raft_->core().leader();
  if (!leader || leader == raft_->core().self()) {
    return MakeError(
        v1::NOT_CONTROLLER,
        absl::StrCat("controller ", config_.node_id.value(),
                     " is not active and does not know the active one. An election may be "
                     "running; see 'conclave quorum status'"));
  }
  v1::NodeHint hint;
  hint.set_node_id(leader->node.value());
  hint.set_endpoint(raft_->EndpointOf(*leader));
  hint.set_epoch(static_cast<int64_t>(raft_->core().term().value()));
  return MakeError(v1::NOT_CONTROLLER,
                   absl::StrCat("controller ", config_.node_id.value(),
                                " is not active; the active one is controller ",
                                leader->node.value(), " at ", hint.endpoint()),
                   hint);
}

bool ControllerNode::Continues(const v1::HistoryMark& seen) const {
  return core_.committed().contents().Continues(HistoryMark::FromProto(seen));
}

absl::Status ControllerNode::CheckHistory(const v1::BrokerHeartbeat& heartbeat) const {
  // This controller may only be a deposed leader. The registration decides, because the controller
  // confirms its leadership for that.
  if (core_.active() && !Continues(heartbeat.history())) {
    return MakeError(v1::STALE_BROKER_EPOCH,
                     "the broker has applied metadata that this controller does not have");
  }
  return absl::OkStatus();
}

absl::Status ControllerNode::OpenSession(const v1::BrokerHeartbeat& first) {
  // A broker of another cluster may have the same id as one of this cluster.
  RETURN_IF_ERROR(CheckCluster(first.cluster_id()));
  RETURN_IF_ERROR(CheckHistory(first));
  const absl::Status opened =
      core_.StreamOpened(BrokerId(first.broker_id()), BrokerEpoch(first.broker_epoch()), Now());
  ArmCoreTimer();
  return WithLeader(opened);
}

void ControllerNode::AddMetrics(MetricSamples& samples) const {
  AddControllerMetrics(core_.committed(), core_.active(), elections_, samples);
  if (core_.active()) AddBalanceMetrics(core_.committed(), balancer_.status(), samples);
  const raft::RaftLog& log = raft_->core().log();
  AddLogMetrics(log.last_index() + 1 - log.first_index(), raft_->core().snapshot_index(),
                raft_->snapshot_failures(), samples);
  if (disk_.free_bytes()) AddFreeDiskSpace(*disk_.free_bytes(), samples);
  AddFullDisk(disk_.IsFull(), samples);
}

controller::Now ControllerNode::Now() const {
  return {executor_.clock().Now(), executor_.clock().WallNow()};
}

void ControllerNode::ArmCoreTimer() {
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

void ControllerNode::BalanceLeaders() {
  std::vector<PartitionId> due = core_.TakeDueElections(Now());
  const auto elect = [this, due](const Handovers& handovers) mutable {
    if (!core_.active()) return;
    const auto unready = handovers.Unready(core_.speculative(), core_.ElectPreferred(due, Now()));
    std::erase_if(due, [&](const PartitionId& id) { return unready.contains(id); });
    Append(core_.ElectPreferred(due, Now()));
  };
  Handovers::Prepare(core_.speculative(), core_.ElectPreferred(due, Now()), environment_.transport,
                     executor_, elect);
}

void ControllerNode::OnWatchTimer() {
  if (failed_) return;
  disk_.Refresh(raft_->RunningWriteTime());
  const MonotonicTime now = Now().time;
  if (leaderless_since_ && now - *leaderless_since_ >= config_.election_timeout_max) {
    const bool waits = raft_->core().waits_for_all_voters();
    LOG_IF(INFO, waits) << "A majority would elect this controller. It waits for the other voters, "
                           "for at most "
                        << kFirstElectionWait.milliseconds() / 1000
                        << " s in total, because one of them may have a more complete log";
    // This timer fires once a second, so the warning comes once a minute.
    LOG_IF(WARNING, !waits && (now - *leaderless_since_).milliseconds() / 1000 % 60 == 5)
        << "This controller finds no active controller. The stored addresses of the voters are ["
        << absl::StrJoin(VoterAddresses(*raft_), ", ")
        << "]. Start a majority of them. If their addresses have changed, set controller.bootstrap";
    watches_.CloseAll(
        MakeError(v1::METADATA_BEHIND,
                  absl::StrCat("controller ", config_.node_id.value(),
                               " does not know a leader, so its metadata may be outdated")));
  } else {
    watches_.Tick(now);
  }
  executor_.PostAfter(MetadataWatches::kKeepaliveInterval, [this] { OnWatchTimer(); });
}

void ControllerNode::Fail(const absl::Status& why) {
  if (std::exchange(failed_, true)) return;
  LOG(ERROR) << "Controller " << config_.node_id << " has a fatal error: " << Describe(why);
  environment_.on_fatal(why);
}

}  // namespace conclave::controller
