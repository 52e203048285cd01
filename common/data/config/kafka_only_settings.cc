#include "common/data/config/kafka_only_settings.h"

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/data/config/definitions.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

SettingDefinition WithoutEffect(const char* key, SettingType type, std::string default_value,
                                const char* why) {
  SettingDefinition definition;
  definition.key = key;
  definition.type = type;
  definition.default_value = std::move(default_value);
  definition.documentation = absl::StrCat("Has no effect: ", why, ".");
  definition.has_effect = false;
  return definition;
}

SettingDefinition IgnoredInteger(const char* key, int64_t default_value, int64_t min, int64_t max,
                                 const char* why) {
  auto definition = WithoutEffect(key, SettingType::kInteger, absl::StrCat(default_value), why);
  definition.min = min;
  definition.max = max;
  if (definition.key.ends_with(".ms")) definition.unit = "ms";
  if (definition.key.ends_with(".bytes")) definition.unit = "bytes";
  return definition;
}

SettingDefinition ThrottledReplicas(const char* key) {
  auto definition = WithoutEffect(key, SettingType::kText, "", "");
  definition.documentation =
      "Set by Kafka's reassignment tool. It limits only moves that a Kafka client has started.";
  return definition;
}

SettingDefinition ThrottleRate(const char* key, FeatureLevel level) {
  auto definition = Live(SettingScope::kOneBroker,
                         BytesSetting(key, INT64_MAX, 1, INT64_MAX,
                                      "Bytes per second, set by Kafka's reassignment tool. It "
                                      "limits only moves that a Kafka client has started."));
  definition.level = level;
  return definition;
}

}  // namespace

std::vector<SettingDefinition> KafkaOnlyBrokerSettings() {
  const auto ignored = [](const char* key, int64_t default_value, const char* why) {
    return Live(SettingScope::kBrokers, IgnoredInteger(key, default_value, 0, INT32_MAX, why));
  };
  constexpr char kThreads[] = "broker.threads decides the number of threads";
  return {
      ThrottleRate("leader.replication.throttled.rate", kBalanceLevel),
      ThrottleRate("follower.replication.throttled.rate", kBalanceLevel),
      ThrottleRate("replica.alter.log.dirs.io.max.bytes.per.second", kLiveThrottleLevel),
      ignored("background.threads", 10, kThreads),
      ignored("log.cleaner.threads", 1, kThreads),
      ignored("num.io.threads", 8, kThreads),
      ignored("num.network.threads", 3, kThreads),
      ignored("num.recovery.threads.per.data.dir", 2, "log.sync.threads open the logs"),
      ignored("num.replica.fetchers", 1, kThreads),
      ignored("log.cleaner.io.buffer.size", 524288, "compaction chooses its own buffers"),
      ignored("sasl.kerberos.min.time.before.relogin", 60000, "Conclave has no Kerberos"),
  };
}

std::vector<SettingDefinition> KafkaOnlyTopicSettings() {
  constexpr char kUploads[] = "bucket.upload.interval.ms decides when records are uploaded";
  return {

      IgnoredInteger("file.delete.delay.ms", 60000, 0, INT64_MAX, "only brokers have this setting"),
      IgnoredInteger("flush.messages", INT64_MAX, 1, INT64_MAX,
                     "flush.policy decides when records are synced"),
      ThrottledReplicas("follower.replication.throttled.replicas"),
      ThrottledReplicas("leader.replication.throttled.replicas"),
      IgnoredInteger("max.decompressed.message.bytes", INT32_MAX - 8, 0, INT32_MAX,
                     "brokers have a fixed limit for decompressed batches"),
      WithoutEffect("preallocate", SettingType::kBoolean, "false",
                    "brokers always reserve disk space in steps"),
      IgnoredInteger("remote.copy.lag.bytes", -1, -1, INT64_MAX, kUploads),
      IgnoredInteger("remote.copy.lag.ms", 0, -1, INT64_MAX, kUploads),
      IgnoredInteger("segment.index.bytes", 10485760, 4, INT32_MAX,
                     "indexes grow with their segments"),
      IgnoredInteger("segment.jitter.ms", 0, 0, INT64_MAX,
                     "a new segment does not delay other partitions"),
  };
}

}  // namespace conclave
