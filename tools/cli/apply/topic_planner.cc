#include "tools/cli/apply/topic_planner.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "tools/cli/session/admin_session.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {
namespace {

// The controller accepts 10,000 partitions and 2 MiB of metadata in one request. These limits leave
// room for many replicas, and for topics that get the default number of partitions.
constexpr size_t kTopicsPerRequest = 50;
constexpr int64_t kPartitionsPerRequest = 2000;

// Returns the function that sends a request with one change and the field `validate_only`.
template <class Method, class Request>
Plan::Send SendOne(AdminSession* session, Method method, Request request) {
  return [session, method, request](bool validate_only) mutable -> Plan::Results {
    request.set_validate_only(validate_only);
    return std::vector<absl::Status>{session->Call(method, request).status()};
  };
}

std::string NumberOrDefault(const std::optional<int32_t>& number) {
  return number ? absl::StrCat(*number) : "(default)";
}

bool EndsProtection(const v1::TopicDescription& topic, const TopicSpec& wanted) {
  return std::ranges::any_of(topic.configs(), [&wanted](const v1::ConfigEntry& entry) {
    if (entry.key() != kDeletionProtection || entry.value() != "true") return false;
    const auto own = wanted.config.find(kDeletionProtection);
    return (own == wanted.config.end() ? entry.default_value() : own->second) != "true";
  });
}

bool LosesReplicas(const v1::TopicDescription& topic, int32_t replicas) {
  return std::ranges::any_of(topic.partitions(), [replicas](const auto& partition) {
    return partition.replicas_size() - partition.removing_size() > replicas;
  });
}

PlannedChange CreationOf(const TopicSpec& topic) {
  PlannedChange change{PlannedChange::Action::kAdd, "topic", topic.name};
  change.details = SettingDifference::Between(TopicSettings(), {}, topic.config).lines;
  change.details.insert(change.details.begin(), {"partitions: " + NumberOrDefault(topic.partitions),
                                                 "replicas: " + NumberOrDefault(topic.replicas)});
  return change;
}

}  // namespace

void TopicPlanner::Create(const std::vector<TopicSpec>& topics) {
  std::vector<TopicSpec> completed = topics;
  for (TopicSpec& topic : completed) {
    if (!topic.partitions) topic.partitions = DefaultPartitionsOf(plan_.new_settings());
    if (!topic.replicas) topic.replicas = DefaultReplicasOf(plan_.new_settings());
  }
  std::span<const TopicSpec> rest = completed;
  while (!rest.empty()) {
    size_t count = 1;
    int64_t partitions = rest[0].partitions.value_or(1);
    for (; count < rest.size() && count < kTopicsPerRequest; ++count) {
      partitions += rest[count].partitions.value_or(1);
      if (partitions > kPartitionsPerRequest) break;
    }
    CreateInOneRequest(rest.first(count));
    rest = rest.subspan(count);
  }
}

void TopicPlanner::CreateInOneRequest(std::span<const TopicSpec> topics) {
  v1::CreateTopicsRequest request;
  request.set_timeout_ms(options_.timeout_ms);
  std::vector<PlannedChange> changes;
  for (const TopicSpec& spec : topics) {
    v1::NewTopic& topic = *request.add_topics();
    topic.set_name(spec.name);
    if (spec.partitions) topic.set_partitions(*spec.partitions);
    if (spec.replicas) topic.set_replication_factor(*spec.replicas);
    topic.mutable_configs()->insert(spec.config.begin(), spec.config.end());
    changes.push_back(CreationOf(spec));
    plan_.AddGrowingTopic(spec.name);
  }
  plan_.AddRequest(std::move(changes),
                   [session = session_, request](bool validate_only) mutable -> Plan::Results {
                     request.set_validate_only(validate_only);
                     ASSIGN_OR_RETURN(const auto response,
                                      session->Call(&client::AdminClient::CreateTopics, request));
                     std::vector<absl::Status> results;
                     for (const v1::CreateTopicResult& topic : response.topics()) {
                       results.push_back(StatusFromError(topic.error()));
                     }
                     return results;
                   });
}

absl::Status TopicPlanner::Alter(const v1::TopicDescription& topic, const TopicSpec& wanted) {
  ASSIGN_OR_RETURN(const TopicSpec current, TopicSpec::FromDescription(topic));
  AlterSettings(topic, current, wanted);
  if (wanted.partitions && wanted.partitions != current.partitions) {
    AlterPartitions(current, *wanted.partitions);
  }
  if (wanted.partitions > current.partitions && IsCompacted(topic)) {
    plan_.AddNote(absl::StrCat("Topic ", topic.name(),
                               " is compacted. With more partitions, keys move to other "
                               "partitions, and their old values stay behind."));
  }
  // This request comes after the creation of new partitions, so that they get the wanted number of
  // replicas, too.
  if (wanted.replicas && wanted.replicas != current.replicas) {
    AlterReplicas(topic, current, *wanted.replicas);
  }
  return absl::OkStatus();
}

