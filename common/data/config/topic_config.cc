#include "common/data/config/topic_config.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/group_config.h"
#include "common/data/config/kafka_only_settings.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

constexpr int64_t kMiB = 1024 * 1024;
constexpr int64_t kWeekMs = 7LL * 24 * 60 * 60 * 1000;
constexpr int64_t kHourMs = 60LL * 60 * 1000;
// Greater values of time settings count as 100 years. They could overflow when they are converted
// to nanoseconds.
constexpr int64_t kMaxSpanMs = 36525LL * 24 * 60 * 60 * 1000;

SettingDefinition Integer(const char* key, const char* unit, int64_t default_value, int64_t min,
                          int64_t max, const char* documentation) {
  SettingDefinition definition;
  definition.key = key;
  definition.type = SettingType::kInteger;
  definition.unit = unit;
  definition.default_value = absl::StrCat(default_value);
  definition.min = min;
  definition.max = max;
  definition.documentation = documentation;
  return definition;
}

SettingDefinition Choice(const char* key, const char* only,
                         std::map<std::string, std::string> refused, const char* documentation) {
  SettingDefinition definition;
  definition.key = key;
  definition.type = SettingType::kChoice;
  definition.default_value = only;
  definition.choices = {only};
  definition.refused = std::move(refused);
  definition.documentation = documentation;
  return definition;
}

SettingDefinition Switch(const char* key, const char* documentation) {
  SettingDefinition definition;
  definition.key = key;
  definition.type = SettingType::kBoolean;
  definition.default_value = "false";
  definition.documentation = documentation;
  return definition;
}

std::vector<SettingDefinition> TierSettings() {
  return {
      Switch(
          kRemoteStorageEnable,
          "Whether the topic is tiered: its records are uploaded to the cluster's bucket, and the "
          "disks keep only what local.retention.ms and local.retention.bytes allow. If you switch "
          "it off, uploaded records stay readable until they expire. Compacted topics ignore it."),
      Integer(
          "local.retention.ms", "ms", -2, -2, INT64_MAX,
          "Uploaded segments of a tiered topic leave the disks when their newest record is older "
          "than this. -1: no limit. -2: the same as retention.ms."),
      Integer("local.retention.bytes", "bytes", -2, -2, INT64_MAX,
              "The oldest uploaded segment of a tiered topic leaves the disk if the other segments "
              "have at least this size. -1: no limit. -2: the same as retention.bytes."),
      Switch("remote.log.copy.disable",
             "Whether a tiered topic stops its uploads. Uploaded records stay readable."),
      Switch(kRemoteDeleteOnDisable,
             "Whether a topic with remote.storage.enable=false leaves the bucket, instead of "
             "draining. The change deletes the records that no disk has at that moment."),
  };
}

SettingDefinition MinInsyncReplicas() {
  SettingDefinition definition =
      Integer(kMinInsyncReplicas, "", 1, 1, 1000,
              "Minimum number of in-sync replicas for the leader to accept writes with acks=all, "
              "and for records to become visible to consumers. A value above the number of "
              "replicas counts as the number of replicas.");
  definition.default_value.reset();
  definition.default_rule = "2 if the topic has two or more replicas, otherwise 1";
  return definition;
}

SettingDefinition UncleanLeaderElection() {
  SettingDefinition definition;
  definition.key = kUncleanLeaderElectionEnable;
  definition.type = SettingType::kBoolean;
  definition.default_value = "false";
  definition.documentation =
      "Whether a replica that is not in sync may become the leader if no other replica can. "
      "Acknowledged records may be lost. Each such election is recorded in the partition's note.";
  return definition;
}

SettingDefinition DeletionProtection() {
  SettingDefinition definition;
  definition.key = kDeletionProtection;
  definition.type = SettingType::kBoolean;
  definition.default_value = "false";
  definition.level = kUndeleteLevel;
  definition.documentation =
      "Whether the cluster refuses to delete the topic. Retention, compaction and the deletion of "
      "old records by offset still work.";
  return definition;
}

SettingDefinition FlushPolicy() {
  SettingDefinition definition = Choice(
      kFlushPolicy, "fsync", {},
      "When a record that all in-sync replicas have is committed. fsync: after all of them have "
      "synced it to disk. quorum: after all but one, and at least two, have synced it, so that a "
      "stall of one disk delays nobody. replicated: at once; if min.insync.replicas machines lose "
      "power at the same time, acknowledged records may be lost.");
  definition.choices = {"fsync", "quorum", "replicated"};
  definition.levels_of_values["quorum"] = kQuorumFlushLevel;
  return definition;
}

