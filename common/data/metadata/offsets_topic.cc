#include "common/data/metadata/offsets_topic.h"

#include <optional>

#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"

namespace conclave {
namespace {

using Configs = std::map<std::string, std::string>;

std::optional<std::string> ValueOrDefault(const Configs& configs, const std::string& key) {
  const auto found = configs.find(key);
  return found == configs.end() ? TopicSettings().Find(key)->default_value
                                : std::optional<std::string>(found->second);
}

}  // namespace

const Configs& RequiredTopicConfigs(std::string_view topic) {
  static const auto* const kNone = new Configs;
  static const auto* const kRequired = new Configs{{"cleanup.policy", "compact"},
                                                   {"retention.ms", "-1"},
                                                   {"retention.bytes", "-1"},
                                                   {kUncleanLeaderElectionEnable, "false"}};
  return topic == kConsumerOffsetsTopic || topic == kTransactionStateTopic ? *kRequired : *kNone;
}

Configs WithRequiredTopicConfigs(std::string_view topic, const Configs& configs) {
  Configs effective = configs;
  for (const auto& [key, value] : RequiredTopicConfigs(topic)) effective[key] = value;
  return effective;
}

absl::Status CheckRequiredTopicConfigs(std::string_view topic, const Configs& before,
                                       const Configs& after) {
  if (topic == kTransactionStateTopic && IsUnsyncedAcknowledged(after)) {
    return MakeError(v1::INVALID_CONFIG, "topic ", std::string(topic),
                     " must keep flush.policy=fsync or quorum. Otherwise a power loss could commit "
                     "a transaction on only some of its partitions. Nothing was changed");
  }
  for (const auto& [key, value] : RequiredTopicConfigs(topic)) {
    const auto new_value = ValueOrDefault(after, key);
    if (new_value == value || new_value == ValueOrDefault(before, key)) continue;
    return MakeError(v1::INVALID_CONFIG, "topic ", std::string(topic), " stores ",
                     topic == kConsumerOffsetsTopic ? "the committed offsets of all consumer groups"
                                                    : "the outcomes of all transactions",
                     " and must keep ", key, "=", value, "; with ", key, "=", *new_value,
                     after.contains(key) ? "" : ", the default,",
                     " the cluster could lose them or fill its disks. Nothing was changed");
  }
  return absl::OkStatus();
}

Configs DefaultsOfInternalTopics(const Configs& defaults) {
  return UsesSyncQuorum(defaults) ? Configs{*defaults.find(kFlushPolicy)} : Configs();
}

}  // namespace conclave
