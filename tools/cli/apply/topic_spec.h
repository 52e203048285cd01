#ifndef CONCLAVE_TOOLS_CLI_APPLY_TOPIC_SPEC_H_
#define CONCLAVE_TOOLS_CLI_APPLY_TOPIC_SPEC_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "conclave/v1/admin.pb.h"
#include "tools/cli/apply/file_table.h"
#include "tools/cli/apply/setting_difference.h"

namespace conclave::tools {

// A topic as one table `[[topic]]` describes it.
struct TopicSpec {
  static absl::StatusOr<TopicSpec> FromTable(const FileTable& table);
  // Builds the spec of an existing topic, without its replication throttle settings. Fails if the
  // description lacks the partitions or the settings.
  static absl::StatusOr<TopicSpec> FromDescription(const v1::TopicDescription& topic);

  // Returns an empty line followed by the topic's TOML table.
  std::string ToToml() const;

  std::string name;
  // If the file omits `partitions` or `replicas`, a new topic gets the default, and an existing
  // topic keeps its value. FromDescription() leaves `replicas` unset if the partitions have
  // different replication factors.
  std::optional<int32_t> partitions;
  std::optional<int32_t> replicas;
  // The topic's own settings, without defaults.
  SettingValues config;
};

// Returns true for the settings that Kafka's reassignment tool stores while it moves replicas.
bool IsThrottleSetting(const std::string& key);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_TOPIC_SPEC_H_
