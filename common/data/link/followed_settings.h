#ifndef CONCLAVE_COMMON_DATA_LINK_FOLLOWED_SETTINGS_H_
#define CONCLAVE_COMMON_DATA_LINK_FOLLOWED_SETTINGS_H_

#include <string>

#include "absl/status/statusor.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/topic.h"

namespace conclave {

// Returns true if a linked topic takes this setting from its source. The settings for replication,
// syncs and the bucket are never taken from the source.
bool IsFollowedSetting(const std::string& key);

struct FollowedSettings {
  // The settings that the mirror topic must have, with values in their canonical form.
  ConfigMap values;
  // The settings of the source topic whose values Conclave does not accept.
  ConfigMap refused;
};

// Translates the settings that are in effect for a topic of the source. Returns INVALID_CONFIG if
// the mirror topic cannot follow the source's retention or cleanup settings.
absl::StatusOr<FollowedSettings> FollowSettings(ConfigMap source);

// Returns the `wanted` settings that must still be set on a mirror topic. `own` are the topic's own
// settings, and `in_effect` also has the defaults of the cluster.
ConfigMap MissingSettings(const ConfigMap& wanted, const ConfigMap& own,
                          const ConfigMap& in_effect);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_LINK_FOLLOWED_SETTINGS_H_
