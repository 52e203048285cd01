#include "controller/core/controller_core.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/broker_records.h"
#include "controller/core/base/producer_ids.h"
#include "controller/core/brokers/directory_changes.h"
#include "controller/core/brokers/registration.h"
#include "controller/core/leadership/isr_changes.h"
#include "controller/core/leadership/leader_election.h"
#include "controller/core/placement/offsets_topic_growth.h"
#include "controller/core/placement/reassign_partitions.h"
#include "controller/core/recovery/history_check.h"
#include "controller/core/topics/partition_creation.h"
#include "controller/core/topics/topic_changes.h"
#include "controller/core/topics/topic_deletion.h"
#include "controller/core/topics/topic_undeletion.h"

namespace conclave::controller {

ControllerCore::ControllerCore(Options options, const Random& random)
    : session_timeout_(options.broker_session_timeout),
      initial_level_(options.initial_level),
      random_(random.Fork("controller")),
      sessions_(options.broker_session_timeout, options.broker_session_grace),
      balance_(options.leader_balance_interval),
      lag_(options.broker_session_timeout),
      reports_(options.power_loss_election_wait) {
  reports_.slowness().SetConfig(options.demotion);
}

void ControllerCore::SetTimes(const Options& options, MonotonicTime now) {
  session_timeout_ = options.broker_session_timeout;
  sessions_.SetTimes(session_timeout_, options.broker_session_grace);
  lag_.SetLimit(session_timeout_);
  UpdateSilenceLimit();
  reports_.slowness().SetConfig(options.demotion);
  reports_.SetPowerLossWait(options.power_loss_election_wait);
  if (balance_.SetInterval(options.leader_balance_interval) && active_)
    balance_.Begin(speculative_, now);
}

void ControllerCore::UpdateSilenceLimit() {
  silent_.SetLimit(SilenceLimit(session_timeout_, committed_.feature_level()));
}

absl::Status ControllerCore::CheckActive() const {
  if (active_) return absl::OkStatus();
  return MakeError(v1::NOT_CONTROLLER,
                   "this controller is not active; send the request to the active one");
}

const MetadataImage& ControllerCore::speculative() const {
  CHECK(active_) << "only an active controller has a speculative image";
  return speculative_;
}

// --- Committed metadata

void ControllerCore::Restore(MetadataImage image) {
  CHECK(!active_) << "an active controller must not load a snapshot";
  committed_ = std::move(image);
}

absl::Status ControllerCore::Committed(MetadataPosition position, const v1::MetadataBatch& batch,
                                       MetadataDelta* delta) {
  if (active_) {
    CHECK_LE(position.index, speculative_.position().index)
        << "a committed batch was not appended by this active controller";
  }
  RETURN_IF_ERROR(committed_.Apply(position, batch, delta));
  UpdateSilenceLimit();
  return absl::OkStatus();
}

// --- Leadership

Batches ControllerCore::Activate(Term term, Now now) {
  CHECK(!active_) << "this controller is already active, in term " << term_;
  active_ = true;
  term_ = term;
  speculative_ = committed_;
  silent_.Reset(term);
  UpdateSilenceLimit();
  for (const auto& [id, broker] : speculative_.brokers()) {
    if (broker.fenced) {
      silent_.AssumeRemovalAt(committed_.position().index);
    } else {
      sessions_.BeginAfterChangeOfController(id, broker.epoch, now.time);
      silent_.Add(id, now.time);
    }
  }
  balance_.Begin(speculative_, now.time);
  reports_.slowness().Begin(speculative_, now.time);
  is_offsets_growth_due_ = true;
  LeadershipPlan plan(speculative_, reports_);
  plan.ElectAllLeaderless();
  BatchBuilder builder(now.wall);
  plan.AddRecords(builder);
  return builder.Take();
}

void ControllerCore::Deactivate() {
  active_ = false;
  speculative_ = MetadataImage();
  sessions_.Clear();
  balance_.End();
  lag_.Clear();
  reports_.Clear();
  fenced_reasons_.clear();
  waiting_reasons_.clear();
  other_histories_.clear();
}

void ControllerCore::Appended(MetadataPosition position, const v1::MetadataBatch& batch,
                              MonotonicTime now) {
  CHECK(active_) << "only an active controller may append batches";
  MetadataDelta delta;
  const absl::Status status = speculative_.Apply(position, batch, &delta);
  CHECK(status.ok()) << "the records of this controller contradict its metadata: " << status;
  for (BrokerId id : delta.brokers) {
    const Broker* broker = speculative_.FindBroker(id);
    if (broker == nullptr || broker->fenced) {
      silent_.Remove(id, position.index);
    } else {
      silent_.Add(id, now);
    }
    if (broker == nullptr) {
      sessions_.Forget(id);
      other_histories_.erase(id);
      reports_.Forget(id);
      fenced_reasons_.erase(id);
    } else if (broker->epoch.value() == static_cast<int64_t>(position.index.value())) {
      // Begin() replaces the session of the broker's old incarnation.
      sessions_.Begin(id, broker->epoch, now);
      reports_.slowness().OnRegistered(id);
      fenced_reasons_.erase(id);
      lag_.Forget(id);
      reports_.Forget(id);
    }
  }
}

absl::StatusOr<Change<NoResponse>> ControllerCore::Bootstrap(ClusterId id, Now now) {
  RETURN_IF_ERROR(CheckActive());
  const ClusterId known = speculative_.cluster_id();
  if (known == id && !speculative_.history().quorum.IsNone()) return Change<NoResponse>();
  if (known != id && !known.IsNone()) {
    return MakeError(v1::INCONSISTENT_CLUSTER_ID, "this controller was formatted for cluster ",
                     id.ToString(), ", but its log belongs to cluster ", known.ToString(),
                     "; check its data directory");
  }
  BatchBuilder builder(now.wall);
  v1::MetadataRecord record;
  record.mutable_cluster()->set_cluster_id(id.ToBytes());
  Random random = random_.Fork(absl::StrCat("quorum id of term ", term_.value()));
  const uint64_t high = random.Next();
  record.mutable_cluster()->set_quorum_id(QuorumId::FromRandom(high, random.Next()).ToBytes());
  builder.Add(std::move(record));
  if (known.IsNone() && initial_level_ > kFirstLevel) {
    v1::MetadataRecord level;
    level.mutable_feature_level()->set_feature_level(initial_level_);
    level.mutable_feature_level()->set_required_level(initial_level_);
    builder.Add(std::move(level));
  }
  return Change<NoResponse>{builder.Take(), {}};
}

// --- Brokers

absl::StatusOr<Change<v1::RegisterBrokerResponse>> ControllerCore::RegisterBroker(
    const v1::RegisterBrokerRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  RETURN_IF_ERROR(CheckClusterId(speculative_, request.cluster_id()));
  const BrokerId broker(request.broker_id());
  other_histories_.erase(broker);
  if (auto status = CheckBrokerHistory(speculative_, request); !status.ok()) {
    constexpr size_t kMaxRemembered = 1000;
    if (other_histories_.size() < kMaxRemembered)
      other_histories_.emplace(broker, status.message());
    return status;
  }
  auto change = controller::RegisterBroker(speculative_, sessions_, reports_, request, now);
  const absl::Status accepted =
      change.ok() ? RequireStoredLevel(speculative_, request, initial_level_, now, change->batches)
                  : change.status();
  if (accepted.ok()) return change;
  if (IsRetriable(accepted) || CauseOf(accepted) != v1::Error::CAUSE_UNSPECIFIED) return accepted;
  return WithCause(accepted, v1::Error::BROKER_REFUSED);
}

absl::StatusOr<Change<NoResponse>> ControllerCore::UnregisterBroker(BrokerId broker, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::UnregisterBroker(speculative_, sessions_, broker, now);
}

absl::Status ControllerCore::StreamOpened(BrokerId broker, BrokerEpoch epoch, Now now) {
  RETURN_IF_ERROR(CheckActive());
  const auto found = FindIncarnation(speculative_, broker, epoch);
  if (!found.ok()) return found.status();
  sessions_.OnStreamOpened(broker, epoch, now.time);
  return absl::OkStatus();
}

void ControllerCore::StreamBroken(BrokerId broker, BrokerEpoch epoch, Now now) {
  if (active_) sessions_.OnStreamBroken(broker, epoch, now.time);
}

absl::StatusOr<Change<v1::BrokerHeartbeatReply>> ControllerCore::Heartbeat(
    const v1::BrokerHeartbeat& heartbeat, Now now, Duration quorum_silence) {
  RETURN_IF_ERROR(CheckActive());
  RETURN_IF_ERROR(CheckClusterId(speculative_, heartbeat.cluster_id()));
  const BrokerId id(heartbeat.broker_id());
  ASSIGN_OR_RETURN(const auto found,
                   FindIncarnation(speculative_, id, BrokerEpoch(heartbeat.broker_epoch())));
  const Broker& broker = *found;
  sessions_.OnHeartbeat(id, broker.epoch, now.time);
  silent_.OnHeartbeat(heartbeat, now.time);
  const bool reports = reports_.Update(speculative_, id, heartbeat, now.time);
  const LogIndex at(heartbeat.metadata_index());
  const LogIndex commit_index = committed_.position().index;
  const bool is_behind = lag_.Observe(id, at, commit_index, now.time);
  std::string why_fenced = ReasonToStayFenced(broker, heartbeat, is_behind);

  Change<v1::BrokerHeartbeatReply> change;
  if (heartbeat.wants_shutdown()) {
    change.batches = BeginStop(broker, now);
    change.response.set_may_stop(change.batches.empty() && MayStop(broker));
    if (change.response.may_stop()) sessions_.OnStopAllowed(id, broker.epoch);
  } else if (broker.fenced && why_fenced.empty()) {
    change.batches = Unfence(broker, heartbeat, now);
    is_offsets_growth_due_ = true;
  } else if (!broker.fenced && is_behind) {
    fenced_reasons_[id] = why_fenced;
    change.batches = Fence({{id, broker.epoch, now.time, why_fenced}}, now);
  } else {
    if (WatchDirectories(broker, heartbeat, now.time) || reports)
      change.batches = ActOnReports(broker, now);
    if (change.batches.empty()) change.batches = StoreExpiryTimes(broker, heartbeat, now);
    if (change.batches.empty()) change.batches = GrowOffsetsTopicIfDue(now);
    if (change.batches.empty()) change.batches = PurgeDueTopics(speculative_, reports_, now);
  }

  const Broker* visible = committed_.FindBroker(id);
  change.response.set_commit_index(commit_index.value());
  change.response.set_term(term_.value());
  change.response.set_session_timeout_ms(session_timeout_.milliseconds());
  silent_.FillReply(id, quorum_silence, now.time, change.response);
  if (visible == nullptr || visible->epoch != broker.epoch || visible->fenced) {
    change.response.set_fenced(true);
    if (why_fenced.empty())
      why_fenced = "it is about to be unfenced: the change is being committed";
    const auto earlier = fenced_reasons_.find(id);
    if (earlier != fenced_reasons_.end() && earlier->second != why_fenced) {
      absl::StrAppend(&why_fenced, "; it was fenced because ", earlier->second);
    }
    waiting_reasons_[id] = why_fenced;
    change.response.set_fenced_reason(std::move(why_fenced));
  } else {
    waiting_reasons_.erase(id);
  }
  return change;
}

std::string ControllerCore::ReasonToStayFenced(const Broker& broker,
                                               const v1::BrokerHeartbeat& heartbeat,
                                               bool is_behind) const {
  const auto registered_at = static_cast<uint64_t>(broker.epoch.value());
  if (is_behind) {
    return absl::StrCat("its metadata is at index ", heartbeat.metadata_index(),
                        " and has been outdated for ", session_timeout_.milliseconds(),
                        " ms or more; the committed index is ",
                        committed_.position().index.value());
  }
  if (heartbeat.wants_shutdown() || broker.stopping) return "it is stopping";
  if (!heartbeat.ready()) return "it has not recovered its logs yet";
  if (heartbeat.metadata_index() < registered_at) {
    return absl::StrCat("its metadata is at index ", heartbeat.metadata_index(),
                        ", which is before its registration at index ", registered_at);
  }
  return "";
}

Batches ControllerCore::Fence(const std::vector<Sessions::Ended>& ended, Now now) const {
  std::vector<LeadershipPlan::Fenced> brokers;
  for (const Sessions::Ended& e : ended) brokers.push_back({e.broker, e.why});
  LeadershipPlan plan(speculative_, reports_);
  plan.Fence(brokers);
  BatchBuilder builder(now.wall);
  plan.AddRecords(builder);
  // The records that fence the brokers come after those that elect other leaders, because a fenced
  // broker must not lead any partition.
  for (const Sessions::Ended& e : ended) {
    builder.Add(FencedRecord(*speculative_.FindBroker(e.broker), true));
  }
  return builder.Take();
}

Batches ControllerCore::Unfence(const Broker& broker, const v1::BrokerHeartbeat& heartbeat,
                                Now now) const {
  BatchBuilder builder(now.wall);
  AddExpiryTimes(speculative_, broker, heartbeat.expiry_times(), builder);
  // The record that unfences the broker comes before the elections, because a leader must not be
  // fenced.
  builder.Add(FencedRecord(broker, false));
  LeadershipPlan plan(speculative_, reports_);
  PlanForReports(broker, plan);
  plan.Unfence(broker.id);
  plan.AddRecords(builder);
  AddDirectoryRecords(speculative_, broker, reports_, builder);
  return builder.Take();
}

void ControllerCore::PlanForReports(const Broker& broker, LeadershipPlan& plan) const {
  for (const BrokerDirectory& directory : ChangedDirectories(speculative_, broker, reports_)) {
    if (directory.offline) plan.TakeOffline(broker.id, directory);
  }
  plan.RemoveDamagedReplicas(broker.id);
  plan.MoveLeadersIfImpaired(broker.id);
  plan.RemoveDemotedFollowers(broker.id);
  for (const auto& [id, end] : reports_.EndsOn(broker.id)) {
    if (speculative_.FindPartition(id) != nullptr) plan.ElectIfLeaderless(id);
  }
}

bool ControllerCore::WatchDirectories(const Broker& broker, const v1::BrokerHeartbeat& heartbeat,
                                      MonotonicTime now) {
  if (heartbeat.has_delays() && !broker.fenced)
    reports_.slowness().Observe(speculative_, broker, heartbeat.delays(), now);
  const std::vector<BrokerDirectory> changed = ChangedDirectories(speculative_, broker, reports_);
  for (const BrokerDirectory& directory : changed) {
    if (directory.is_demoted == broker.FindDirectory(directory.id)->is_demoted) continue;
    const std::string evidence = reports_.slowness().VerdictOn(directory.id).evidence;
    LOG(WARNING) << "The directory " << directory.path << " of broker " << broker.id
                 << (directory.is_demoted ? " is demoted" : " is no longer demoted")
                 << (evidence.empty() ? "" : ": ") << evidence;
  }
  if (broker.HasDemotedDirectory()) balance_.RequestHandovers(now);
  return broker.HasDemotedDirectory() || !changed.empty();
}

Batches ControllerCore::ActOnReports(const Broker& broker, Now now) const {
  LeadershipPlan plan(speculative_, reports_);
  BatchBuilder builder(now.wall);
  PlanForReports(broker, plan);
  plan.AddRecords(builder);
  AddDirectoryRecords(speculative_, broker, reports_, builder);
  return builder.Take();
}

Batches ControllerCore::StoreExpiryTimes(const Broker& broker, const v1::BrokerHeartbeat& heartbeat,
                                         Now now) const {
  BatchBuilder builder(now.wall);
  // The controller stores the expiry times of a fenced broker later, when it unfences that broker.
  if (!broker.fenced) AddExpiryTimes(speculative_, broker, heartbeat.expiry_times(), builder);
  return builder.Take();
}

Batches ControllerCore::GrowOffsetsTopicIfDue(Now now) {
  if (!is_offsets_growth_due_) return {};
  OffsetsTopicGrowth growth = GrowOffsetsTopic(speculative_, reports_, random_, now);
  is_offsets_growth_due_ = !growth.is_complete;
  return std::move(growth.batches);
}

Batches ControllerCore::BeginStop(const Broker& broker, Now now) const {
  BatchBuilder builder(now.wall);
  if (broker.fenced) return {};
  if (!broker.stopping) builder.Add(StoppingRecord(broker));
  // Every heartbeat tries again to move the leaderships, because another replica may have become
  // able to lead since the last one.
  LeadershipPlan plan(speculative_, reports_);
  PlanForReports(broker, plan);
  plan.MoveLeadersAwayFrom(broker.id);
  plan.AddRecords(builder);
  AddDirectoryRecords(speculative_, broker, reports_, builder);
  return builder.Take();
}

// Called when BeginStop() returned no batches, so the broker leads only partitions that cannot
// move. The broker may stop once all earlier moves are committed.
bool ControllerCore::MayStop(const Broker& broker) const {
  const Broker* visible = committed_.FindBroker(broker.id);
  if (visible == nullptr || visible->epoch != broker.epoch) return false;
  if (!visible->fenced && !visible->stopping) return false;
  return committed_.PartitionsLedBy(broker.id) == speculative_.PartitionsLedBy(broker.id);
}

void ControllerCore::EndSilentSession(MonotonicTime now, std::vector<Sessions::Ended>& ended) {
  const std::optional<BrokerId> dead = silent_.TakeDead(now);
  if (!dead || !sessions_.IsLive(*dead)) return;
  sessions_.End(*dead);
  silent_fencings_ = {silent_fencings_.count + 1, *dead};
  ended.push_back({*dead, speculative_.FindBroker(*dead)->epoch, now,
                   absl::StrCat("it sent no heartbeat for ", silent_.limit().milliseconds(),
                                " ms, and no other broker heard from it either")});
}

Batches ControllerCore::Tick(Now now) {
  if (!active_) return {};
  std::vector<Sessions::Ended> ended = sessions_.Expire(now.time);
  EndSilentSession(now.time, ended);
  for (const Sessions::Ended& e : ended) {
    fenced_reasons_[e.broker] = e.why;
    waiting_reasons_.erase(e.broker);
    lag_.Forget(e.broker);
    reports_.Forget(e.broker);
  }
  std::erase_if(ended, [this](const Sessions::Ended& e) {
    const Broker* broker = speculative_.FindBroker(e.broker);
    return broker == nullptr || broker->epoch != e.epoch || broker->fenced;
  });
  return ended.empty() ? Batches() : Fence(ended, now);
}

std::vector<PartitionId> ControllerCore::TakeDueElections(Now now) {
  return balance_.FindDue(speculative_, now.time);
}

Batches ControllerCore::ElectPreferred(const std::vector<PartitionId>& ids, Now now) const {
  LeadershipPlan plan(speculative_, reports_);
  for (const PartitionId& id : ids) {
    if (speculative_.FindPartition(id) != nullptr) plan.ElectPreferred(id);
  }
  BatchBuilder builder(now.wall);
  plan.AddRecords(builder);
  return builder.Take();
}

std::map<BrokerId, std::string> ControllerCore::FencedReasons() const {
  std::map<BrokerId, std::string> reasons = waiting_reasons_;
  reasons.insert(fenced_reasons_.begin(), fenced_reasons_.end());
  return reasons;
}

MonotonicTime ControllerCore::NextDeadline() const {
  if (!active_) return MonotonicTime::Never();
  return std::min({sessions_.NextDeadline(), silent_.NextDeadline(), balance_.NextDeadline()});
}

// --- Partitions and topics

absl::StatusOr<Change<v1::AlterPartitionResponse>> ControllerCore::AlterPartition(
    const v1::AlterPartitionRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::AlterPartition(speculative_, reports_, request, now);
}

absl::StatusOr<Change<v1::AllocateProducerIdsResponse>> ControllerCore::AllocateProducerIds(
    const v1::AllocateProducerIdsRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::AllocateProducerIds(speculative_, request, random_, now);
}

absl::StatusOr<Change<v1::CreateTopicsResponse>> ControllerCore::CreateTopics(
    const v1::CreateTopicsRequest& request, Requester requester, Now now,
    const MayPurge& may_purge) {
  RETURN_IF_ERROR(CheckActive());
  auto change = controller::CreateTopics(speculative_, reports_, request, requester, random_, now);
  PurgeForNewPartitions(speculative_, may_purge, now, change.batches);
  return change;
}

absl::StatusOr<Change<v1::DeleteTopicsResponse>> ControllerCore::DeleteTopics(
    const v1::DeleteTopicsRequest& request, Requester requester, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::DeleteTopics(speculative_, reports_, request, requester, now);
}

absl::StatusOr<Change<v1::UndeleteTopicResponse>> ControllerCore::UndeleteTopic(
    const v1::UndeleteTopicRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::UndeleteTopic(speculative_, reports_, request, now);
}

absl::StatusOr<Change<v1::CreatePartitionsResponse>> ControllerCore::CreatePartitions(
    const v1::CreatePartitionsRequest& request, Now now, const MayPurge& may_purge) {
  RETURN_IF_ERROR(CheckActive());
  ASSIGN_OR_RETURN(auto change,
                   controller::CreatePartitions(speculative_, reports_, request, random_, now));
  PurgeForNewPartitions(speculative_, may_purge, now, change.batches);
  return change;
}

absl::StatusOr<Change<v1::ReassignPartitionsResponse>> ControllerCore::ReassignPartitions(
    const v1::ReassignPartitionsRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::ReassignPartitions(speculative_, reports_, request, random_, now);
}

absl::StatusOr<Change<v1::AlterConfigsResponse>> ControllerCore::AlterConfigs(
    const v1::AlterConfigsRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::AlterConfigs(speculative_, reports_, request, now);
}

absl::StatusOr<Change<v1::ElectLeadersResponse>> ControllerCore::ElectLeaders(
    const v1::ElectLeadersRequest& request, Now now) {
  RETURN_IF_ERROR(CheckActive());
  return controller::ElectLeaders(speculative_, reports_, request, now);
}

}  // namespace conclave::controller
