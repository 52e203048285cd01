#include "controller/core/topics/topic_changes.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/retention_changes.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/config_changes.h"
#include "controller/core/base/unknown_topic.h"
#include "controller/core/leadership/leadership_plan.h"

namespace conclave::controller {
namespace {

// Returns the id of the topic at position `number` in the request. The topic may have been deleted
// already, if the request contains its id.
absl::StatusOr<TopicId> FindRequestedTopic(const MetadataImage& image,
                                           const v1::DeleteTopicsRequest& request, int number) {
  const std::string& name = request.names(number);
  if (!request.topic_ids().empty() && request.topic_ids_size() != request.names_size()) {
    return MakeError(v1::INVALID_REQUEST,
                     absl::StrCat("the request has ", request.names_size(), " names and ",
                                  request.topic_ids_size(), " ids; give none, or one for each"));
  }
  const Topic* topic = image.FindTopic(name);
  if (!request.topic_ids().empty() && !request.topic_ids(number).empty()) {
    const auto id = TopicId::FromBytes(request.topic_ids(number));
    if (id && image.deleted_topics().Contains(*id)) return *id;
    if (!id || topic == nullptr || topic->id != *id) return UnknownTopic(name);
  }
  if (topic == nullptr) return UnknownTopic(name);
  return topic->id;
}

absl::StatusOr<TopicId> CheckDeletion(const MetadataImage& image,
                                      const v1::DeleteTopicsRequest& request, int number,
                                      Requester requester, const std::set<TopicId>& deleted) {
  const auto id = FindRequestedTopic(image, request, number);
  if (!id.ok()) return id;
  const std::string& name = request.names(number);
  if (requester == Requester::kUser && IsInternalTopicName(name)) {
    return MakeError(v1::INVALID_TOPIC,
                     absl::StrCat("topic ", name, " belongs to the cluster and cannot be deleted"));
  }
  if (deleted.contains(*id)) {
    return MakeError(v1::INVALID_REQUEST,
                     absl::StrCat("the request contains topic ", name, " more than once"));
  }
  return id;
}

absl::Status CheckKeepsRecords(const Topic& topic, const ConfigMap& after) {
  const std::string deletion =
      DescribeAddedDeletion(WithRequiredTopicConfigs(topic.name, topic.configs),
                            WithRequiredTopicConfigs(topic.name, after));
  if (deletion.empty()) return absl::OkStatus();
  return WithCause(
      MakeError(v1::POLICY_VIOLATION,
                absl::StrCat("this change can delete records that topic ", topic.name,
                             " keeps now. ", deletion,
                             ". Nothing was changed. If you want this, repeat the command with "
                             "--allow-deletion, or the request with allow_deletion")),
      v1::Error::DELETION_NOT_ALLOWED);
}

bool MinimumChanges(const Topic& topic, const ConfigMap& after) {
  return std::any_of(topic.partitions.begin(), topic.partitions.end(),
                     [&](const Partition& partition) {
                       const size_t replicas = partition.ReplicasForMinIsr();
                       return EffectiveMinInsyncReplicas(after, replicas) !=
                              EffectiveMinInsyncReplicas(topic.configs, replicas);
                     });
}

}  // namespace

Change<v1::DeleteTopicsResponse> DeleteTopics(const MetadataImage& image,
                                              const v1::DeleteTopicsRequest& request,
                                              Requester requester, Now now) {
  Change<v1::DeleteTopicsResponse> change;
  BatchBuilder builder(now.wall);
  std::set<TopicId> deleted;
  for (int i = 0; i < request.names_size(); ++i) {
    v1::DeleteTopicResult& result = *change.response.add_topics();
    result.set_name(request.names(i));
    const auto id = CheckDeletion(image, request, i, requester, deleted);
    if (!id.ok()) {
      *result.mutable_error() = ErrorFromStatus(id.status());
      continue;
    }
    deleted.insert(*id);
    result.set_topic_id(id->ToBytes());
    if (image.FindTopic(*id) == nullptr) continue;
    v1::MetadataRecord record;
    record.mutable_remove_topic()->set_topic_id(id->ToBytes());
    builder.Add(std::move(record));
  }
  change.batches = builder.Take();
  return change;
}

absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterConfigs(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::AlterConfigsRequest& request, Now now) {
  if (request.resource() != v1::CONFIG_RESOURCE_TOPIC || request.resets_others()) {
    return MakeError(v1::INVALID_REQUEST,
                     "AlterConfigs changes only single settings of topics. Use AlterBrokerConfigs "
                     "or AlterGroupConfigs for other resources");
  }
  const Topic* topic = image.FindTopic(request.name());
  if (topic == nullptr) return UnknownTopic(request.name());
  ASSIGN_OR_RETURN(const auto own, ApplyAlterations(TopicSettings(), image.feature_level(),
                                                    topic->own_configs, request));
  const ConfigMap after = WithDefaults(own, image.DefaultsOfTopic(topic->name));
  RETURN_IF_ERROR(CheckRequiredTopicConfigs(topic->name, topic->configs, after));
  if (!request.allow_deletion()) {
    RETURN_IF_ERROR(CheckKeepsRecords(*topic, after));
  }
  Change<v1::AlterConfigsResponse> change;
  if (request.validate_only()) return change;
  BatchBuilder builder(now.wall);
  for (auto& record :
       ConfigRecords(v1::CONFIG_RESOURCE_TOPIC, topic->id.ToString(), topic->own_configs, own))
    builder.Add(std::move(record));
  LeadershipPlan plan(image, reports);
  PlanForSettings(*topic, after, plan);
  plan.AddRecords(builder);
  change.batches = builder.Take();
  return change;
}

void PlanForSettings(const Topic& topic, const ConfigMap& after, LeadershipPlan& plan) {
  if (IsUncleanElectionEnabled(after) && !IsUncleanElectionEnabled(topic.configs)) {
    plan.AllowUncleanElection(topic.id);
  }
  if (MinimumChanges(topic, after)) plan.ClearElrs(topic.id);
  // A change of flush.policy to `replicated` takes effect at once. A change to `fsync` takes effect
  // later, when the leader of each partition reports that its ISR has synced everything.
  if (IsUnsyncedAcknowledged(after)) plan.SetFlushPolicy(topic.id, v1::FLUSH_POLICY_REPLICATED);
}

}  // namespace conclave::controller