SettingDefinition CleanupPolicy() {
  SettingDefinition definition =
      Choice("cleanup.policy", "delete", {},
             "How old records are removed. delete: segments are deleted according to the retention "
             "settings. compact: only the latest record of each key stays, and every record needs "
             "a key. compact,delete: both.");
  definition.choices = {"delete", "compact", "compact,delete", "delete,compact"};
  return definition;
}

SettingDefinition MinCleanableDirtyRatio() {
  SettingDefinition definition;
  definition.key = "min.cleanable.dirty.ratio";
  definition.type = SettingType::kRatio;
  definition.default_value = "0.5";
  definition.documentation =
      "A log is compacted when at least this share of its bytes has never been compacted. The "
      "newest segment is not counted and not compacted.";
  return definition;
}

SettingDefinition TimestampType() {
  SettingDefinition definition =
      Choice("message.timestamp.type", "CreateTime", {},
             "Which timestamp a record gets. CreateTime: the one that its producer has set. "
             "LogAppendTime: the time at which the leader appends it.");
  definition.choices.push_back("LogAppendTime");
  return definition;
}

SettingDefinition CompressionType() {
  SettingDefinition definition =
      Choice("compression.type", "producer", {},
             "The codec of stored batches. With a value other than producer, the leader converts "
             "each batch that arrives with another codec, which costs CPU time.");
  definition.choices = {"producer", "gzip", "snappy", "lz4", "zstd", "uncompressed"};
  return definition;
}

std::vector<SettingDefinition> Definitions() {
  std::vector<SettingDefinition> definitions = {
      MinInsyncReplicas(),
      FlushPolicy(),
      Integer("segment.bytes", "bytes", 1024 * kMiB, 1024, INT32_MAX,
              "Size at which a partition's log starts a new segment."),
      Integer("segment.ms", "ms", kWeekMs, 1, INT64_MAX,
              "A partition's log starts a new segment at this age, or when the timestamps of the "
              "segment span this time."),
      Integer("flush.ms", "ms", 1000, 0, INT64_MAX,
              "With flush.policy=replicated: how long records may stay unsynced, if the disk keeps "
              "up."),
      Integer("index.interval.bytes", "bytes", 4096, 0, INT32_MAX,
              "Bytes of records between two entries of a segment's index."),
      Integer("retention.ms", "ms", kWeekMs, -1, INT64_MAX,
              "Segments whose newest record is older than this are deleted. -1: no limit."),
      Integer("retention.bytes", "bytes", -1, -1, INT64_MAX,
              "The oldest segment of a partition is deleted if the other segments have at least "
              "this size. "
              "-1: no limit."),
      // Like Kafka's default, this allows 1 MiB after the offset and the length of a batch.
      Integer("max.message.bytes", "bytes", kMiB + 12, 0, INT32_MAX,
              "Maximum size of a record batch that a producer sends, after compression. A value "
              "above 32 MiB counts as 32 MiB."),
      Integer("message.timestamp.after.max.ms", "ms", kHourMs, -1, INT64_MAX,
              "How far a record's timestamp may be ahead of the broker's clock. -1: no limit."),
      Integer("message.timestamp.before.max.ms", "ms", -1, -1, INT64_MAX,
              "How far a record's timestamp may be behind the broker's clock. -1: no limit."),
      TimestampType(),
      CleanupPolicy(),
      MinCleanableDirtyRatio(),
      Integer("min.compaction.lag.ms", "ms", 0, 0, INT64_MAX,
              "Compaction does not remove records that are younger than this. This setting has "
              "priority over max.compaction.lag.ms."),
      Integer("max.compaction.lag.ms", "ms", INT64_MAX, 1, INT64_MAX,
              "When a record that was never compacted has this age, the log starts a new segment "
              "and is compacted, whatever min.cleanable.dirty.ratio says. The default means no "
              "limit."),
      Integer("delete.retention.ms", "ms", 24 * kHourMs, 0, INT64_MAX,
              "How long a tombstone stays after compaction has removed the older records of its "
              "key. A consumer that is further behind may miss the deletion."),
      UncleanLeaderElection(),
      DeletionProtection(),
      Switch(kDeadLettersEnable,
             "Whether share groups may write their dead letters to this topic."),
      CompressionType(),
      Integer("compression.gzip.level", "", -1, -1, 9,
              "The level for compression.type=gzip. -1: the default of zlib."),
      Integer("compression.lz4.level", "", 9, 1, 17,
              "The level for compression.type=lz4. As in Kafka, 9 stands for the fast mode."),
      Integer("compression.zstd.level", "", 3, -131072, 22, "The level for compression.type=zstd."),
  };
  for (SettingDefinition& other : TierSettings()) definitions.push_back(std::move(other));
  for (SettingDefinition& other : KafkaOnlyTopicSettings()) definitions.push_back(std::move(other));
  return definitions;
}

