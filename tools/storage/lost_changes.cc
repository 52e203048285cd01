#include "tools/storage/lost_changes.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/retention_changes.h"
#include "common/data/config/topic_defaults.h"

namespace conclave::tools {
namespace {

template <class Described>
TopicId IdOf(const Described& topic) {
  return TopicId::FromBytes(topic.topic_id()).value_or(TopicId());
}

}  // namespace

std::string CommandsToKeepRecords(const MetadataImage& stored,
                                  const v1::DescribeTopicsResponse& topics) {
  std::string commands;
  for (const v1::TopicDescription& topic : topics.topics()) {
    const Topic* known = stored.FindTopicIncludingDeleted(IdOf(topic));
    if (known == nullptr) continue;
    ConfigMap next;
    for (const v1::ConfigEntry& entry : topic.configs()) next[entry.key()] = entry.value();
    const ConfigMap needed = SettingsToKeepRecords(known->configs, next);
    if (needed.empty()) continue;
    absl::StrAppend(&commands, "  conclave topic alter ", topic.name(), " --set ",
                    absl::StrJoin(needed, " --set ", absl::PairFormatter("=")), "\n");
  }
  return commands;
}

std::string CommandsToKeepDefaults(const MetadataImage& stored, BrokerId broker,
                                   const v1::DescribeSettingsResponse& settings) {
  ConfigMap cluster;
  for (const v1::SettingDescription& setting : settings.settings()) {
    if (setting.has_cluster_value()) cluster[setting.key()] = setting.cluster_value();
  }
  ConfigMap needed;
  for (const auto& [key, value] :
       SettingsToKeepRecords(TopicDefaultsOf(stored.ClusterConfigs()), TopicDefaultsOf(cluster)))
    needed[DefaultKeyOf(key)] = value;
  const auto offsets_retention = [](const ConfigMap& configs) {
    return WithLiveSettings(BrokerConfig(), configs).offsets_retention;
  };
  const Duration kept =
      offsets_retention(WithDefaults(stored.ConfigsOf(broker), stored.ClusterConfigs()));
  if (offsets_retention(cluster) < kept)
    needed["offsets.retention.minutes"] = absl::StrCat(kept.milliseconds() / 60'000);
  if (needed.empty()) return "";
  return absl::StrCat("  conclave config set ",
                      absl::StrJoin(needed, " ", absl::PairFormatter("=")), "\n");
}

std::string CommandsToUndelete(const MetadataImage& stored,
                               const v1::ListDeletedTopicsResponse& deleted) {
  std::string commands;
  for (const v1::DeletedTopic& topic : deleted.topics()) {
    const Topic* known = stored.FindTopicById(IdOf(topic));
    if (known == nullptr) continue;
    absl::StrAppend(&commands, "  conclave topic undelete ", topic.name(),
                    " --id=", known->id.ToString(), " --as=", known->name, "\n");
  }
  return commands;
}

std::string UnassignedReplicas(const MetadataImage& stored, BrokerId broker,
                               const v1::DescribeTopicsResponse& topics,
                               const v1::ListDeletedTopicsResponse& deleted) {
  std::set<PartitionId> unassigned = stored.PartitionsOn(broker);
  for (const v1::DeletedTopic& topic : deleted.topics()) {
    for (int32_t i = 0; i < topic.partitions(); ++i)
      unassigned.erase({IdOf(topic), PartitionIndex(i)});
  }
  for (const v1::TopicDescription& topic : topics.topics()) {
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      if (std::ranges::count(partition.replicas(), broker.value(), &v1::Replica::broker_id) > 0) {
        unassigned.erase({IdOf(topic), PartitionIndex(partition.partition())});
      }
    }
  }
  std::map<std::string, std::vector<int32_t>> by_topic;
  for (const PartitionId& id : unassigned) {
    by_topic[stored.FindTopicIncludingDeleted(id.topic)->name].push_back(id.index.value());
  }
  std::string lines;
  for (const auto& [name, indexes] : by_topic) {
    absl::StrAppend(&lines, "  topic ", name, ", partitions: ", absl::StrJoin(indexes, ", "), "\n");
  }
  return lines;
}

}  // namespace conclave::tools
