#include "common/data/config/retention_changes.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/units.h"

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
  if (next.deletes_remote_records && !current.deletes_remote_records)
    keys.insert(kRemoteDeleteOnDisable);
  if (!next.compaction || !current.compaction) return keys;
  if (next.compaction->min_lag < current.compaction->min_lag) keys.insert("min.compaction.lag.ms");
  if (next.compaction->delete_retention < current.compaction->delete_retention) {
    keys.insert("delete.retention.ms");
  }
  return keys;
}

// Describes what the limit `key` of `config` removes.
std::string EffectOf(const std::string& key, const TopicConfig& config) {
  if (key == "retention.ms") {
    return absl::StrCat("delete records that are older than ",
                        DurationWithUnit(config.retention_age->milliseconds()));
  }
  if (key == "retention.bytes") {
    return absl::StrCat("delete the oldest records of partitions that are larger than ",
                        SizeWithUnit(*config.retention_bytes));
  }
  if (key == kRemoteDeleteOnDisable)
    return "delete the records in the bucket, also those that no disk has";
  if (key == "min.compaction.lag.ms") {
    return absl::StrCat("remove replaced records after ",
                        DurationWithUnit(config.compaction->min_lag.milliseconds()));
  }
  return absl::StrCat("remove tombstones after ",
                      DurationWithUnit(config.compaction->delete_retention.milliseconds()));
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
    needed[key] = key == kRemoteDeleteOnDisable ? "false" : values.at(key);
  }
  return needed;
}

std::string DescribeAddedDeletion(const std::map<std::string, std::string>& current,
                                  const std::map<std::string, std::string>& next) {
  const TopicConfig before = ResolveTopicConfig(current, kReplicas);
  const TopicConfig after = ResolveTopicConfig(next, kReplicas);
  std::vector<std::string> effects;
  if (after.compaction && !before.compaction) {
    effects.push_back("keep only the latest record of each key (cleanup.policy)");
  }
  for (const std::string& key : StricterLimits(before, after)) {
    effects.push_back(absl::StrCat(EffectOf(key, after), " (", key, ")"));
  }
  if (effects.empty()) return "";
  const bool affects_table =
      before.compaction && (IsLower(after.retention_age, before.retention_age) ||
                            IsLower(after.retention_bytes, before.retention_bytes));
  const bool leaves_bucket = after.deletes_remote_records && !before.deletes_remote_records;
  return absl::StrCat("The brokers would ", absl::StrJoin(effects, ", and "),
                      affects_table ? ". This includes the latest record of a key" : "",
                      leaves_bucket ? absl::StrCat(". ", kLinksFollowDeletions) : "");
}

std::string DescribeAddedDeletionOfGroup(const std::map<std::string, std::string>& current,
                                         const std::map<std::string, std::string>& next) {
  const ShareGroupConfig before = ResolveShareGroupConfig(current);
  const ShareGroupConfig after = ResolveShareGroupConfig(next);
  if (before.dead_letter_topic.empty()) return "";
  if (after.dead_letter_topic.empty()) {
    return "The brokers would discard failed records, also those that wait for their dead letters "
           "now. To keep them, set another topic for dead letters instead";
  }
  if (before.copies_dead_records && !after.copies_dead_records) {
    return "Dead letters would lack the keys and values of their records, also those that wait now";
  }
  return "";
}

}  // namespace conclave
