#include "client/metadata/metadata_cache.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "client/base/option_check.h"
#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::client {
namespace {

constexpr Duration kAvoidTime = Duration::Seconds(10);

// A broker that is cut off answers NOT_READY for topics. That says nothing about the topics.
absl::Status DoubtIn(const v1::GetMetadataResponse& response) {
  for (const v1::TopicMetadata& topic : response.topics()) {
    if (topic.error().code() == v1::NOT_READY) return StatusFromError(topic.error());
  }
  return absl::OkStatus();
}

// Controllers do not serve metadata. This error usually means that the user gave the addresses of
// controllers.
absl::Status ExplainFailure(const absl::Status& failure) {
  if (ErrorCodeOf(failure) != v1::UNSUPPORTED_VERSION) return failure;
  return MakeError(v1::UNSUPPORTED_VERSION, failure.message(),
                   ". The address may belong to a controller; use the addresses of "
                   "brokers");
}

MetadataCache::Partition PartitionOf(const v1::PartitionMetadata& metadata) {
  MetadataCache::Partition partition;
  partition.leader = BrokerId(metadata.leader());
  partition.leader_epoch = LeaderEpoch(metadata.leader_epoch());
  for (const int32_t id : metadata.replicas()) partition.replicas.push_back(BrokerId(id));
  for (const int32_t id : metadata.isr()) partition.isr.push_back(BrokerId(id));
  return partition;
}

}  // namespace

MetadataCache::MetadataCache(Options options, Transport& transport, Executor& executor,
                             const Random& random, std::function<void()> changed)
    : options_(std::move(options)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("metadata")),
      changed_(std::move(changed)),
      ask_not_before_(executor.clock().Now()),
      unchanged_pause_(options_.pause, options_.unchanged_pause_max),
      failed_pause_(options_.pause, options_.failed_pause_max) {
  last_failure_ = OptionCheck().Bootstrap(options_.bootstrap).status();
  // Without an endpoint the cache sends no requests. The clients report the wrong option.
  if (!last_failure_.ok()) return;
  endpoint_ = options_.bootstrap[random_.Below(options_.bootstrap.size())];
}

MetadataCache::~MetadataCache() {
  executor_.Cancel(timer_);
  executor_.Cancel(age_timer_);
  executor_.Cancel(patience_timer_);
}

void MetadataCache::Watch(const std::string& topic) {
  if (topics_.try_emplace(topic).second) {
    // The pause has grown because the other topics did not change. A new topic must not wait for
    // it.
    unchanged_pause_.Reset();
    Refresh();
  }
}

void MetadataCache::Unwatch(const std::string& topic) { topics_.erase(topic); }

void MetadataCache::Refresh() {
  if (endpoint_.empty() || std::exchange(wanted_, true)) return;
  if (!asking_) Schedule();
}

void MetadataCache::Schedule() {
  const MonotonicTime at = std::max(ask_not_before_, executor_.clock().Now());
  timer_ = executor_.PostAt(at, lifetime_.Guard([this] { Ask(); }));
}

void MetadataCache::Ask() {
  wanted_ = false;
  asking_ = true;
  if (unanswered_.contains(endpoint_)) SelectUnasked();
  SendRequest();
}

bool MetadataCache::SelectUnasked() {
  for (const auto& [id, broker] : brokers_) {
    if (unanswered_.contains(broker.endpoint)) continue;
    endpoint_ = broker.endpoint;
    return true;
  }
  return false;
}

void MetadataCache::SendRequest() {
  ++asked_;
  v1::GetMetadataRequest request;
  for (const auto& [name, topic] : topics_) request.add_topics(name);
  const std::string endpoint = endpoint_;
  const MonotonicTime now = executor_.clock().Now();
  unanswered_.insert(endpoint);
  patience_timer_ = executor_.PostAfter(options_.patience, lifetime_.Guard([this] {
    if (SelectUnasked()) SendRequest();
  }));
  CallMethod(transport_, endpoint, metadata_methods::kGetMetadata, request,
             {.deadline = now + options_.attempt_timeout}, executor_,
             lifetime_.Guard([this, endpoint, now, refresh = refreshes_](
                                 absl::StatusOr<v1::GetMetadataResponse> response) {
               unanswered_.erase(unanswered_.find(endpoint));
               if (refresh == refreshes_) return Answered(endpoint, now, std::move(response));
               if (!response.ok()) Failed(endpoint);
             }));
}

