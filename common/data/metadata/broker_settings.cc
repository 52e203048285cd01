#include "common/data/metadata/broker_settings.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/data/config/topic_defaults.h"

namespace conclave {
namespace {

// Returns the value that a broker would use if it were the only one; nullopt if that is unknown.
std::optional<int64_t> OwnValue(const MetadataImage& image, BrokerId broker,
                                const ExpiryTimes& file, const std::string& key) {
  for (const ConfigMap* stored : {&image.ConfigsOf(broker), &image.ClusterConfigs()}) {
    const auto found = stored->find(key);
    int64_t value = 0;
    if (found != stored->end() && absl::SimpleAtoi(found->second, &value)) return value;
  }
  const auto found = file.find(key);
  return found == file.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

ConfigMap SettingsAboveFile(const MetadataImage& image, BrokerId self, const ExpiryTimes& file) {
  ConfigMap settings = WithDefaults(image.ConfigsOf(self), image.ClusterConfigs());
  for (const auto& [key, unused] : file) {
    const std::optional<int64_t> own = OwnValue(image, self, file, key);
    std::optional<int64_t> longest = own;
    for (const auto& [id, broker] : image.brokers()) {
      if (id != self) longest = std::max(longest, OwnValue(image, id, broker.expiry_times, key));
    }
    if (longest > own) settings[key] = absl::StrCat(*longest);
  }
  return settings;
}

}  // namespace conclave
