#include "common/data/config/topic_defaults.h"

#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/data/config/definitions.h"
#include "common/data/config/topic_config.h"

namespace conclave {
namespace {

// Each node derives the settings of topics from this table. A new row therefore needs a new feature
// level in its definition.
constexpr struct {
  const char* default_key;
  const char* topic_key;
} kKeys[] = {
    {"min.insync.replicas", "min.insync.replicas"},
    {"log.retention.ms", "retention.ms"},
    {"log.retention.bytes", "retention.bytes"},
    {"message.max.bytes", "max.message.bytes"},
    {"log.cleanup.policy", "cleanup.policy"},
    {"compression.type", "compression.type"},
    {"compression.gzip.level", "compression.gzip.level"},
    {"compression.lz4.level", "compression.lz4.level"},
    {"compression.zstd.level", "compression.zstd.level"},
    {"log.flush.policy", "flush.policy"},
    {"log.flush.interval.ms", "flush.ms"},
    {"log.segment.bytes", "segment.bytes"},
    {"log.roll.ms", "segment.ms"},
    {"log.index.interval.bytes", "index.interval.bytes"},
    {"log.message.timestamp.type", "message.timestamp.type"},
    {"log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms"},
    {"log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms"},
    {"log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio"},
    {"log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms"},
    {"log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms"},
    {"log.cleaner.delete.retention.ms", "delete.retention.ms"},
    {"unclean.leader.election.enable", "unclean.leader.election.enable"},
    {"topic.deletion.protection", "deletion.protection"},
    {"log.remote.storage.enable", "remote.storage.enable"},
    {"log.local.retention.ms", "local.retention.ms"},
    {"log.local.retention.bytes", "local.retention.bytes"},
};

std::optional<int32_t> NumberOf(const SettingMap& settings, const char* key) {
  const auto found = settings.find(key);
  int32_t number = 0;
  if (found == settings.end() || !absl::SimpleAtoi(found->second, &number)) return std::nullopt;
  return number;
}

}  // namespace

std::vector<SettingDefinition> TopicDefaultSettings() {
  SettingDefinition replicas =
      IntegerSetting(kDefaultReplicasKey, 1, 1, 1000,
                     "Number of replicas of a new topic whose creator gives no number. If it is "
                     "set and the cluster has fewer brokers, the creation fails.");
  replicas.default_value.reset();
  replicas.default_rule = "3, or the number of brokers if that is smaller";
  std::vector<SettingDefinition> definitions = {Live(SettingScope::kTopicDefault, replicas)};
  for (const auto& [default_key, topic_key] : kKeys) {
    SettingDefinition definition = *TopicSettings().Find(topic_key);
    definition.key = default_key;
    definition.documentation = absl::StrCat("The default of the topic setting ", topic_key, ". ",
                                            definition.documentation);
    definitions.push_back(Live(SettingScope::kTopicDefault, std::move(definition)));
  }
  return definitions;
}

std::string TopicKeyOf(std::string_view default_key) {
  for (const auto& keys : kKeys) {
    if (keys.default_key == default_key) return keys.topic_key;
  }
  return "";
}

std::string DefaultKeyOf(std::string_view topic_key) {
  for (const auto& keys : kKeys) {
    if (keys.topic_key == topic_key) return keys.default_key;
  }
  return "";
}

SettingMap TopicDefaultsOf(const SettingMap& cluster) {
  SettingMap defaults;
  for (const auto& [key, value] : cluster) {
    if (const std::string topic_key = TopicKeyOf(key); !topic_key.empty())
      defaults[topic_key] = value;
  }
  return defaults;
}

SettingMap WithDefaults(SettingMap own, const SettingMap& defaults) {
  own.insert(defaults.begin(), defaults.end());
  return own;
}

std::optional<int32_t> DefaultReplicasOf(const SettingMap& cluster) {
  return NumberOf(cluster, kDefaultReplicasKey);
}

std::optional<int32_t> DefaultPartitionsOf(const SettingMap& cluster) {
  return NumberOf(cluster, "num.partitions");
}

}  // namespace conclave
