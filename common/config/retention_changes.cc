#include "common/config/retention_changes.h"

#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/config/topic_config.h"

namespace conclave {
namespace {

// None of the compared settings depends on the number of replicas.
constexpr size_t kReplicas = 1;

// An absent limit is greater than all others.
template <class T>
bool IsLower(const std::optional<T>& limit, const std::optional<T>& other) {
  return limit && (!other || *limit < *other);
}

std::set<std::string> StricterLimits(const TopicConfig& current, const TopicConfig& next) {
  std::set<std::string> keys;
  if (IsLower(next.retention_age, current.retention_age)) keys.insert("retention.ms");
  if (IsLower(next.retention_bytes, current.retention_bytes)) keys.insert("retention.bytes");
  if (!next.compaction || !current.compaction) return keys;
  if (next.compaction->min_lag < current.compaction->min_lag) keys.insert("min.compaction.lag.ms");
  if (next.compaction->delete_retention < current.compaction->delete_retention) {
    keys.insert("delete.retention.ms");
  }
  return keys;
}

}  // namespace

std::map<std::string, std::string> SettingsToKeepRecords(
    const std::map<std::string, std::string>& current,
    const std::map<std::string, std::string>& next) {
  std::map<std::string, std::string> values;
  for (const EffectiveSetting& setting : DescribeTopicConfig(current, kReplicas)) {
    values[setting.definition->key] = setting.value;
  }
  const TopicConfig before = ResolveTopicConfig(current, kReplicas);
  const TopicConfig after = ResolveTopicConfig(next, kReplicas);
  const std::string& policy = values.at("cleanup.policy");
  const bool starts_compaction = after.compaction && !before.compaction;
  const bool starts_deletion =
      policy == "compact" && (after.retention_age || after.retention_bytes);

  // The policy decides which limits are in effect, so it is corrected first.
  std::map<std::string, std::string> needed;
  if (starts_compaction || starts_deletion) needed["cleanup.policy"] = policy;
  std::map<std::string, std::string> corrected = needed;
  corrected.insert(next.begin(), next.end());
  for (const std::string& key : StricterLimits(before, ResolveTopicConfig(corrected, kReplicas))) {
    needed[key] = values.at(key);
  }
  return needed;
}

}  // namespace conclave