void MetadataCache::Answered(const std::string& endpoint, MonotonicTime asked_at,
                             absl::StatusOr<v1::GetMetadataResponse> response) {
  asking_ = false;
  ++refreshes_;
  executor_.Cancel(patience_timer_);
  last_asked_at_ = asked_at;
  const MonotonicTime now = executor_.clock().Now();
  last_failure_ = response.ok() ? CheckAnswer(*response) : ExplainFailure(response.status());
  if (!last_failure_.ok()) {
    not_served_ = ErrorCodeOf(last_failure_) == v1::UNSUPPORTED_VERSION ? not_served_ + 1 : 0;
    VLOG(1) << "metadata from " << endpoint << ": " << Describe(last_failure_);
    Failed(endpoint);
    ask_not_before_ = now + failed_pause_.Next(random_);
    wanted_ = true;
  } else {
    failed_pause_.Reset();
    refreshed_at_ = asked_at;
    const bool changed = Apply(*response);
    if (changed) unchanged_pause_.Reset();
    last_failure_ = DoubtIn(*response);
    if (endpoint == endpoint_ && (!changed || LacksLeader() || !last_failure_.ok()))
      SelectAnother();
    ask_not_before_ = now + unchanged_pause_.Next(random_);
    executor_.Cancel(age_timer_);
    age_timer_ = executor_.PostAt(now + options_.max_age, lifetime_.Guard([this] { Refresh(); }));
    // Topics that were added while this request was running have no answer yet.
    for (const auto& [name, topic] : topics_) wanted_ = wanted_ || !topic;
  }
  if (wanted_) Schedule();
  changed_();
}

absl::Status MetadataCache::CheckAnswer(const v1::GetMetadataResponse& response) const {
  if (!cluster_id_.empty() && response.cluster_id() != cluster_id_) {
    return MakeError(
        v1::INCONSISTENT_CLUSTER_ID,
        "a broker of another cluster answered; correct the bootstrap addresses, or restart the "
        "client if the cluster was replaced");
  }
  if (response.metadata_index() < index_) {
    return MakeError(v1::METADATA_BEHIND, "the broker's metadata is older (index ",
                     response.metadata_index(), ") than the client's (index ", index_,
                     "); the client asks another broker");
  }
  return absl::OkStatus();
}

bool MetadataCache::Apply(const v1::GetMetadataResponse& response) {
  const bool is_newer = response.metadata_index() > index_;
  bool changed = is_newer;
  cluster_id_ = response.cluster_id();
  index_ = response.metadata_index();
  std::map<BrokerId, Broker> brokers;
  for (const v1::BrokerEndpoint& broker : response.brokers()) {
    brokers[BrokerId(broker.broker_id())] = {broker.endpoint(), broker.rack()};
  }
  if (brokers != brokers_) {
    brokers_ = std::move(brokers);
    changed = true;
  }
  for (const v1::TopicMetadata& metadata : response.topics()) {
    const auto found = topics_.find(metadata.name());
    if (found == topics_.end() || metadata.error().code() == v1::NOT_READY) continue;
    if (!found->second) {
      found->second.emplace();
      changed = true;
    }
    if (Apply(metadata, is_newer, *found->second)) changed = true;
  }
  return changed;
}

bool MetadataCache::Apply(const v1::TopicMetadata& metadata, bool is_newer, Topic& topic) {
  const bool was_ok = topic.status.ok();
  topic.status = StatusFromError(metadata.error());
  if (!topic.status.ok()) {
    const bool unknown = metadata.error().code() == v1::UNKNOWN_TOPIC_OR_PARTITION;
    if (!unknown) {
      topic.unknown_since.reset();
    } else if (!topic.unknown_since) {
      topic.unknown_since = executor_.clock().Now();
    }
    topic.id = TopicId();
    topic.partitions.clear();
    return was_ok;
  }
  topic.unknown_since.reset();
  const TopicId id = TopicId::FromBytes(metadata.topic_id()).value_or(TopicId());
  bool changed = !was_ok || id != topic.id;
  // A topic that was deleted and created again has a new id. Leader epochs of the old topic do not
  // apply to it.
  if (id != topic.id) topic.partitions.clear();
  topic.id = id;
  std::vector<Partition> partitions(static_cast<size_t>(metadata.partitions_size()));
  for (const v1::PartitionMetadata& m : metadata.partitions()) {
    const auto index = static_cast<size_t>(m.partition());
    if (index >= partitions.size()) continue;
    Partition& partition = partitions[index];
    partition = PartitionOf(m);
    if (index >= topic.partitions.size()) {
      changed = true;
      continue;
    }
    const Partition& before = topic.partitions[index];
    // A leader that is cut off names no leader for its own epoch. That is no news about the
    // cluster.
    const bool only_doubts =
        !is_newer && partition.leader == kNoBroker && partition.leader_epoch == before.leader_epoch;
    if (before.leader_epoch > partition.leader_epoch || only_doubts) partition = before;
    if (before.leader != partition.leader || before.leader_epoch != partition.leader_epoch) {
      changed = true;
    }
  }
  topic.partitions = std::move(partitions);
  return changed;
}

const MetadataCache::Topic* MetadataCache::Find(const std::string& topic) const {
  const auto found = topics_.find(topic);
  return found == topics_.end() || !found->second ? nullptr : &*found->second;
}

