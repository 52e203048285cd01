#ifndef CONCLAVE_TOOLS_INSPECT_DESCRIBED_SETTINGS_H_
#define CONCLAVE_TOOLS_INSPECT_DESCRIBED_SETTINGS_H_

#include <string>

#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// Returns the value of a setting; empty if the description lacks it.
std::string SettingOf(const v1::TopicDescription& topic, const std::string& key);
bool IsCompacted(const v1::TopicDescription& topic);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_INSPECT_DESCRIBED_SETTINGS_H_
