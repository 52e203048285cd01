#include "tests/simulation/operator/topic_rules.h"

#include <string>

#include "absl/strings/match.h"

namespace conclave::operator_sim {

TopicRules TopicRules::Of(const ConfigMap& own, const ConfigMap& cluster) {
  const auto value = [&](const std::string& key, const std::string& otherwise = "") {
    if (own.contains(key)) return own.at(key);
    for (const std::string& name : {key, "log." + key}) {
      if (cluster.contains(name)) return cluster.at(name);
    }
    return otherwise;
  };
  const std::string policy = value("cleanup.policy", "delete");
  const auto limit = [&](const std::string& text) -> int64_t {
    return text == "-1" || !absl::StrContains(policy, "delete") ? INT64_MAX : std::stoll(text);
  };
  const bool compacts = absl::StrContains(policy, "compact");
  const bool is_tiered = value("remote.storage.enable") == "true";
  return {.retention_ms = limit(value("retention.ms", "604800000")),
          .retention_bytes = limit(value("retention.bytes", "-1")),
          .compacts = compacts,
          .elects_uncleanly = value("unclean.leader.election.enable") == "true",
          .acknowledges_unsynced = value("flush.policy") == "replicated",
          .uploads = compacts || (is_tiered && value("remote.log.copy.disable") != "true"),
          .leaves_bucket = !is_tiered && value("remote.log.delete.on.disable") == "true"};
}

bool TopicRules::DeletesMoreThan(const TopicRules& before) const {
  return retention_ms < before.retention_ms || retention_bytes < before.retention_bytes ||
         compacts > before.compacts;
}

}  // namespace conclave::operator_sim