std::string DefaultOf(const SettingDefinition& definition, size_t replicas) {
  if (definition.default_value) return *definition.default_value;
  // Only min.insync.replicas has no fixed default: it is 2 if the topic has two or more replicas.
  return replicas >= 2 ? "2" : "1";
}

// Returns the stored value; nullopt if there is none or if this version does not accept it.
std::optional<std::string> EffectiveValue(const SettingDefinition& definition,
                                          const std::map<std::string, std::string>& given) {
  const auto found = given.find(definition.key);
  if (found == given.end()) return std::nullopt;
  auto checked = CheckSetting(definition, found->second);
  if (!checked.ok()) return std::nullopt;
  return *std::move(checked);
}

std::optional<int64_t> UnlessNegative(int64_t value) {
  return value < 0 ? std::nullopt : std::optional<int64_t>(value);
}

Duration SpanOf(int64_t ms) { return Duration::Milliseconds(std::min(ms, kMaxSpanMs)); }

// Kafka's users write the greatest integer for "no limit".
std::optional<Duration> SpanUnlessNegative(int64_t ms) {
  return ms < 0 || ms > kMaxSpanMs ? std::nullopt : std::optional<Duration>(SpanOf(ms));
}

void ReadTierSettings(const Settings& settings, TopicConfig& config) {
  constexpr int64_t kLikeRetention = -2;
  const int64_t ms = settings.Integer("local.retention.ms");
  const int64_t bytes = settings.Integer("local.retention.bytes");
  config.local_retention_age = ms == kLikeRetention ? config.retention_age : SpanUnlessNegative(ms);
  config.local_retention_bytes =
      bytes == kLikeRetention ? config.retention_bytes : UnlessNegative(bytes);
  config.deletes_remote_records =
      settings.Boolean(kRemoteDeleteOnDisable) && !settings.Boolean(kRemoteStorageEnable);
}

CompactionConfig CompactionOf(const Settings& settings) {
  const auto span = [&settings](const char* key) { return SpanOf(settings.Integer(key)); };
  CompactionConfig config;
  config.min_dirty_ratio = settings.Ratio("min.cleanable.dirty.ratio");
  config.min_lag = span("min.compaction.lag.ms");
  if (settings.Integer("max.compaction.lag.ms") < kMaxSpanMs) {
    config.max_lag = span("max.compaction.lag.ms");
  }
  config.delete_retention = span("delete.retention.ms");
  return config;
}

std::optional<CompressionConfig> CompressionOf(const Settings& settings) {
  constexpr const char* kCodecs[] = {"uncompressed", "gzip", "snappy", "lz4", "zstd"};
  const std::string name = *settings.Text("compression.type");
  const auto codec = std::ranges::find(kCodecs, name);
  if (codec == std::end(kCodecs)) return std::nullopt;
  CompressionConfig config{static_cast<int8_t>(codec - kCodecs)};
  const SettingDefinition* level = TopicSettings().Find("compression." + name + ".level");
  if (level != nullptr && settings.Text(level->key) != level->default_value)
    config.level = static_cast<int>(settings.Integer(level->key));
  return config;
}

}  // namespace

const SettingsSchema& TopicSettings() {
  static const auto* const kSchema = [] {
    auto* schema = new SettingsSchema("topic", Definitions());
    schema->AddRelatedSchema(GroupSettings(), "use 'conclave config set --group NAME key=value'");
    return schema;
  }();
  return *kSchema;
}

absl::StatusOr<std::map<std::string, std::string>> CheckTopicConfigs(
    std::map<std::string, std::string> given) {
  for (auto& [key, value] : given) {
    ASSIGN_OR_RETURN(auto checked, TopicSettings().Check(key, value));
    value = std::move(checked);
  }
  return given;
}

