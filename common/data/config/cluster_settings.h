#ifndef CONCLAVE_COMMON_DATA_CONFIG_CLUSTER_SETTINGS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_CLUSTER_SETTINGS_H_

#include <optional>
#include <string>
#include <vector>

#include "common/data/config/setting.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave {

// All settings that the metadata can have for the cluster or for one broker. They are the defaults
// for topics, and those settings of brokers and controllers that need no restart.
const SettingsSchema& ClusterSettings();

// Returns advice for an operator who has put the cluster setting `key` into a node's configuration
// file. The advice shows the command that sets it. Used as a SettingsSchema::KeyAdvice.
std::string AdviseClusterSetting(const std::string& key, const std::string& value);

// The places in which one node looks for a setting.
struct SettingSources {
  // The metadata's settings for this broker; empty for a controller.
  SettingMap broker = {};
  SettingMap cluster = {};
  SettingMap file = {};
};

struct OriginatedValue {
  std::optional<std::string> value;
  v1::ConfigOrigin origin;
};

// Returns all values of a setting in the order of their priority. The first one is in effect, and
// the last one is the built-in default.
std::vector<OriginatedValue> ValuesOf(const SettingDefinition& definition,
                                      const SettingSources& sources);

// Returns a list such as "a=1, b is unset" for a log. It is empty if nothing has changed.
std::string DescribeChanges(const SettingMap& before, const SettingMap& after);

// The settings of a node's configuration file, as a response carries them.
using SettingList = google::protobuf::RepeatedPtrField<v1::BrokerSetting>;
SettingList ListSettings(const Settings& settings);
SettingMap GivenSettings(const SettingList& list);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_CLUSTER_SETTINGS_H_