void TopicPlanner::AlterSettings(const v1::TopicDescription& topic, const TopicSpec& current,
                                 const TopicSpec& wanted) {
  const auto difference =
      SettingDifference::Between(TopicSettings(), current.config, wanted.config);
  if (difference.lines.empty()) return;
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  request.set_name(current.name);
  request.mutable_set()->insert(difference.set.begin(), difference.set.end());
  request.mutable_unset()->Assign(difference.unset.begin(), difference.unset.end());
  // The controller decides whether the change can delete records.
  request.set_allow_deletion(options_.allow_deletion);
  request.set_timeout_ms(options_.timeout_ms);
  PlannedChange change{PlannedChange::Action::kChange, "topic", current.name, difference.lines};
  if (!options_.allow_deletion && EndsProtection(topic, wanted))
    change.error = NeedsAllowDeletion("ends the protection of this topic against deletion");
  // In either order of the two requests, the topic could lose records between them.
  for (const std::string& key : difference.Keys()) {
    if (!plan_.risks_of_defaults().contains(RiskOf(key))) continue;
    change.error = MakeError(
        v1::POLICY_VIOLATION, "the file changes the ", RiskOf(key),
        " of this topic together with the default of the cluster, which could lose records in "
        "between. Apply the two changes one after the other, the safer one first");
  }
  plan_.AddRequest({change}, SendOne(session_, &client::AdminClient::AlterConfigs, request));
}

void TopicPlanner::AlterPartitions(const TopicSpec& current, int32_t partitions) {
  PlannedChange change{PlannedChange::Action::kChange, "topic", current.name};
  change.details = {absl::StrCat("partitions: ", *current.partitions, " -> ", partitions)};
  if (partitions < *current.partitions) {
    change.error = MakeError(
        v1::INVALID_PARTITIONS,
        "a topic cannot lose partitions; write partitions = ", *current.partitions, " in the file");
  }
  v1::CreatePartitionsRequest request;
  request.set_topic(current.name);
  request.set_partitions(partitions);
  request.set_timeout_ms(options_.timeout_ms);
  plan_.AddRequest({change}, SendOne(session_, &client::AdminClient::CreatePartitions, request));
  plan_.AddGrowingTopic(current.name);
}

void TopicPlanner::AlterReplicas(const v1::TopicDescription& topic, const TopicSpec& current,
                                 int32_t replicas) {
  PlannedChange change{PlannedChange::Action::kChange, "topic", current.name};
  change.details = {absl::StrCat(
      "replicas: ", current.replicas ? absl::StrCat(*current.replicas) : "(different numbers)",
      " -> ", replicas)};
  if (!options_.allow_deletion && LosesReplicas(topic, replicas))
    change.error = NeedsAllowDeletion("deletes replicas of this topic");
  v1::ReassignPartitionsRequest request;
  request.set_topic(current.name);
  request.set_replication_factor(replicas);
  request.set_timeout_ms(options_.timeout_ms);
  plan_.AddRequest({change}, SendOne(session_, &client::AdminClient::ReassignPartitions, request));
  plan_.AddNote(absl::StrCat("The replicas of topic ", current.name,
                             " change in the background. 'conclave topic describe ", current.name,
                             "' shows the progress."));
}

void TopicPlanner::Delete(const v1::TopicDescription& topic) {
  PlannedChange change{PlannedChange::Action::kRemove, "topic", topic.name()};
  change.details = {"All its records are deleted."};
  // If the description has an error, it lacks the id that the deletion needs.
  change.error = StatusFromError(topic.error());
  for (const v1::ConfigEntry& entry : topic.configs()) {
    if (entry.key() != kDeletionProtection) continue;
    if (entry.value() == "true") {
      change.error =
          MakeError(v1::POLICY_VIOLATION,
                    "the topic is protected against deletion. First set deletion.protection=false");
    } else if (entry.origin() != v1::CONFIG_ORIGIN_TOPIC &&
               IsProtectedFromDeletion(TopicDefaultsOf(plan_.new_settings()))) {
      change.error = MakeError(v1::POLICY_VIOLATION,
                               "the file sets topic.deletion.protection=true, which also protects "
                               "this topic. Delete the topic first, or add it to the file");
    }
  }
  v1::DeleteTopicsRequest request;
  request.add_names(topic.name());
  request.add_topic_ids(topic.topic_id());
  request.set_timeout_ms(options_.timeout_ms);
  plan_.AddRequest({change}, [session = session_, request](bool validate_only) -> Plan::Results {
    // The controller cannot validate a deletion without making it.
    if (validate_only) return std::vector<absl::Status>(1);
    ASSIGN_OR_RETURN(const auto response,
                     session->Call(&client::AdminClient::DeleteTopics, request));
    std::vector<absl::Status> results;
    for (const v1::DeleteTopicResult& result : response.topics()) {
      results.push_back(StatusFromError(result.error()));
    }
    return results;
  });
}

}  // namespace conclave::tools