size_t EffectiveMinInsyncReplicas(const std::map<std::string, std::string>& given,
                                  size_t replicas) {
  const std::string text = EffectiveValue(*TopicSettings().Find(kMinInsyncReplicas), given)
                               .value_or(replicas >= 2 ? "2" : "1");
  size_t minimum = 1;
  CHECK(std::from_chars(text.data(), text.data() + text.size(), minimum).ec == std::errc());
  return std::min(minimum, replicas);
}

bool IsUncleanElectionEnabled(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find(kUncleanLeaderElectionEnable), given) == "true";
}

bool IsProtectedFromDeletion(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find(kDeletionProtection), given) == "true";
}

bool IsUnsyncedAcknowledged(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find(kFlushPolicy), given) == "replicated";
}

bool UsesSyncQuorum(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find(kFlushPolicy), given) == "quorum";
}

bool AcceptsDeadLetters(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find(kDeadLettersEnable), given) == "true";
}

bool IsCompacted(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find("cleanup.policy"), given).value_or("delete") !=
         "delete";
}

bool AsksForUploads(const std::map<std::string, std::string>& given) {
  return EffectiveValue(*TopicSettings().Find(kRemoteStorageEnable), given) == "true" &&
         EffectiveValue(*TopicSettings().Find("remote.log.copy.disable"), given) != "true";
}

TopicConfig ResolveTopicConfig(const std::map<std::string, std::string>& given, size_t replicas) {
  Settings settings(TopicSettings());
  for (const EffectiveSetting& setting : DescribeTopicConfig(given, replicas)) {
    const absl::Status status = settings.Set(setting.definition->key, setting.value);
    CHECK(status.ok()) << status;
  }
  TopicConfig config;
  config.min_insync_replicas = EffectiveMinInsyncReplicas(given, replicas);
  config.segment_bytes = settings.Integer("segment.bytes");
  config.segment_age = SpanOf(settings.Integer("segment.ms"));
  config.index_interval_bytes = std::max<int64_t>(settings.Integer("index.interval.bytes"), 1);
  const std::string policy = *settings.Text("cleanup.policy");
  if (policy != "compact") {
    config.retention_age = SpanUnlessNegative(settings.Integer("retention.ms"));
    config.retention_bytes = UnlessNegative(settings.Integer("retention.bytes"));
  }
  ReadTierSettings(settings, config);
  if (policy != "delete") config.compaction = CompactionOf(settings);
  config.log_append_time = settings.Text("message.timestamp.type") == "LogAppendTime";
  config.max_message_bytes = std::min(settings.Integer("max.message.bytes"), 32 * kMiB);
  config.compression = CompressionOf(settings);
  config.timestamp_after_max =
      SpanUnlessNegative(settings.Integer("message.timestamp.after.max.ms"));
  config.timestamp_before_max =
      SpanUnlessNegative(settings.Integer("message.timestamp.before.max.ms"));
  config.unclean_leader_election = IsUncleanElectionEnabled(given);
  config.acknowledge_unsynced = IsUnsyncedAcknowledged(given);
  config.uses_sync_quorum = UsesSyncQuorum(given);
  config.flush_age = SpanOf(std::max<int64_t>(settings.Integer("flush.ms"), 1));
  return config;
}

std::vector<EffectiveSetting> DescribeTopicConfig(const std::map<std::string, std::string>& given,
                                                  size_t replicas, bool with_all_of_kafka,
                                                  const SettingMap& defaults) {
  std::vector<EffectiveSetting> settings;
  for (const SettingDefinition& definition : TopicSettings().definitions()) {
    if (!definition.has_effect && !with_all_of_kafka && !given.contains(definition.key)) continue;
    const std::optional<std::string> of_cluster = EffectiveValue(definition, defaults);
    const std::string default_value = of_cluster.value_or(DefaultOf(definition, replicas));
    EffectiveSetting setting{&definition, default_value,
                             of_cluster ? SettingOrigin::kCluster : SettingOrigin::kDefault,
                             default_value, of_cluster.has_value()};
    if (auto value = EffectiveValue(definition, given)) {
      setting.value = *std::move(value);
      setting.origin = SettingOrigin::kTopic;
    }
    settings.push_back(std::move(setting));
  }
  return settings;
}

}  // namespace conclave
