#include "controller/server/controller_node.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/feature/level_gate.h"
#include "common/network/rpc/controller_methods.h"
#include "common/node/monitoring/node_metrics.h"
#include "common/node/probe/node_probe.h"
#include "controller/server/cluster_methods.h"
#include "controller/server/metadata_log.h"
#include "controller/server/metadata_methods.h"
#include "controller/server/method_registrar.h"
#include "controller/server/quorum_requests.h"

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

void LogVoters(const raft::Entry& entry) {
  const raft::VoterSet voters = *raft::VoterSet::Parse(*entry.data);
  LOG(INFO) << "The voters from index " << entry.index << " on are "
            << absl::StrJoin(voters.members(), ", ", [](std::string* out, const auto& voter) {
                 absl::StrAppend(out, voter.key.node.value(), "@", voter.endpoint, "#",
                                 voter.key.directory.ToString());
               });
}

// `image` is the metadata before the batch.
void LogPurges(const MetadataImage& image, const v1::MetadataBatch& batch) {
  for (const v1::MetadataRecord& record : batch.records()) {
    if (record.remove_topic().reason().empty()) continue;
    const Topic* topic = image.FindTopicIncludingDeleted(
        TopicId::FromBytes(record.remove_topic().topic_id()).value_or(TopicId()));
    if (topic == nullptr) continue;
    LOG(INFO) << "the cluster has purged the deleted topic "
              << (topic->deletion ? topic->deletion->name : topic->name) << " with the id "
              << topic->id << ", because " << record.remove_topic().reason();
  }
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
      gate_(CHECK_NOTNULL(environment_.gate)),
      raft_transport_(environment_.transport, executor_,
                      environment_.random.Fork("raft transport")),
      core_(CoreOptionsOf(config, environment_.release.highest_level),
            environment_.random.Fork("controller")),
      watches_(identity.cluster_id,
               {.image = [this]() -> const MetadataImage& { return core_.committed(); },
                .since =
                    [this](MetadataPosition from) {
                      return BatchesSince(raft_->core().log(), from,
                                          core_.committed().position().index);
                    },
                .commit_index = [this] { return core_.committed().position().index; },
                .continues =
                    [this](const v1::HistoryMark& seen) {
                      return core_.committed().contents().Continues(HistoryMark::FromProto(seen));
                    },
                .controllers = [this] { return VoterAddresses(*raft_); }}) {}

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
  node->leader_ = std::make_unique<LeaderRole>(
      config, identity.cluster_id,
      LeaderRole::Environment{
          .core = node->core_,
          .raft = *node->raft_,
          .gate = *node->gate_,
          .transport = node->environment_.transport,
          .executor = node->executor_,
          .planning_executor = node->environment_.planning_executor,
          .on_fatal = [raw = node.get()](const absl::Status& why) { raw->Fail(why); }});
  node->raft_transport_.SetReceiver(
      {.on_message = [raw = node->raft_.get()](const v1::RaftMessage& m) { raw->Receive(m); },
       .on_stream_reset = [raw = node->raft_.get()](
                              const raft::ReplicaKey& peer) { raw->PeerStreamReset(peer); }});
  return node;
}

void ControllerNode::AddMethods(MethodTable& table) {
  CHECK(&table.gate() == gate_.get()) << "the table must have the gate of the node";
  raft_transport_.AddMethods(table);
  AddProbeMethod(table, environment_.transport, executor_);
  AddMetadataMethods(table, *leader_);
  AddClusterMethods(table, *leader_, *raft_, config_.heartbeat_interval);
  MethodRegistrar(table, *leader_)
      .Add(controller_methods::kDescribeController, MethodRegistrar::Callers::kSameCluster,
           [this](LeaderRole&, const auto& request, auto respond) {
             respond(DescribeController(request));
           });
  table.Stream<v1::BrokerHeartbeat, v1::BrokerHeartbeatReply>(
      controller_methods::kBrokerSession, executor_,
      [this](std::unique_ptr<BrokerSessions::Stream> stream) {
        leader_->sessions().Accept(std::move(stream));
      });
  table.Stream<v1::WatchMetadataRequest, v1::WatchMetadataResponse>(
      controller_methods::kWatchMetadata, executor_,
      [this](std::unique_ptr<MetadataWatches::Stream> stream) {
        watches_.Accept(std::move(stream));
      });
}

v1::DescribeControllerResponse ControllerNode::DescribeController(
    const v1::DescribeControllerRequest& request) const {
  v1::DescribeControllerResponse response;
  response.set_node_id(config_.node_id.value());
  if (environment_.describe_security) environment_.describe_security(*response.mutable_security());
  *response.mutable_version()->mutable_release() = environment_.release.ToProto();
  response.mutable_version()->set_stored_level(stored_level_.level());
  response.mutable_version()->set_problem(
      ToValidUtf8(std::string(stored_level_.failure().message())));
  if (request.with_settings() && config_.settings)
    *response.mutable_settings() = ListSettings(*config_.settings);
  const QuorumId quorum = core_.committed().history().quorum;
  if (!quorum.IsNone()) response.set_quorum_id(quorum.ToBytes());
  response.set_disk_problem(ToValidUtf8(disk_.Problem(raft_->last_snapshot_result())));
  return response;
}