const MetadataCache::Partition* MetadataCache::FindPartition(
    const TopicPartition& partition) const {
  const Topic* topic = Find(partition.topic);
  if (topic == nullptr || partition.partition.value() < 0) return nullptr;
  const auto index = static_cast<size_t>(partition.partition.value());
  return index < topic->partitions.size() ? &topic->partitions[index] : nullptr;
}

const MetadataCache::Broker* MetadataCache::FindBroker(BrokerId id) const {
  const auto found = brokers_.find(id);
  return found == brokers_.end() ? nullptr : &found->second;
}

BrokerId MetadataCache::BrokerAt(const std::string& endpoint) const {
  BrokerId found = kNoBroker;
  for (const auto& [id, broker] : brokers_) {
    if (broker.endpoint != endpoint) continue;
    if (found != kNoBroker) return kNoBroker;
    found = id;
  }
  return found;
}

std::optional<MetadataCache::Leader> MetadataCache::LeaderOf(
    const TopicPartition& partition) const {
  const Partition* known = FindPartition(partition);
  const Broker* broker = known == nullptr ? nullptr : FindBroker(known->leader);
  if (broker == nullptr) return std::nullopt;
  return Leader{known->leader, known->leader_epoch, broker->endpoint};
}

std::optional<Denial> MetadataCache::DenialOf(const std::string& topic) const {
  if (IsDenial(last_failure_)) return Denial{last_failure_, last_asked_at_};
  const Topic* found = Find(topic);
  if (found == nullptr || !IsDenial(found->status)) return std::nullopt;
  return Denial{found->status, refreshed_at_};
}

bool MetadataCache::Learn(const TopicPartition& partition, const v1::NodeHint& hint) {
  const auto found = topics_.find(partition.topic);
  if (found == topics_.end() || !found->second || hint.node_id() < 0) return false;
  const auto index = static_cast<size_t>(partition.partition.value());
  if (index >= found->second->partitions.size()) return false;
  Partition& known = found->second->partitions[index];
  const BrokerId leader(hint.node_id());
  if (hint.epoch() <= known.leader_epoch.value() ||
      (hint.endpoint().empty() && brokers_.count(leader) == 0)) {
    return false;
  }
  known.leader = leader;
  known.leader_epoch = LeaderEpoch(static_cast<int32_t>(hint.epoch()));
  if (!hint.endpoint().empty()) brokers_[leader].endpoint = hint.endpoint();
  changed_();
  return true;
}

bool MetadataCache::no_endpoint_serves_metadata() const {
  return cluster_id_.empty() && not_served_ >= Candidates().size();
}

std::vector<std::string> MetadataCache::Candidates() const {
  std::vector<std::string> all;
  std::set<std::string> seen;
  for (const auto& [id, broker] : brokers_) {
    if (seen.insert(broker.endpoint).second) all.push_back(broker.endpoint);
  }
  for (const std::string& endpoint : options_.bootstrap) {
    if (seen.insert(endpoint).second) all.push_back(endpoint);
  }
  return all;
}

bool MetadataCache::LacksLeader() const {
  return std::ranges::any_of(topics_, [](const auto& entry) {
    return entry.second && std::ranges::any_of(entry.second->partitions, [](const Partition& p) {
             return p.leader == kNoBroker;
           });
  });
}

bool MetadataCache::SelectHealthy(const std::vector<std::string>& endpoints) {
  const MonotonicTime now = executor_.clock().Now();
  std::erase_if(avoided_until_, [now](const auto& entry) { return entry.second <= now; });
  const auto at = static_cast<size_t>(std::ranges::find(endpoints, endpoint_) - endpoints.begin());
  for (size_t step = 1; step <= endpoints.size(); ++step) {
    const std::string& next = endpoints[(at + step) % endpoints.size()];
    if (next == endpoint_ || avoided_until_.contains(next)) continue;
    endpoint_ = next;
    return true;
  }
  return false;
}

void MetadataCache::SelectAnother() {
  // The other bootstrap addresses may belong to controllers, or to brokers that are down.
  std::vector<std::string> active;
  for (const auto& [id, broker] : brokers_) active.push_back(broker.endpoint);
  SelectHealthy(active.size() > 1 ? active : Candidates());
}

void MetadataCache::Failed(const std::string& endpoint) {
  if (endpoint.empty()) return;
  avoided_until_[endpoint] = executor_.clock().Now() + kAvoidTime;
  // Another request has already selected a different broker.
  if (endpoint != endpoint_) return;
  const std::vector<std::string> all = Candidates();
  if (SelectHealthy(all)) return;
  const auto at = std::find(all.begin(), all.end(), endpoint);
  const size_t next = at == all.end() ? 0 : static_cast<size_t>(at - all.begin()) + 1;
  endpoint_ = all[next % all.size()];
}

}  // namespace conclave::client
