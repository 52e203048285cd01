#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_SETTINGS_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_SETTINGS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_client.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::link {

struct SourceSettings {
  // All settings that are in effect.
  ConfigMap values;
  // The keys that an operator has set for the topic or the group itself.
  std::set<std::string> own;
};

// The resource type in a DescribeConfigs request, with Kafka's numbers.
enum class SettingsOwner : int8_t { kTopic = 2, kBroker = 4, kGroup = 32 };

// Reads the settings of the named topics or brokers from the source cluster. For a broker's
// settings, `endpoint` must be the address of that broker. For topic settings it may be empty.
Future<absl::StatusOr<std::map<std::string, absl::StatusOr<SourceSettings>>>> ReadSettings(
    SourceClient& source, std::string endpoint, SettingsOwner owner,
    std::vector<std::string> names);

// Returns all ACLs of the source; nullopt if it has no authorizer. The ACLs are not validated.
Future<absl::StatusOr<std::optional<std::vector<v1::Acl>>>> ReadAcls(SourceClient& source);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_SETTINGS_H_
