#include "common/data/config/deleted_topic_policy.h"

#include <algorithm>
#include <optional>

#include "absl/strings/numbers.h"
#include "common/data/config/definitions.h"

namespace conclave {
namespace {

constexpr char kKeptPartitionsKey[] = "deleted.topic.partitions.kept";
constexpr int64_t kMaxRetentionMs = 365LL * 24 * 3600 * 1000;

std::optional<int64_t> CountIn(const SettingMap& settings, const char* key) {
  const auto found = settings.find(key);
  int64_t number = 0;
  if (found == settings.end() || !absl::SimpleAtoi(found->second, &number) || number < 0)
    return std::nullopt;
  return number;
}

}  // namespace

std::vector<SettingDefinition> DeletedTopicPolicy::Definitions() {
  const DeletedTopicPolicy defaults;
  constexpr SettingScope kScope = SettingScope::kTopicDefault;
  return {
      Live(kScope,
           MillisecondsSetting(
               kDeletedTopicRetentionKey, defaults.retention.milliseconds(), 0, kMaxRetentionMs,
               "How long a deleted topic can be undeleted. A new value also applies to the topics "
               "that are deleted already. 0: every deletion is final.")),
      Live(kScope, BytesSetting(kDeletedTopicFreeBytesKey,
                                static_cast<int64_t>(defaults.free_bytes_min), 0, INT64_MAX,
                                "If a disk has less free space than this, or less than four times "
                                "log.dir.free.bytes.min, the cluster purges the deleted topics "
                                "that have replicas on it, and no records in the bucket.")),
      Live(kScope,
           IntegerSetting(kKeptPartitionsKey, static_cast<int64_t>(defaults.kept_partitions), 0,
                          200'000,
                          "When new partitions are created, the cluster purges the oldest deleted "
                          "topics to make room, but keeps at least this many deleted partitions.")),
  };
}

DeletedTopicPolicy DeletedTopicPolicy::Of(const SettingMap& cluster) {
  DeletedTopicPolicy policy;
  if (const auto ms = CountIn(cluster, kDeletedTopicRetentionKey))
    policy.retention = Duration::Milliseconds(std::min(*ms, kMaxRetentionMs));
  if (const auto bytes = CountIn(cluster, kDeletedTopicFreeBytesKey))
    policy.free_bytes_min = static_cast<uint64_t>(*bytes);
  if (const auto partitions = CountIn(cluster, kKeptPartitionsKey))
    policy.kept_partitions = static_cast<size_t>(*partitions);
  return policy;
}

}  // namespace conclave
