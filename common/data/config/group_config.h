#ifndef CONCLAVE_COMMON_DATA_CONFIG_GROUP_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_GROUP_CONFIG_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/data/config/setting.h"

namespace conclave {

inline constexpr char kDeadLetterTopic[] = "errors.deadletterqueue.topic.name";

// All settings that a group can have (KIP-848).
const SettingsSchema& GroupSettings();

// Checks the syntax of the group settings that the schema accepts as free text. Returns
// INVALID_CONFIG.
absl::Status CheckGroupSettings(const SettingMap& stored);

// Returns consumer.session.timeout.ms; nullopt if the group's settings have no valid value for it.
std::optional<Duration> SessionTimeoutOfGroup(const SettingMap& stored);

// The settings of a share group that are in effect. GroupSettings() documents them.
struct ShareGroupConfig {
  struct Start {
    enum { kLatest, kEarliest, kByAge } kind = kLatest;
    Duration age = {};
  };

  // Where the share group starts to read (share.auto.offset.reset); absent if not set.
  std::optional<Start> start;
  bool read_committed = false;
  Duration lock_duration;
  bool allows_renewal = true;
  int64_t max_locks = 0;
  int64_t max_unfinished = 0;
  bool has_fair_shares = false;
  Duration session_timeout;
  Duration heartbeat_interval;
  int32_t delivery_limit = 0;
  Duration retry_delay;
  Duration max_retry_delay;
  // The topic that receives the group's failed records; empty if there is none.
  std::string dead_letter_topic;
  bool copies_dead_records = true;
};

ShareGroupConfig ResolveShareGroupConfig(const SettingMap& stored);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_GROUP_CONFIG_H_
