#ifndef CONCLAVE_COMMON_DATA_CONFIG_GROUP_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_GROUP_CONFIG_H_

#include <optional>

#include "common/base/types/time.h"
#include "common/data/config/setting.h"

namespace conclave {

// All settings that a group can have (KIP-848).
const SettingsSchema& GroupSettings();

// Returns consumer.session.timeout.ms; nullopt if the group's settings have no valid value for it.
std::optional<Duration> SessionTimeoutOfGroup(const SettingMap& stored);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_GROUP_CONFIG_H_
