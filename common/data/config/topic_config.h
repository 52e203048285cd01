#ifndef CONCLAVE_COMMON_DATA_CONFIG_TOPIC_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_TOPIC_CONFIG_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/data/config/setting.h"

namespace conclave {

inline constexpr char kMinInsyncReplicas[] = "min.insync.replicas";
inline constexpr char kUncleanLeaderElectionEnable[] = "unclean.leader.election.enable";
inline constexpr char kDeletionProtection[] = "deletion.protection";

inline constexpr char kDeadLettersEnable[] = "errors.deadletterqueue.group.enable";
inline constexpr char kFlushPolicy[] = "flush.policy";
inline constexpr char kRemoteStorageEnable[] = "remote.storage.enable";
inline constexpr char kRemoteDeleteOnDisable[] = "remote.log.delete.on.disable";
// The key of a read-only topic setting that shows Kafka clients the id of the cluster from which
// the topic is mirrored (TopicDescription.source_cluster_id).
inline constexpr char kLinkSourceClusterId[] = "conclave.link.source.cluster.id";

// All settings that a topic can have.
const SettingsSchema& TopicSettings();

// The settings of a topic whose cleanup.policy contains `compact`.
struct CompactionConfig {
  // A log is compacted when at least this share of its bytes has never been compacted.
  double min_dirty_ratio = 0.5;
  // The minimum age of a record before compaction may remove it.
  Duration min_lag;
  // A log is compacted when a new record has this age, whatever the ratio is. Absent: no limit.
  std::optional<Duration> max_lag;
  // How long a tombstone stays after compaction has removed the older records of its key.
  Duration delete_retention;
};

// How the leader compresses the batches of a topic.
struct CompressionConfig {
  // The number of the codec in Kafka's batches; see Compression.
  int8_t codec = 0;
  // The compression level; absent for the default of the codec.
  std::optional<int> level = std::nullopt;
};

// The settings of a topic that are in effect, with typed values.
struct TopicConfig {
  // The effective min.insync.replicas. It never exceeds the topic's replication factor.
  size_t min_insync_replicas = 1;
  int64_t segment_bytes = 0;
  Duration segment_age;
  int64_t index_interval_bytes = 0;
  // The age at which records may be deleted. Absent: no limit.
  std::optional<Duration> retention_age;
  // The size in bytes above which a log loses its oldest records. Absent: no limit.
  std::optional<int64_t> retention_bytes;
  // The retention limits for the local disks of a tiered topic (KIP-405).
  std::optional<Duration> local_retention_age;
  std::optional<int64_t> local_retention_bytes;
  // True if the topic is not tiered any more, and the records that exist only in the bucket are to
  // be deleted.
  bool deletes_remote_records = false;
  // The compaction settings; absent if the topic is not compacted. If cleanup.policy does not
  // contain `delete`, `retention_age` and `retention_bytes` are absent.
  std::optional<CompactionConfig> compaction;
  // True if the leader replaces the timestamps of producers by its own time (KIP-32).
  bool log_append_time = false;
  int64_t max_message_bytes = 0;
  // How the leader recompresses batches. Absent: batches are stored as their producers have
  // compressed them.
  std::optional<CompressionConfig> compression;
  // How far a record's timestamp may be ahead of the broker's clock. Absent: no limit.
  std::optional<Duration> timestamp_after_max;
  // How far a record's timestamp may be behind the broker's clock. Absent: no limit.
  std::optional<Duration> timestamp_before_max;
  bool unclean_leader_election = false;
  // True with `flush.policy=replicated`: replicas acknowledge records that are in their log. False
  // with `flush.policy=fsync`: they acknowledge only records that are synced to disk.
  bool acknowledge_unsynced = false;
  // True with `flush.policy=quorum`: a commit does not wait for the last sync.
  bool uses_sync_quorum = false;
  // The time after which appended records are synced to disk. Used only if `acknowledge_unsynced`
  // is true.
  Duration flush_age;
};

// Checks the settings of a request and returns them in canonical form. Returns INVALID_CONFIG for
// an unknown key or an invalid value.
absl::StatusOr<std::map<std::string, std::string>> CheckTopicConfigs(
    std::map<std::string, std::string> given);

// Returns the settings in effect. `given` holds the stored settings, which may come from another
// version. Keys and values that this version does not accept are replaced by the defaults, so that
// the topic can still be served.
TopicConfig ResolveTopicConfig(const std::map<std::string, std::string>& given, size_t replicas);

// The following functions return single settings without the cost of ResolveTopicConfig(), for code
// that checks many topics.
size_t EffectiveMinInsyncReplicas(const std::map<std::string, std::string>& given, size_t replicas);
bool IsUncleanElectionEnabled(const std::map<std::string, std::string>& given);
bool IsProtectedFromDeletion(const std::map<std::string, std::string>& given);
// Returns true if replicas acknowledge records before syncing them (`flush.policy=replicated`).
bool IsUnsyncedAcknowledged(const std::map<std::string, std::string>& given);
// Returns true for `flush.policy=quorum`.
bool UsesSyncQuorum(const std::map<std::string, std::string>& given);
bool AcceptsDeadLetters(const std::map<std::string, std::string>& given);
bool IsCompacted(const std::map<std::string, std::string>& given);
// Returns true with `remote.storage.enable=true`, unless `remote.log.copy.disable` is true, too.
bool AsksForUploads(const std::map<std::string, std::string>& given);

enum class SettingOrigin { kDefault, kCluster, kTopic };

struct EffectiveSetting {
  const SettingDefinition* definition;
  std::string value;
  SettingOrigin origin;
  // The value that applies if the topic does not override the setting.
  std::string default_value;
  // True if `default_value` comes from a cluster setting.
  bool has_cluster_default = false;
};

// Returns the settings of a topic in the order in which they are documented. The settings of Kafka
// that have no effect here are left out, unless they are in `given` or `with_all_of_kafka` is set.
// `defaults` are the cluster's defaults for topics, as TopicDefaultsOf() returns them.
std::vector<EffectiveSetting> DescribeTopicConfig(const std::map<std::string, std::string>& given,
                                                  size_t replicas, bool with_all_of_kafka = false,
                                                  const SettingMap& defaults = {});

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_TOPIC_CONFIG_H_
