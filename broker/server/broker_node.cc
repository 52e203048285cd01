#include "broker/server/broker_node.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/server/broker_description.h"
#include "broker/server/services/cluster_metadata.h"
#include "broker/server/services/metadata_permissions.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/rpc/admin_methods.h"
#include "common/rpc/client.h"
#include "common/rpc/metadata_methods.h"
#include "common/rpc/security_methods.h"

namespace conclave::broker {
namespace {

// The maximum time for a forwarded request, even if its client would wait longer.
constexpr Duration kForwardTimeout = Duration::Seconds(30);
// A forwarded request ends this much earlier than the client's deadline, so that the client still
// receives the error.
constexpr Duration kForwardMargin = Duration::Milliseconds(50);
// How long the broker waits for one controller to answer a forwarded request before it tries the
// next controller.
constexpr Duration kForwardAttemptTimeout = Duration::Seconds(5);
// The same limit for requests of the broker itself, such as ISR changes.
constexpr Duration kAttemptTimeout = Duration::Seconds(2);
// The smallest valid `broker.session.timeout.ms`.
constexpr int64_t kMinSessionTimeoutMs = 100;

std::vector<std::string> EndpointTexts(const std::vector<Endpoint>& endpoints) {
  std::vector<std::string> texts;
  for (const Endpoint& endpoint : endpoints) texts.push_back(ToString(endpoint));
  return texts;
}

v1::RegisterBrokerRequest FoundAtStart(const DataDirectory& directory) {
  v1::RegisterBrokerRequest request;
  request.set_clean_stop_epoch(directory.clean_stop().value_or(BrokerEpoch()).value());
  request.set_lost_power(directory.lost_power());
  request.set_previous_epoch(directory.previous_epoch().value());
  std::set<TopicId> topics;
  for (const DataDirectory::Found& found : directory.found())
    topics.insert(found.identity.topic_id);
  for (const TopicId topic : topics) request.add_topic_ids(topic.ToBytes());
  return request;
}

// Replaces the addresses of brokers in a controller's response by those for a client's listener.
void UseListener(const std::string&, google::protobuf::Message&) {}
void UseListener(const std::string& name, v1::DescribeClusterResponse& response) {
  if (name.empty() || name == kDefaultListener) return;
  for (v1::BrokerDescription& broker : *response.mutable_brokers()) {
    const auto found = std::ranges::find(broker.listeners(), name, &v1::BrokerListener::name);
    broker.set_endpoint(found == broker.listeners().end() ? "" : found->endpoint());
  }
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
                                                               const Identity& identity,
                                                               Environment environment) {
  ASSIGN_OR_RETURN(auto directory,
                   DataDirectory::Open(environment.fs, config.data_dir, environment.journal));
  std::unique_ptr<BrokerNode> node(
      new BrokerNode(config, identity, std::move(environment), std::move(directory)));
  RETURN_IF_ERROR(node->stored_metadata_.Load());
  const std::vector<std::string>& voters = node->stored_metadata_.controllers();
  if (!voters.empty()) node->active_controller_->SetLearned(voters);
  return node;
}

BrokerNode::BrokerNode(const BrokerConfig& config, const Identity& identity,
                       Environment environment, std::unique_ptr<DataDirectory> directory)
    : config_(config),
      identity_(identity),
      environment_(std::move(environment)),
      executor_(environment_.executor),
      gate_(environment_.gate != nullptr ? environment_.gate : security::OpenGate(executor_)),
      active_controller_(std::make_shared<EndpointChooser>(EndpointTexts(config.controllers))),
      controllers_(ControllerCaller(
          executor_, kForwardAttemptTimeout,
          [this] { return SerializeHistory(stored_metadata_.history(), image()); })),
      partition_controllers_(ControllerCaller(
          environment_.partitions, kAttemptTimeout,
          [this] { return SerializeHistory(replicas_.image().history(), replicas_.image()); })),
      metadata_(
          {.cluster_id = identity.cluster_id,
           .broker_id = config.broker_id,
           .controllers = active_controller_->endpoints()},
          {.on_change = [this](const v1::WatchMetadataResponse& update) { OnMetadata(update); },
           .on_corrupt = [this](const absl::Status& why) { Fail(why); },
           .on_voters = [this] { OnVoters(); }},
          environment_.transport, executor_, environment_.random.Fork("metadata")),
      stored_metadata_(metadata_.image(), environment_.fs, config.data_dir, executor_,
                       environment_.background),
      found_at_start_(FoundAtStart(*directory)),
      replicas_(ReplicaOptions(), ReplicaEnvironment(), std::move(directory)),
      producer_ids_(
          config.broker_id, [this] { return replicas_.broker_epoch(); }, partition_controllers_,
          environment_.partitions),
      produce_(replicas_, producer_ids_, environment_.partitions),
      fetch_(replicas_, environment_.partitions),
      delete_records_(replicas_, environment_.partitions),
      groups_(identity.cluster_id, config.broker_id, config.offsets_retention,
              environment_.random.Fork("groups"), replicas_, partition_controllers_,
              environment_.partitions),
      unreachable_(std::bind_front(&BrokerNode::Probe, this)),
      auto_creator_(config.default_partitions, [this](v1::CreateTopicsRequest request,
                                                      const RequestContext& caller,
                                                      TopicAutoCreator::Done done) {
        controllers_.Call<v1::CreateTopicsRequest, v1::CreateTopicsResponse>(
            admin_methods::kCreateTopics, std::move(request), Repeatable::kYes,
            executor_.clock().Now() + kForwardTimeout, std::move(done), SerializeCaller(caller));
      }) {
  gate_->policy().SetOutdated(
      MakeError(v1::NOT_READY, "this broker has not received the users and ACLs yet; try again"));
  replicas_.SetObserver([this](const MetadataDelta* delta) { groups_.OnMetadata(delta); });
}

FailoverCaller BrokerNode::ControllerCaller(Executor& executor, Duration attempt_timeout,
                                            std::function<std::string()> history) const {
  return {environment_.transport,
          executor,
          active_controller_,
          {.attempt_timeout = attempt_timeout,
           .cluster_id = identity_.cluster_id.ToBytes(),
           .broker_history = std::move(history)}};
}

ReplicaSet::Options BrokerNode::ReplicaOptions() const {
  ReplicaSet::Options options;
  options.cluster_id = identity_.cluster_id;
  options.self = config_.broker_id;
  options.replica_lag_time_max = config_.replica_lag_time_max;
  options.file_delete_delay = config_.file_delete_delay;
  options.free_bytes_min = config_.free_bytes_min;
  options.tail_bytes = config_.tail_bytes;
  options.retention_check_interval = config_.retention_check_interval;
  options.compaction = {.check_interval = config_.compaction_check_interval,
                        .key_bytes = config_.compaction_key_bytes,
                        .bytes_per_second = config_.compaction_bytes_per_second};
  return options;
}

ReplicaSet::Environment BrokerNode::ReplicaEnvironment() {
  return {
      .transport = environment_.transport,
      .executor = environment_.partitions,
      .background = environment_.background,
      .fs = environment_.fs,
      .syncs = environment_.syncs,
      .readers = environment_.readers,
      .file_workers = environment_.file_workers,
      .random = environment_.random.Fork("replicas"),
      .controllers = partition_controllers_,
      .on_fatal = [this](const absl::Status& why) { executor_.Post([this, why] { Fail(why); }); },
      .on_report =
          [this](const ReplicaReport& report) {
            executor_.Post([this, report] { session_->SetReport(report); });
          },
      .on_unconfirmed =
          [this](const std::set<PartitionId>& unconfirmed) {
            executor_.Post([this, unconfirmed] {
              contact_.unconfirmed = unconfirmed;
              UpdateServing();
            });
          }};
}

BrokerNode::~BrokerNode() = default;

void BrokerNode::AddMethods(MethodTable& table) {
  table.SetGate(gate_);
  AddAdminMethods(table);
  replicas_.AddMethods(table);
  produce_.AddMethods(table);
  fetch_.AddMethods(table);
  delete_records_.AddMethods(table);
  groups_.AddMethods(table);
  table.Unary<v1::GetMetadataRequest, v1::GetMetadataResponse>(
      metadata_methods::kGetMetadata, executor_,
      [this](const v1::GetMetadataRequest& request, const RequestContext& caller,
             Responder<v1::GetMetadataResponse> respond) {
        respond(GetMetadata(request, caller));
      });
}

absl::StatusOr<v1::GetMetadataResponse> BrokerNode::GetMetadata(
    const v1::GetMetadataRequest& request, const RequestContext& caller) {
  if (image().position().index == LogIndex()) {
    return MakeError(v1::NOT_READY, "this broker has not received the metadata yet; " +
                                        (fenced_reason_.empty() ? "try again" : fenced_reason_));
  }
  v1::GetMetadataResponse response = ClusterMetadata(image(), request, contact_, caller.listener);
  const bool creates_unknown = request.allow_auto_creation() && config_.auto_create_topics;
  HideTopics(image(), request, creates_unknown, *caller.guard, response);
  if (creates_unknown) auto_creator_.CreateUnknown(response, caller);
  return response;
}

void BrokerNode::Start(const std::string& endpoint,
                       const std::vector<v1::BrokerListener>& listeners) {
  session_ = std::make_unique<ControllerSession>(
      ControllerSession::Options{.registration = Registration(endpoint, listeners),
                                 .heartbeat_interval = config_.heartbeat_interval},
      ControllerSession::Events{
          .metadata_index = [this] { return image().position().index; },
          .disk_hangs = [this] { return !replicas_.disk().IsHealthy(executor_.clock().Now()); },
          .on_registered = [this](BrokerEpoch) { OnRegistered(); },
          .on_reply = [this](const v1::BrokerHeartbeatReply& reply) { OnHeartbeatReply(reply); },
          .on_refused = [this](const absl::Status& why) { Fail(why); },
          .history = [this] { return stored_metadata_.history().ToProto(); },
          .on_other_history = [this](const std::string& why) { OnOtherHistory(why); },
          .disk_hangs_now = [this] { return replicas_.disk().HangsNow(executor_.clock().Now()); }},
      *active_controller_, environment_.transport, executor_,
      environment_.random.Fork("controller session"));
  // After an unclean stop, the registration must report whether the journal is damaged, because the
  // broker replaces the journal as soon as it is registered.
  const bool stopped_cleanly = found_at_start_.clean_stop_epoch() != 0;
  if (stopped_cleanly) session_->Start();
  environment_.partitions.Post([this, stopped_cleanly] {
    replicas_.Recover([this] { executor_.Post([this] { session_->SetReady(); }); },
                      [this, stopped_cleanly](const std::string& damage) {
                        if (stopped_cleanly) return;
                        executor_.Post([this, damage] { session_->Start(damage); });
                      });
  });
  environment_.partitions.Post([this] { ReportProblems(); });
}

void BrokerNode::ReportProblems() {
  const MonotonicTime now = environment_.partitions.clock().Now();
  for (const auto& [leader, why] : replicas_.UnreachableLeaders())
    unreachable_.Suspect(leader, now);
  std::set<BrokerId> active;
  for (const auto& [id, broker] : replicas_.image().brokers()) {
    if (!broker.fenced) active.insert(id);
  }
  const bool stores_records =
      replicas_.space().Check().ok() && replicas_.write_failures().Check().ok();
  executor_.Post([this, stores_records, unreachable = unreachable_.Check(active, now),
                  is_current = replicas_.lease().IsMetadataCurrent()] {
    session_->SetProblems(!stores_records, unreachable);
    contact_.misses_leaders = !is_current && !unreachable.empty();
    UpdateServing();
  });
  environment_.partitions.PostAfter(Duration::Seconds(1), [this] { ReportProblems(); });
}

void BrokerNode::Probe(BrokerId id, std::function<void(bool)> done) {
  v1::DescribeBrokerRequest request;
  request.set_cluster_id(identity_.cluster_id.ToBytes());
  CallMethod<v1::DescribeBrokerRequest, v1::DescribeBrokerResponse>(
      environment_.transport, replicas_.image().FindBroker(id)->endpoint,
      admin_methods::kDescribeBroker, request,
      {.deadline = environment_.partitions.clock().Now() + kAttemptTimeout},
      environment_.partitions,
      [id, done = std::move(done)](const absl::StatusOr<v1::DescribeBrokerResponse>& response) {
        // Another broker may answer at a wrong address.
        done(response.ok() && response->broker_id() == id.value());
      });
}

v1::RegisterBrokerRequest BrokerNode::Registration(
    const std::string& endpoint, const std::vector<v1::BrokerListener>& listeners) {
  v1::RegisterBrokerRequest registration = found_at_start_;
  registration.set_cluster_id(identity_.cluster_id.ToBytes());
  registration.set_broker_id(config_.broker_id.value());
  const uint64_t high = environment_.random.Next();
  registration.set_incarnation_id(
      IncarnationId::FromRandom(high, environment_.random.Next()).ToBytes());
  registration.set_endpoint(endpoint);
  registration.mutable_listeners()->Add(listeners.begin(), listeners.end());
  registration.add_directory_ids(identity_.directory_id.ToBytes());
  registration.set_rack(config_.rack);
  return registration;
}

void BrokerNode::Shutdown(std::function<void()> done) {
  if (session_ == nullptr || !session_->epoch()) return done();
  shutdown_done_ = std::move(done);
  session_->RequestShutdown();
}

void BrokerNode::Close(std::function<void(const absl::Status&)> done) {
  executor_.Post([this, done = std::move(done)] {
    stored_metadata_.Flush(
        [this, done] { environment_.partitions.Post([this, done] { replicas_.Close(done); }); });
  });
}

absl::Status BrokerNode::CheckCluster(const std::string& bytes) const {
  if (bytes.empty() || bytes == identity_.cluster_id.ToBytes()) return absl::OkStatus();
  return MakeError(
      v1::INCONSISTENT_CLUSTER_ID,
      absl::StrCat("broker ", config_.broker_id.value(), " belongs to cluster ",
                   identity_.cluster_id.ToString(), ", but the request is for another cluster"));
}

template <class Request, class Response>
void BrokerNode::Forward(MethodTable& table, const Method<Request, Response>& method,
                         Repeatable repeatable) {
  table.Unary<Request, Response>(
      method, executor_,
      [this, method, repeatable](Request request, RequestContext context,
                                 Responder<Response> respond) {
        if (absl::Status ours = CheckCluster(request.cluster_id()); !ours.ok()) {
          return respond(ours);
        }
        const MonotonicTime deadline =
            std::min(context.deadline - kForwardMargin, executor_.clock().Now() + kForwardTimeout);
        controllers_.Call<Request, Response>(
            method, std::move(request), repeatable, deadline,
            [respond = std::move(respond),
             listener = context.listener](absl::StatusOr<Response> response) mutable {
              if (response.ok()) UseListener(listener, *response);
              respond(std::move(response));
            },
            SerializeCaller(context));
      },
      MethodTable::CheckedBy::kController);
}

void BrokerNode::AddAdminMethods(MethodTable& table) {
  // The broker does not repeat requests that would fail the second time, such as the creation of a
  // topic. A client can repeat a creation itself if it has chosen the topic ids.
  Forward(table, admin_methods::kCreateTopics, Repeatable::kNo);
  Forward(table, admin_methods::kDeleteTopics, Repeatable::kNo);
  Forward(table, admin_methods::kCreatePartitions, Repeatable::kYes);
  Forward(table, admin_methods::kReassignPartitions, Repeatable::kYes);
  Forward(table, admin_methods::kUnregisterBroker, Repeatable::kNo);
  Forward(table, admin_methods::kAlterConfigs, Repeatable::kYes);
  Forward(table, admin_methods::kElectLeaders, Repeatable::kYes);
  Forward(table, admin_methods::kDescribeTopics, Repeatable::kYes);
  Forward(table, admin_methods::kDescribeCluster, Repeatable::kYes);
  Forward(table, admin_methods::kDescribeQuorum, Repeatable::kYes);
  Forward(table, admin_methods::kChangeVoters, Repeatable::kYes);
  Forward(table, admin_methods::kTransferLeader, Repeatable::kYes);
  Forward(table, admin_methods::kGetHealth, Repeatable::kYes);
  Forward(table, admin_methods::kCheckStop, Repeatable::kYes);
  Forward(table, security_methods::kAlterUsers, Repeatable::kNo);
  Forward(table, security_methods::kDescribeUsers, Repeatable::kYes);
  Forward(table, security_methods::kCreateAcls, Repeatable::kYes);
  Forward(table, security_methods::kDeleteAcls, Repeatable::kNo);
  Forward(table, security_methods::kDescribeAcls, Repeatable::kYes);
  Forward(table, security_methods::kExplainAccess, Repeatable::kYes);
  Forward(table, security_methods::kAlterQuotas, Repeatable::kYes);
  Forward(table, security_methods::kDescribeQuotas, Repeatable::kYes);
  table.Unary<v1::DescribeBrokerRequest, v1::DescribeBrokerResponse>(
      admin_methods::kDescribeBroker, environment_.partitions,
      [this](const v1::DescribeBrokerRequest& request, const RequestContext& caller,
             Responder<v1::DescribeBrokerResponse> respond) {
        respond(DescribeSelf(request, *caller.guard));
      });
}

absl::StatusOr<v1::DescribeBrokerResponse> BrokerNode::DescribeSelf(
    const v1::DescribeBrokerRequest& request, Permissions& permissions) {
  const auto check = [&](v1::AclOperation operation) {
    return permissions.Check(operation, v1::RESOURCE_TYPE_CLUSTER, "");
  };
  RETURN_IF_ERROR(check(request.with_settings() ? v1::ACL_OPERATION_DESCRIBE_CONFIGS
                                                : v1::ACL_OPERATION_DESCRIBE));
  RETURN_IF_ERROR(CheckCluster(request.cluster_id()));
  v1::DescribeBrokerResponse response;
  response.set_broker_id(config_.broker_id.value());
  // A client that may only read the settings gets nothing else.
  if (permissions.Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_CLUSTER, "")) {
    response =
        DescribeBroker(replicas_, request.with_logs(), environment_.partitions.clock().Now());
    response.set_disk_total_bytes(environment_.disk_total_bytes);
    if (environment_.describe_security)
      environment_.describe_security(*response.mutable_security());
  }
  AddConfiguration(config_, request.with_settings(), response);
  return response;
}

void BrokerNode::OnRegistered() {
  // The registration has confirmed that the controllers continue the history of this broker.
  if (!std::exchange(follows_metadata_, true))
    metadata_.Start(stored_metadata_.history(), stored_metadata_.controllers());
  image_has_registration_ = false;
  UpdateBrokerEpoch();
}

void BrokerNode::OnOtherHistory(const std::string& why) {
  if (std::exchange(fenced_reason_, why) != why) LOG(ERROR) << why;
  is_unfenced_ = false;
  UpdateServing();
}

void BrokerNode::OnVoters() {
  active_controller_->SetLearned(metadata_.voters());
  stored_metadata_.Update(metadata_.voters());
}

void BrokerNode::OnMetadata(const v1::WatchMetadataResponse& update) {
  stored_metadata_.Update(metadata_.voters());
  addresses_.Update(image());
  gate_->policy().Publish(image().security());
  if (image().position().index != LogIndex()) gate_->policy().SetOutdated(absl::OkStatus());
  // The partitions have their own copy of the image, because they run on another executor.
  environment_.partitions.Post([this, update] { replicas_.OnMetadata(update); });
  RenewLease();
  UpdateBrokerEpoch();
  // The reply makes the broker ready. It must not lead for a heartbeat interval and deny that.
  const Broker* self = image().FindBroker(config_.broker_id);
  if (!is_unfenced_ && image_has_registration_ && self != nullptr && !self->fenced) {
    session_->SendHeartbeat();
  }
}

void BrokerNode::RenewLease() {
  const auto confirmed_at = confirmations_.Take(image().position().index);
  if (!confirmed_at) return;
  environment_.partitions.Post([this, at = *confirmed_at, timeout = session_timeout_] {
    replicas_.lease().Renew(at, timeout);
  });
}

void BrokerNode::UpdateBrokerEpoch() {
  const auto epoch = session_ == nullptr ? std::nullopt : session_->epoch();
  if (!epoch || image_has_registration_) return;
  const Broker* self = image().FindBroker(config_.broker_id);
  if (self == nullptr || self->epoch != *epoch) return;
  image_has_registration_ = true;
  environment_.partitions.Post([this, epoch = *epoch] { replicas_.SetBrokerEpoch(epoch); });
  // This heartbeat contains the new metadata index, so the controller can unfence the broker.
  session_->SendHeartbeat();
}

void BrokerNode::OnHeartbeatReply(const v1::BrokerHeartbeatReply& reply) {
  metadata_.SetActiveCommitIndex(LogIndex(reply.commit_index()));
  if (reply.fenced() && reply.fenced_reason() != fenced_reason_) {
    LOG(INFO) << "this broker is not active: " << reply.fenced_reason();
  }
  fenced_reason_ = reply.fenced_reason();
  LOG_IF(INFO, !is_unfenced_ && !reply.fenced())
      << "this broker is active: it is registered and not fenced";
  is_unfenced_ = !reply.fenced();
  contact_.misses_leaders = false;
  UpdateServing();
  session_timeout_ =
      Duration::Milliseconds(std::max(reply.session_timeout_ms(), kMinSessionTimeoutMs));
  confirmations_.Add(session_->answered_heartbeat_sent_at(), LogIndex(reply.commit_index()));
  RenewLease();
  if (reply.may_stop() && shutdown_done_) std::exchange(shutdown_done_, nullptr)();
}

std::string BrokerNode::WhyCutOff() const {
  if (!IsCutOff(image(), contact_)) return "";
  if (!contact_.unconfirmed.empty()) {
    return absl::StrCat("the broker does not serve ", contact_.unconfirmed.size(),
                        " partitions, because neither the active controller nor all other replicas "
                        "confirm that it still leads them");
  }
  return "the broker reaches neither the active controller nor all its leaders";
}

void BrokerNode::UpdateServing() {
  const bool serving = is_unfenced_ && WhyCutOff().empty();
  if (std::exchange(serving_, serving) != serving) environment_.on_serving(serving);
}

std::string BrokerNode::WhyNotReady(bool in_sync) const {
  if (shutdown_done_) return "the broker is stopping";
  if (!is_unfenced_) {
    return fenced_reason_.empty() ? "the broker has no session with the active controller"
                                  : "the controller fences the broker: " + fenced_reason_;
  }
  if (!serving_ || !in_sync) return WhyCutOff();
  size_t missing = 0;
  std::string first;
  for (const PartitionId& id : image().PartitionsOn(config_.broker_id)) {
    if (image().FindPartition(id)->InIsr(config_.broker_id)) continue;
    if (missing++ == 0)
      first = absl::StrCat(image().FindTopic(id.topic)->name, "-", id.index.value());
  }
  if (missing == 0) return "";
  return absl::StrCat(missing, " replicas of this broker are not in sync, such as ", first);
}

void BrokerNode::Fail(const absl::Status& why) {
  if (std::exchange(failed_, true)) return;
  LOG(ERROR) << "broker " << config_.broker_id << " must stop: " << Describe(why);
  environment_.on_fatal(why);
}

}  // namespace conclave::broker
