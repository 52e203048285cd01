#include "broker/server/broker_node.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/partition/leadership/contact_lease.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/broker_admin_service.h"
#include "broker/server/handover.h"
#include "broker/server/link/link_service.h"
#include "broker/server/liveness/traffic_survey.h"
#include "broker/server/metrics/broker_metrics.h"
#include "broker/server/metrics/bucket_metrics.h"
#include "broker/server/metrics/link_metrics.h"
#include "broker/server/services/cluster_metadata.h"
#include "broker/server/services/metadata_permissions.h"
#include "broker/server/shards/directory_setup.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/setting.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/broker_settings.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/expiry_times.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/security_metadata.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/any_message.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/metadata_methods.h"
#include "common/network/rpc/replication_payloads.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/node/probe/node_probe.h"

namespace conclave::broker {
namespace {

// How long the broker waits for one controller before it tries the next one. The first limit is for
// the bucket and links, and the second for urgent requests, such as ISR changes.
constexpr Duration kBackgroundAttemptTimeout = Duration::Seconds(5);
constexpr Duration kAttemptTimeout = Duration::Seconds(2);
// How long a stopping broker waits until its followers have all acknowledged records.
constexpr Duration kStopHandoverTimeout = Duration::Seconds(3);
// The smallest valid `broker.session.timeout.ms`.
constexpr int64_t kMinSessionTimeoutMs = 100;

ExpiryTimes ExpiryTimesOf(const BrokerConfig& config) {
  return {{kOffsetsRetention, config.offsets_retention.milliseconds() / 60'000},
          {kTransactionalIdExpiration, config.transactional_id_expiration.milliseconds()},
          {kProducerIdExpiration, config.producer_id_expiration.milliseconds()}};
}

std::vector<std::string> EndpointTexts(const std::vector<Endpoint>& endpoints) {
  std::vector<std::string> texts;
  for (const Endpoint& endpoint : endpoints) texts.push_back(ToString(endpoint));
  return texts;
}

// Returns Caller.broker_history.
std::string SerializeHistory(const HistoryMark& applied, const MetadataImage& image) {
  v1::BrokerHistory history;
  *history.mutable_history() = applied.ToProto();
  for (const HistoryMark& replaced : image.recovered_from()) {
    history.add_replaced_quorum_ids(replaced.quorum.ToBytes());
  }
  return history.SerializeAsString();
}

}  // namespace

absl::StatusOr<std::unique_ptr<BrokerNode>> BrokerNode::Create(const BrokerConfig& config,
                                                               ClusterId cluster_id,
                                                               Environment environment) {
  std::unique_ptr<BrokerNode> node(new BrokerNode(config, cluster_id, std::move(environment)));
  RETURN_IF_ERROR(node->shards_.Open(node->ShardContext(), node->environment_.shards,
                                     node->environment_.release));
  const std::vector<std::string>& voters = node->shards_.controllers();
  if (!voters.empty()) node->SetVoters(voters);
  node->forwarder_.SetHistory(SerializeHistory(node->shards_.history(), node->image()));
  // An administrator can use the broker before it has metadata, but not with a revoked certificate.
  SecurityMetadata stored;
  stored.revocations.Edit() = node->shards_.loaded_revocations();
  node->gate_->policy().Publish(stored);
  return node;
}

BrokerNode::BrokerNode(const BrokerConfig& config, ClusterId cluster_id, Environment environment)
    : config_(config),
      cluster_id_(cluster_id),
      environment_(std::move(environment)),
      executor_(environment_.executor),
      gate_(CHECK_NOTNULL(environment_.gate)),
      active_controller_(std::make_shared<EndpointChooser>(EndpointTexts(config.controllers))),
      forwarder_(
          cluster_id, active_controller_->endpoints(), environment_.transport,
          environment_.forward_executor != nullptr ? *environment_.forward_executor : executor_),
      own_requests_(
          ControllerCaller(executor_, kAttemptTimeout,
                           [this] { return SerializeHistory(image().history(), image()); })),
      metadata_({.cluster_id = cluster_id,
                 .broker_id = config.broker_id,
                 .controllers = active_controller_->endpoints()},
                {.on_change = [this](const MetadataDelta& delta) { OnMetadata(delta); },
                 .on_corrupt = [this](const absl::Status& why) { Fail(why); },
                 .on_voters = [this] { OnVoters(); }},
                environment_.transport, executor_, environment_.random.Fork("metadata")),
      bucket_(config.broker_id, cluster_id, config.bucket, BucketEnvironment()),
      links_(MakeLinkService()),
      shards_(metadata_.image(), executor_, ShardEvents()),
      producer_ids_(
          config.broker_id,
          [this] { return image_has_registration_ ? session_->epoch() : std::nullopt; },
          *own_requests_, executor_),
      unreachable_(std::bind_front(&BrokerNode::Probe, this)),
      contact_service_(config.broker_id, metadata_.image(), ContactEvents(), environment_.transport,
                       executor_),
      auto_creator_(config.default_partitions,
                    std::bind_front(&BrokerNode::CreateTopicsFor, this)) {
  gate_->policy().SetOutdated(
      MakeError(v1::NOT_READY, "this broker has not received the users and ACLs yet; try again"));
}

std::unique_ptr<FailoverCaller> BrokerNode::ControllerCaller(
    Executor& executor, Duration attempt_timeout, std::function<std::string()> history) const {
  return std::make_unique<FailoverCaller>(
      environment_.transport, executor, active_controller_,
      FailoverCaller::Options{.attempt_timeout = attempt_timeout,
                              .cluster_id = cluster_id_.ToBytes(),
                              .broker_history = std::move(history)});
}

std::unique_ptr<FailoverCaller> BrokerNode::CallerWithImage(
    Duration attempt_timeout, Executor& executor,
    std::function<const MetadataImage&()> image) const {
  return ControllerCaller(executor, attempt_timeout,
                          [image] { return SerializeHistory(image().history(), image()); });
}

BucketService::Environment BrokerNode::BucketEnvironment() const {
  Executor& executor =
      environment_.bucket_executor != nullptr ? *environment_.bucket_executor : executor_;
  return {.executor = executor,
          .open = environment_.open_bucket ? environment_.open_bucket
                                           : RealBucketOpener(config_.bucket),
          .transport = environment_.transport,
          .random = environment_.random.Fork("bucket"),
          .controllers = std::bind_front(&BrokerNode::CallerWithImage, this,
                                         kBackgroundAttemptTimeout, std::ref(executor))};
}

std::unique_ptr<LinkService> BrokerNode::MakeLinkService() const {
  Executor& executor =
      environment_.link_executor != nullptr ? *environment_.link_executor : executor_;
  std::vector<LinkLoginFiles::Directory> directories;
  for (const DirectorySetup& each : environment_.shards.directories) {
    if (each.id.ok()) directories.push_back({*each.fs, each.path, *each.shards.front().background});
  }
  return std::make_unique<LinkService>(
      config_.broker_id, cluster_id_,
      LinkService::Environment{
          .executor = executor,
          .transport = environment_.transport,
          .network = environment_.source_network,
          .files = LinkLoginFiles(std::move(directories), environment_.write_secret, executor),
          .random = environment_.random.Fork("links"),
          .controllers = std::bind_front(&BrokerNode::CallerWithImage, this,
                                         kBackgroundAttemptTimeout, std::ref(executor)),
          .settings = config_.settings.value_or(Settings(BrokerSettings()))});
}

void BrokerNode::AddMetrics(MetricSamples& samples) const {
  AddSessionMetrics(readiness_.is_serving(), image().position().index, samples);
  AddCoordinatorMemory(coordinator_memory_, samples);
  if (const auto report = bucket_.Report()) AddBucketMetrics(*report, samples);
  AddLinkMetrics(image().links(), links_->Report(), samples);
}

Shard::Context BrokerNode::ShardContext() {
  return {.config = config_,
          .cluster_id = cluster_id_,
          .transport = environment_.transport,
          .random = environment_.random.Fork("shards"),
          .controllers = std::bind_front(&BrokerNode::CallerWithImage, this, kAttemptTimeout),
          .bucket = bucket_,
          .sources = links_->access(),
          .coordinator_memory = coordinator_memory_};
}

ShardSet::Events BrokerNode::ShardEvents() {
  return {.on_described = [this] { session_->Start(); },
          .on_recovered = [this] { session_->SetReady(); },
          .on_report = [this] { session_->SendHeartbeat(); },
          .on_unconfirmed =
              [this] {
                readiness_.contact().unconfirmed = shards_.Unconfirmed();
                readiness_.Update();
              },
          .on_fatal = [this](const absl::Status& why) { Fail(why); }};
}

LivenessService::Events BrokerNode::ContactEvents() {
  return {.on_lease =
              [this](const ContactLease& lease) {
                shards_.PostToAll(
                    [lease](ReplicaManager& replicas) { replicas.lease().SetContact(lease); });
              },
          .measure = std::bind_front(MeasureTraffic, std::ref(shards_)),
          .on_confirmed = [this] { session_->SendHeartbeat(); }};
}

BrokerNode::~BrokerNode() = default;

void BrokerNode::AddMethods(MethodTable& table) {
  SetMemoryLimits(config_);
  CHECK(&table.gate() == gate_.get()) << "the table must have the gate of the node";
  gate_->StartCountingClients();
  forwarder_.AddMethods(table, std::bind_front(&BrokerAdminService::CheckCluster, &admin_));
  admin_.AddMethods(table, *gate_);
  shards_.AddMethods(table, gate_);
  producer_ids_.AddMethods(table);
  bucket_.AddMethods(table);
  links_->AddMethods(table);
  AddProbeMethod(table, environment_.transport, executor_);
  admin_.AddChecked(table, replication_methods::kPrepareHandover,
                    [this](const auto& request, const auto&, auto respond) {
                      PrepareHandover(shards_, request, respond);
                    });
  admin_.AddChecked(table, replication_methods::kRenewContact,
                    [this](const auto& request, const auto&, auto respond) {
                      respond(contact_service_.Renew(request));
                    });
  table.Unary(metadata_methods::kGetMetadata, executor_,
              [this](const v1::GetMetadataRequest& request, const RequestContext& caller,
                     Responder<v1::GetMetadataResponse> respond) {
                respond(GetMetadata(request, caller));
              });
}

absl::StatusOr<v1::GetMetadataResponse> BrokerNode::GetMetadata(
    const v1::GetMetadataRequest& request, const RequestContext& caller) {
  if (!has_caught_up_) {
    return MakeError(
        v1::NOT_READY,
        "this broker has not received the metadata yet; " +
            (readiness_.fenced_reason().empty() ? "try again" : readiness_.fenced_reason()));
  }
  v1::GetMetadataResponse response = ClusterMetadata(
      image(), request, readiness_.contact(), caller.listener, [&](const std::string& topic) {
        return caller.guard->Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TOPIC, topic);
      });
  const bool creates_unknown = request.allow_auto_creation() && auto_creates_topics_;
  HideTopics(image(), request, creates_unknown, *caller.guard, response);
  if (creates_unknown) auto_creator_.CreateUnknown(response, caller);
  return response;
}

void BrokerNode::Start(const std::string& endpoint,
                       const std::vector<v1::BrokerListener>& listeners) {
  executor_.CheckCurrent();
  session_ = std::make_unique<ControllerSession>(
      ControllerSession::Options{.registration = Registration(endpoint, listeners),
                                 .heartbeat_interval = config_.heartbeat_interval},
      ControllerSession::Events{
          .metadata_index = [this] { return image().position().index; },
          .add_directories = std::bind_front(&ShardSet::DescribeAtStart, &shards_),
          .add_reports = std::bind_front(&BrokerNode::AddReports, this),
          .on_registered = [this](BrokerEpoch) { OnRegistered(); },
          .on_reply = [this](const v1::BrokerHeartbeatReply& reply) { OnHeartbeatReply(reply); },
          .on_refused = std::bind_front(&BrokerNode::OnRefused, this),
          .history = [this] { return shards_.history().ToProto(); },
          .on_other_history = [this](const std::string& why) { readiness_.OnOtherHistory(why); }},
      *active_controller_, environment_.transport, executor_,
      environment_.random.Fork("controller session"));
  shards_.Start();
  response_timer_.Start();
  ReportProblems();
}

void BrokerNode::AddReports(v1::BrokerHeartbeat& heartbeat) {
  shards_.AddReports(heartbeat);
  contact_service_.AddReports(heartbeat);
  *heartbeat.mutable_expiry_times() = ToProto(ExpiryTimesOf(config_));
  // Unanswered heartbeats count, too. On a very slow link, the broker never gets a reply in time.
  if (const auto since = session_->waiting_since()) response_timer_.AddWaitSince(*since);
  if (const auto response = response_timer_.TakeIfDue()) {
    heartbeat.mutable_delays()->set_response_ms(static_cast<uint32_t>(response->milliseconds()));
    shards_.TakeDelays(*heartbeat.mutable_delays());
  }
}

void BrokerNode::ReportProblems() {
  const MonotonicTime now = executor_.clock().Now();
  for (const BrokerId leader : shards_.UnreachableLeaders()) unreachable_.Suspect(leader, now);
  std::set<BrokerId> active;
  for (const auto& [id, broker] : image().brokers()) {
    if (!broker.fenced) active.insert(id);
  }
  const std::set<BrokerId> unreachable = unreachable_.Check(active, now);
  session_->SetUnreachable(unreachable);
  readiness_.contact().misses_leaders = now > metadata_current_until_ && !unreachable.empty();
  readiness_.Update();
  // A broker with a wrong address still registers and replicates, so a rollout would continue.
  if (!readiness_.has_reached_itself() && IsRegisteredInImage()) {
    Probe(config_.broker_id, [this](bool answered) {
      if (answered) readiness_.OnReachedItself();
    });
  }
  executor_.PostAfter(Duration::Seconds(1), [this] { ReportProblems(); });
}

void BrokerNode::Probe(BrokerId id, std::function<void(bool)> done) {
  v1::DescribeBrokerRequest request;
  request.set_cluster_id(cluster_id_.ToBytes());
  CallMethod(
      environment_.transport, image().FindBroker(id)->endpoint, admin_methods::kDescribeBroker,
      request, {.deadline = executor_.clock().Now() + kAttemptTimeout, .node = NodeLabel(id)},
      executor_,
      [id, done = std::move(done)](const absl::StatusOr<v1::DescribeBrokerResponse>& response) {
        // Another broker may answer at a wrong address.
        done(response.ok() && response->broker_id() == id.value());
      });
}

v1::RegisterBrokerRequest BrokerNode::Registration(
    const std::string& endpoint, const std::vector<v1::BrokerListener>& listeners) {
  v1::RegisterBrokerRequest registration;
  registration.set_cluster_id(cluster_id_.ToBytes());
  registration.set_broker_id(config_.broker_id.value());
  const uint64_t high = environment_.random.Next();
  registration.set_incarnation_id(
      IncarnationId::FromRandom(high, environment_.random.Next()).ToBytes());
  registration.set_endpoint(endpoint);
  registration.mutable_listeners()->Add(listeners.begin(), listeners.end());
  registration.set_rack(config_.rack);
  *registration.mutable_release() = environment_.release.ToProto();
  registration.set_stored_level(shards_.HighestStoredLevel());
  return registration;
}

void BrokerNode::Shutdown(std::function<void()> done) {
  executor_.CheckCurrent();
  if (session_ == nullptr || !session_->epoch()) return done();
  shutdown_done_ = std::move(done);
  PrepareHandoverOfAll(shards_, kStopHandoverTimeout, [this] { session_->RequestShutdown(); });
}

void BrokerNode::Close(std::function<void(const absl::Status&)> done) {
  executor_.Post([this, done = std::move(done)] { shards_.Close(done); });
}

void BrokerNode::CreateTopicsFor(v1::CreateTopicsRequest request, RequestContext client,
                                 const TopicAutoCreator::Done& done) {
  // The client does not wait for the result.
  client.deadline = MonotonicTime::Never();
  forwarder_.Forward(
      admin_methods::kCreateTopics, AnyMessage::Of(std::move(request)), Repeatable::kYes, client,
      [this, done](absl::StatusOr<AnyMessage> response) {
        executor_.Post(std::bind_front(done, TakeResponse<v1::CreateTopicsResponse>(response)));
      });
}

void BrokerNode::SetVoters(const std::vector<std::string>& voters) {
  active_controller_->SetLearned(voters);
  forwarder_.controllers().SetLearned(voters);
}

void BrokerNode::DescribeNode(v1::DescribeBrokerResponse& response) {
  if (environment_.describe_security) environment_.describe_security(*response.mutable_security());
  if (session_ != nullptr) response.set_session_problem(ToValidUtf8(session_->problem()));
  *response.mutable_version() = shards_.DescribeVersion();
  if (const auto report = bucket_.Report()) response.mutable_bucket()->MergeFrom(*report);
  for (auto& report : links_->Report()) *response.add_links() = std::move(report);
  coordinator_memory_.AddFindings(response);
}

void BrokerNode::OnRegistered() {
  // The registration has confirmed that the controllers continue the history of this broker.
  if (!std::exchange(follows_metadata_, true))
    metadata_.Start(shards_.history(), shards_.controllers());
  image_has_registration_ = false;
  UpdateBrokerEpoch();
}

void BrokerNode::OnRefused(const absl::Status& why) {
  // Controllers before version 0.3.0 send no cause. They use this code only after a decommission.
  const bool lacks_cause =
      ErrorCodeOf(why) == v1::POLICY_VIOLATION && CauseOf(why) == v1::Error::CAUSE_UNSPECIFIED;
  Fail(lacks_cause ? WithCause(why, v1::Error::BROKER_DECOMMISSIONED) : why);
}

void BrokerNode::OnVoters() {
  SetVoters(metadata_.voters());
  shards_.StoreMetadata(metadata_.voters());
}

void BrokerNode::OnMetadata(const MetadataDelta& delta) {
  if (const absl::Status supported = image().CheckSupportedBy(environment_.release);
      !supported.ok())
    return Fail(supported);
  shards_.StoreMetadata(metadata_.voters());
  forwarder_.SetHistory(SerializeHistory(shards_.history(), image()));
  addresses_.Update(image());
  gate_->policy().Publish(has_caught_up_ ? image().security()
                                         : image().security().OnlyRevocations());
  if (has_caught_up_ || IsRegisteredInImage()) {
    FollowSettings();
    links_->OnMetadata(image());
  }
  bucket_.OnMetadata(image());
  shards_.OnMetadata(delta);
  contact_service_.OnMetadata();
  RenewLease();
  UpdateBrokerEpoch();
  // The reply makes the broker ready. It must not lead for a heartbeat interval and deny that.
  const Broker* self = image().FindBroker(config_.broker_id);
  if (!readiness_.is_unfenced() && image_has_registration_ && self != nullptr && !self->fenced) {
    session_->SendHeartbeat();
  }
}

void BrokerNode::RenewLease() {
  const auto confirmed_at = confirmations_.Take(image().position().index);
  if (!confirmed_at) return;
  metadata_current_until_ = *confirmed_at + session_timeout_;
  bucket_.OnMetadataConfirmed(*confirmed_at);
  shards_.PostToAll([at = *confirmed_at, timeout = session_timeout_](ReplicaManager& replicas) {
    replicas.lease().Renew(at, timeout);
  });
}

bool BrokerNode::IsRegisteredInImage() const {
  const Broker* self = image().FindBroker(config_.broker_id);
  return session_ != nullptr && self != nullptr && self->epoch == session_->epoch();
}

void BrokerNode::FollowSettings() {
  ConfigMap stored = SettingsAboveFile(image(), config_.broker_id, ExpiryTimesOf(config_));
  if (stored == applied_settings_) return;
  LOG(INFO) << "the settings in the metadata change: "
            << DescribeChanges(applied_settings_, stored);
  applied_settings_ = std::move(stored);
  const BrokerConfig config = WithLiveSettings(config_, applied_settings_);
  auto_creates_topics_ = config.auto_create_topics;
  auto_creator_.SetPartitions(config.default_partitions);
  SetMemoryLimits(config);
  shards_.SetConfig(config);
  bucket_.SetConfig(config.bucket);
  if (environment_.on_config) environment_.on_config(config);
}

void BrokerNode::SetMemoryLimits(const BrokerConfig& config) {
  gate_->SetMemoryLimits(config.request_memory_bytes);
  coordinator_memory_.stored.SetLimit(config.coordinator_stored_bytes);
  coordinator_memory_.active.SetLimit(config.coordinator_active_bytes);
}

void BrokerNode::UpdateBrokerEpoch() {
  if (image_has_registration_ || !IsRegisteredInImage()) return;
  image_has_registration_ = true;
  if (!std::exchange(has_caught_up_, true)) {
    gate_->policy().Publish(image().security());
    gate_->policy().SetOutdated(absl::OkStatus());
  }
  // The settings from the metadata must be in effect before any partition gets its role.
  FollowSettings();
  shards_.SetBrokerEpoch(*session_->epoch());
  // This heartbeat contains the new metadata index, so the controller can unfence the broker.
  session_->SendHeartbeat();
}

void BrokerNode::OnHeartbeatReply(const v1::BrokerHeartbeatReply& reply) {
  forwarder_.controllers().SwitchTo(session_->endpoint());
  metadata_.SetActiveCommitIndex(LogIndex(reply.commit_index()));
  readiness_.OnReply(reply.fenced(), reply.fenced_reason());
  session_timeout_ =
      Duration::Milliseconds(std::max(reply.session_timeout_ms(), kMinSessionTimeoutMs));
  confirmations_.Add(session_->answered_heartbeat_sent_at(), LogIndex(reply.commit_index()));
  response_timer_.AddWaitSince(session_->answered_heartbeat_sent_at());
  contact_service_.OnReply(reply, session_->answered_heartbeat_sent_at());
  RenewLease();
  // A silent broker may share its machine with the controller from which this broker gets its
  // metadata. So this broker switches to the controller that has just answered.
  if (!reply.suspicions().empty()) metadata_.SwitchTo(session_->endpoint());
  if (reply.may_stop() && shutdown_done_) std::exchange(shutdown_done_, nullptr)();
}

void BrokerNode::Fail(const absl::Status& why) {
  if (std::exchange(failed_, true)) return;
  if (CauseOf(why) == v1::Error::BROKER_DECOMMISSIONED) {
    LOG(INFO) << "broker " << config_.broker_id << " stops: " << why.message();
  } else {
    LOG(ERROR) << "broker " << config_.broker_id << " must stop: " << Describe(why);
  }
  environment_.on_fatal(why);
}

}  // namespace conclave::broker
