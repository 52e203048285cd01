#include "controller/settings/cluster_changes.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/deleted_topic_policy.h"
#include "common/data/config/retention_changes.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/metadata/expiry_times.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/topic.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/config_changes.h"
#include "controller/core/base/deleted_topics.h"
#include "controller/core/topics/topic_changes.h"
#include "controller/settings/expiry_settings.h"

namespace conclave::controller {
namespace {

absl::Status CheckScope(const std::string& key, bool is_for_cluster) {
  const SettingScope scope = ClusterSettings().Find(key)->scope;
  const char* why = nullptr;
  if (is_for_cluster && scope == SettingScope::kOneBroker) {
    why = " can be set only for one broker. Add --broker ID";
  } else if (!is_for_cluster && scope == SettingScope::kTopicDefault) {
    why =
        " cannot be set for one broker, because all replicas of a partition need the same "
        "settings. Set it for the cluster: leave out --broker, or give kafka-configs.sh the option "
        "--entity-default";
  } else if (!is_for_cluster && IsExpirySetting(key)) {
    why =
        " cannot be set for one broker, because groups and producers move between brokers. Set it "
        "for the cluster: leave out --broker, or give kafka-configs.sh the option --entity-default";
  } else if (!is_for_cluster && scope == SettingScope::kControllers) {
    why = " is a setting of the controllers. Set it for the cluster: leave out --broker";
  }
  return why == nullptr ? absl::OkStatus() : MakeError(v1::INVALID_CONFIG, key + why);
}

// Kafka's reassignment tool also removes settings of brokers that are gone, so that is no error.
absl::Status CheckTarget(const MetadataImage& image, const v1::AlterConfigsRequest& request) {
  const std::string& name = request.name();
  for (const auto& [key, value] : ConfigMap(request.set().begin(), request.set().end()))
    RETURN_IF_ERROR(CheckScope(key, name.empty()));
  int32_t id = 0;
  if (name.empty() || request.set().empty() ||
      (absl::SimpleAtoi(name, &id) && absl::StrCat(id) == name &&
       image.FindBroker(BrokerId(id)) != nullptr))
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "no broker with this id is registered; 'conclave broker list' shows the ids");
}

absl::Status PlanForDefaults(const MetadataImage& image, const ConfigMap& defaults,
                             LeadershipPlan& plan, v1::AlterConfigsResponse& response) {
  if (defaults == TopicDefaultsOf(image.ClusterConfigs())) return absl::OkStatus();
  // This caches the result of each comparison, because that is slow and most topics have the same
  // settings.
  std::map<ConfigMap, std::string> effects;
  std::map<std::string, std::string> deletions;
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (IsInternalTopicName(topic->name)) continue;
    const ConfigMap after = WithDefaults(topic->own_configs, defaults);
    if (after == topic->configs) continue;
    RETURN_IF_ERROR(CheckMayCompact(image, *topic, after));
    PlanForSettings(*topic, after, plan);
    const auto [effect, is_new] = effects.try_emplace(topic->own_configs);
    if (is_new) effect->second = DescribeAddedDeletion(topic->configs, after);
    std::string deletion =
        effect->second.empty() ? DescribeDeletedBackup(image, *topic, after) : effect->second;
    if (!deletion.empty()) deletions[topic->name] = std::move(deletion);
  }
  for (const auto& [name, effect] : deletions) {
    v1::AddedDeletion& deletion = *response.add_deletions();
    deletion.set_topic(name);
    deletion.set_effect(effect);
  }
  return absl::OkStatus();
}

// A broker also counts as short of space while its free space is below four times its reserve.
DeletedTopicPolicy PolicyInEffect(const ConfigMap& settings) {
  DeletedTopicPolicy policy = DeletedTopicPolicy::Of(settings);
  const uint64_t reserve = WithLiveSettings(BrokerConfig(), settings).free_bytes_min;
  policy.free_bytes_min = std::max(policy.free_bytes_min, std::min(reserve, UINT64_MAX / 4) * 4);
  return policy;
}

