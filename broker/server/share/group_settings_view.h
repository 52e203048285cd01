#ifndef CONCLAVE_BROKER_SERVER_SHARE_GROUP_SETTINGS_VIEW_H_
#define CONCLAVE_BROKER_SERVER_SHARE_GROUP_SETTINGS_VIEW_H_

#include <optional>
#include <string>

#include "common/base/types/strong_int.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/topic.h"

namespace conclave::broker {

// Returns the current settings of one share group, and parses them only after a change.
class GroupSettingsView {
 public:
  const ShareGroupConfig& Get(const MetadataImage& image, const std::string& group) {
    const ConfigMap& stored = image.ConfigsOfGroup(group);
    if (!config_ || stored != stored_) config_ = ResolveShareGroupConfig(stored_ = stored);
    return *config_;
  }

 private:
  ConfigMap stored_;
  std::optional<ShareGroupConfig> config_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_GROUP_SETTINGS_VIEW_H_
