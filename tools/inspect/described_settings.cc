#include "tools/inspect/described_settings.h"

namespace conclave::tools {

std::string SettingOf(const v1::TopicDescription& topic, const std::string& key) {
  for (const v1::ConfigEntry& entry : topic.configs()) {
    if (entry.key() == key) return entry.value();
  }
  return "";
}

bool IsCompacted(const v1::TopicDescription& topic) {
  return SettingOf(topic, "cleanup.policy").find("compact") != std::string::npos;
}

}  // namespace conclave::tools