void ControllerNode::Start(const std::string& endpoint) {
  leaderless_since_ = executor_.clock().Now();
  LOG_IF(WARNING, raft_->core().log().voters().empty() && config_.bootstrap.empty())
      << "This controller is not a voter and knows no other controller. To join a cluster, set "
         "controller.bootstrap and restart it. The first controller of a new cluster must be "
         "formatted with --initial-voters";
  replay_end_ = raft_->core().log().last_index();
  // If there is a snapshot, Raft loads it at its start, and OnSnapshot() calls FollowSecurity().
  if (raft_->core().snapshot_index() == LogIndex()) FollowSecurity(LogIndex());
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
    if (core_.active()) LogPurges(core_.committed(), batch);
    const MetadataPosition position{entry.index, entry.term};
    absl::Status applied = CheckLevel(batch, core_.committed().feature_level());
    if (applied.ok()) applied = core_.Committed(position, batch);
    if (!applied.ok()) {
      return Fail(
          MakeError(ErrorCodeOf(applied), "entry ", entry.index.value(),
                    " of the metadata log cannot be applied: ", std::string(applied.message())));
    }
    if (!FollowLevel()) return;
    batches.push_back(*std::move(committed));
  }
  raft_->SetQuorumId(core_.committed().history().quorum);
  FollowSecurity(entries.back().index);
  FollowSettings();
  // Brokers also learn a change of the voters from this message.
  watches_.Committed(batches, executor_.clock().Now());
  leader_->OnApplied(entries.back().index);
}

void ControllerNode::OnSnapshot(const raft::Snapshot& snapshot) {
  auto image = MetadataImage::FromSnapshot(*snapshot.data);
  if (!image.ok()) return Fail(image.status());
  if (!image->cluster_id().IsNone() && image->cluster_id() != identity_.cluster_id) {
    return Fail(MakeError(v1::INCONSISTENT_CLUSTER_ID, "the newest snapshot in ", snapshots_.path(),
                          " belongs to the other cluster ", image->cluster_id().ToString()));
  }
  LOG(INFO) << "Loaded the snapshot of index " << snapshot.index() << " with "
            << image->topics_including_deleted().size() << " topics";
  core_.Restore(*std::move(image));
  if (!FollowLevel()) return;
  raft_->SetQuorumId(core_.committed().history().quorum);
  FollowSecurity(snapshot.index());
  FollowSettings();
  leader_->OnSnapshot(snapshot.index());
  watches_.CloseAll(
      MakeError(v1::METADATA_BEHIND, "the controller has loaded a snapshot; connect again"));
}

bool ControllerNode::FollowLevel() {
  const absl::Status supported = core_.committed().CheckSupportedBy(environment_.release);
  supported.ok() ? stored_level_.Raise(core_.committed().required_level()) : Fail(supported);
  return supported.ok();
}

void ControllerNode::FollowSettings() {
  const ConfigMap& stored = core_.committed().ClusterConfigs();
  if (stored == applied_settings_) return;
  LOG(INFO) << "The settings of the cluster change: " << DescribeChanges(applied_settings_, stored);
  applied_settings_ = stored;
  const ControllerConfig config = WithLiveSettings(config_, stored);
  leader_->SetConfig(config);
  if (environment_.on_config) environment_.on_config(config);
}

void ControllerNode::FollowSecurity(LogIndex applied) {
  const raft::RaftLog& log = raft_->core().log();
  if (applied >= std::min(replay_end_, log.last_index())) replay_end_ = LogIndex();
  const SecurityMetadata& committed = core_.committed().security();
  gate_->policy().Publish(applied < replay_end_ ? SecurityBeforeReplay(committed, log, applied)
                                                : committed);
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
    leaderless_since_ = executor_.clock().Now();
  }
  if (change.role != raft::Role::kLeader) leader_->Deactivate();
}

void ControllerNode::AddMetrics(MetricSamples& samples) const {
  AddControllerMetrics(core_.committed(), core_.active(), elections_, samples);
  if (core_.active()) AddBalanceMetrics(core_.committed(), leader_->balancer().status(), samples);
  const raft::RaftLog& log = raft_->core().log();
  AddLogMetrics(log.last_index() + 1 - log.first_index(), raft_->core().snapshot_index(),
                raft_->snapshot_failures(), samples);
  if (disk_.free_bytes()) AddFreeDiskSpace(*disk_.free_bytes(), samples);
  AddSilentFencings(core_.silent_fencings().count, samples);
  AddFullDisk(disk_.IsFull(), samples);
}

void ControllerNode::OnWatchTimer() {
  if (failed_) return;
  disk_.Refresh(raft_->RunningWriteTime());
  if (const absl::Status present = disk_.CheckNotEmptied(); !present.ok()) return Fail(present);
  const MonotonicTime now = executor_.clock().Now();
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
    watches_.CloseAll(MakeError(v1::METADATA_BEHIND, "controller ", config_.node_id.value(),
                                " does not know a leader, so its metadata may be outdated"));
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
