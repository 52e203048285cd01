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
  static const auto* const kOffsets = new Configs{{"cleanup.policy", "compact"},
                                                  {"retention.ms", "-1"},
                                                  {"retention.bytes", "-1"},
                                                  {kUncleanLeaderElectionEnable, "false"}};
  // A decision that a power loss undoes could commit a transaction on only some of its partitions.
  static const auto* const kTransactions = [] {
    auto* configs = new Configs(*kOffsets);
    configs->emplace(kFlushPolicy, "fsync");
    return configs;
  }();
  if (topic == kTransactionStateTopic) return *kTransactions;
  return topic == kConsumerOffsetsTopic ? *kOffsets : *kNone;
}

Configs WithRequiredTopicConfigs(std::string_view topic, const Configs& configs) {
  Configs effective = configs;
  for (const auto& [key, value] : RequiredTopicConfigs(topic)) effective[key] = value;
  return effective;
}

absl::Status CheckRequiredTopicConfigs(std::string_view topic, const Configs& before,
                                       const Configs& after) {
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

}  // namespace conclave