void AddPurgedTopics(const MetadataImage& image, const ConfigMap& before, const ConfigMap& after,
                     v1::AlterConfigsResponse& response) {
  if (!PolicyInEffect(before).KeepsMoreThan(PolicyInEffect(after))) return;
  for (const auto& [name, ids] : DeletedTopicsByName(image)) {
    v1::AddedDeletion& deletion = *response.add_deletions();
    deletion.set_topic(name);
    deletion.set_effect(
        "The cluster would purge deleted topics earlier, so that they cannot be undeleted");
  }
}

absl::Status CheckDeletions(const ConfigMap& before, const v1::AlterConfigsRequest& request,
                            const v1::AlterConfigsResponse& response) {
  const int count = response.deletions_size();
  if (count == 0) return absl::OkStatus();
  // In Kafka, the files of the brokers usually keep the defaults that such a request removes.
  for (const auto& [key, value] : before) {
    if (!request.resets_others() || request.set().contains(key)) continue;
    return MakeError(
        v1::POLICY_VIOLATION,
        "this request can delete records, and resets settings that it does not name, such as ", key,
        ". Nothing was changed. Use IncrementalAlterConfigs, or 'conclave config'");
  }
  if (request.allow_deletion()) return absl::OkStatus();
  return DeletionNotAllowed(absl::StrCat("records of ", count, count == 1 ? " topic" : " topics"));
}

// Up to version 0.4.0, brokers created the topic with a flush policy of its own, which would hide
// the cluster's.
void LetTransactionsUseQuorum(const MetadataImage& image,
                              std::vector<v1::MetadataRecord>& records) {
  const Topic* topic = image.FindTopic(kTransactionStateTopic);
  if (topic == nullptr) return;
  ConfigMap own = topic->own_configs;
  own.erase(kFlushPolicy);
  for (auto& record :
       ConfigRecords(v1::CONFIG_RESOURCE_TOPIC, topic->id.ToString(), topic->own_configs, own))
    records.push_back(std::move(record));
}

}  // namespace

absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterBrokerConfigs(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::AlterConfigsRequest& request, Now now, const BrokerAnswers& brokers) {
  const std::string& name = request.name();
  const auto found = image.broker_configs().find(name);
  const ConfigMap before = found == image.broker_configs().end() ? ConfigMap() : found->second;
  ASSIGN_OR_RETURN(const ConfigMap after,
                   ApplyAlterations(ClusterSettings(), image.feature_level(), before, request));
  RETURN_IF_ERROR(CheckTarget(image, request));

  Change<v1::AlterConfigsResponse> change;
  LeadershipPlan plan(image, reports);
  if (name.empty())
    RETURN_IF_ERROR(PlanForDefaults(image, TopicDefaultsOf(after), plan, change.response));
  const ConfigMap inherited = name.empty() ? ConfigMap() : image.ClusterConfigs();
  if (const std::string effect = DescribeDeletedOffsets(image, brokers, name, after);
      !effect.empty()) {
    v1::AddedDeletion& deletion = *change.response.add_deletions();
    deletion.set_topic(kConsumerOffsetsTopic);
    deletion.set_effect(effect);
  }
  AddPurgedTopics(image, WithDefaults(before, inherited), WithDefaults(after, inherited),
                  change.response);
  RETURN_IF_ERROR(CheckDeletions(before, request, change.response));
  auto records = ConfigRecords(v1::CONFIG_RESOURCE_BROKER, name, before, after);
  if (UsesSyncQuorum(TopicDefaultsOf(after)) && !UsesSyncQuorum(TopicDefaultsOf(before)))
    LetTransactionsUseQuorum(image, records);
  if (request.validate_only() || records.empty()) return change;

  // The records for partitions may fill many batches, and the later ones may be lost. A new minimum
  // must never apply while old ELRs exist, so all settings follow in the last batch.
  BatchBuilder builder(now.wall);
  plan.AddRecords(builder);
  builder.Add(std::move(records.front()));
  change.batches = builder.Take();
  for (size_t i = 1; i < records.size(); ++i)
    *change.batches.back().add_records() = std::move(records[i]);
  return change;
}

}  // namespace conclave::controller
