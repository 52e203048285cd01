#include "tools/cli/apply/topic_spec.h"

#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic_name.h"
#include "tools/cli/topic/topic_settings.h"

namespace conclave::tools {
namespace {

absl::StatusOr<SettingValues> ReadTopicConfig(const FileTable& table, const std::string& topic) {
  const auto error = [&](const std::string& what) {
    return table.Error(absl::StrCat("topic ", topic, ": ", what), "config");
  };
  ASSIGN_OR_RETURN(SettingValues given, table.FlatTable("config"));
  for (const auto& [key, value] : given) {
    if (IsThrottleSetting(key)) {
      return error(key + " belongs to a running reassignment; remove it from the file");
    }
    const std::string problem = PlausibleSetting().check(absl::StrCat(key, "=", value));
    if (!problem.empty()) return error(problem);
  }
  auto checked = CheckTopicConfigs(std::move(given));
  if (!checked.ok()) return error(std::string(checked.status().message()));
  return checked;
}

}  // namespace

bool IsThrottleSetting(const std::string& key) { return key.ends_with(".throttled.replicas"); }

absl::StatusOr<TopicSpec> TopicSpec::FromTable(const FileTable& table) {
  RETURN_IF_ERROR(table.CheckKeys({"name", "partitions", "replicas", "config"}));
  ASSIGN_OR_RETURN(const auto name, table.Text("name"));
  if (!name) return table.Error("this topic has no name; add a line such as name = \"orders\"");
  if (const absl::Status valid = CheckTopicName(*name); !valid.ok()) {
    return table.Error(std::string(valid.message()), "name");
  }
  if (IsInternalTopicName(*name)) {
    return table.Error("the cluster manages the topic " + *name + "; remove it from the file");
  }
  TopicSpec spec;
  spec.name = *name;
  ASSIGN_OR_RETURN(spec.partitions, table.Count("partitions"));
  ASSIGN_OR_RETURN(spec.replicas, table.Count("replicas"));
  ASSIGN_OR_RETURN(spec.config, ReadTopicConfig(table, *name));
  return spec;
}

absl::StatusOr<TopicSpec> TopicSpec::FromDescription(const v1::TopicDescription& topic) {
  RETURN_IF_ERROR(StatusFromError(topic.error()));
  RETURN_IF_ERROR(StatusFromError(topic.configs_error()));
  TopicSpec spec;
  spec.name = topic.name();
  spec.partitions = topic.partitions_size();
  std::set<int32_t> counts;
  for (const v1::PartitionDescription& partition : topic.partitions()) {
    // During a reassignment, the replicas that will remain count.
    counts.insert(partition.replicas_size() - partition.removing_size());
  }
  if (counts.size() == 1) spec.replicas = *counts.begin();
  for (const v1::ConfigEntry& entry : topic.configs()) {
    if (entry.origin() != v1::CONFIG_ORIGIN_TOPIC || IsThrottleSetting(entry.key())) continue;
    spec.config[entry.key()] = entry.value();
  }
  return spec;
}

std::string TopicSpec::ToToml() const {
  std::string text = absl::StrCat("\n[[topic]]\nname = ", TomlString(name), "\n");
  if (partitions) absl::StrAppend(&text, "partitions = ", *partitions, "\n");
  text += replicas ? absl::StrCat("replicas = ", *replicas, "\n")
                   : "# The partitions have different numbers of replicas.\n";
  if (config.empty()) return text;
  return absl::StrCat(text, "[topic.config]\n", SettingsToToml(TopicSettings(), config));
}

}  // namespace conclave::tools
