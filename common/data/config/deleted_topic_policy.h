#ifndef CONCLAVE_COMMON_DATA_CONFIG_DELETED_TOPIC_POLICY_H_
#define CONCLAVE_COMMON_DATA_CONFIG_DELETED_TOPIC_POLICY_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/base/types/time.h"
#include "common/data/config/setting.h"

namespace conclave {

inline constexpr char kDeletedTopicRetentionKey[] = "deleted.topic.retention.ms";
inline constexpr char kDeletedTopicFreeBytesKey[] = "deleted.topic.free.bytes.min";

// The settings of the cluster that decide when a deleted topic is purged. A value type.
struct DeletedTopicPolicy {
  // Returns the definitions of the settings, which can be set only for the whole cluster.
  static std::vector<SettingDefinition> Definitions();
  // Reads the settings of the cluster. A missing or invalid value counts as the default.
  static DeletedTopicPolicy Of(const SettingMap& cluster);

  // Returns true if `other` can purge a topic that this policy keeps.
  bool KeepsMoreThan(const DeletedTopicPolicy& other) const {
    return retention > other.retention || free_bytes_min < other.free_bytes_min ||
           kept_partitions > other.kept_partitions;
  }

  // How long a deleted topic can be undeleted. Zero: a deleted topic is purged at once.
  Duration retention = Duration::Seconds(3600);
  uint64_t free_bytes_min = uint64_t{1} << 30;
  size_t kept_partitions = 10'000;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_DELETED_TOPIC_POLICY_H_
