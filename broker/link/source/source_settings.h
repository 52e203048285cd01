#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_SETTINGS_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_SETTINGS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/security_records.pb.h"

namespace conclave::link {

struct SourceSettings {
  // All settings that are in effect.
  ConfigMap values;
  // The keys that an operator has set for the topic itself.
  std::set<std::string> own;
};

// The values are Kafka's numbers.
enum class SettingsOwner : int8_t { kTopic = 2, kBroker = 4 };

// Returns one result for each name. Only a broker itself describes its settings, so `endpoint` must
// then be its address. For topics it may be empty.
Future<absl::StatusOr<std::map<std::string, absl::StatusOr<SourceSettings>>>> ReadSettings(
    SourceCluster& source, std::string endpoint, SettingsOwner owner,
    std::vector<std::string> names);

// Returns all ACLs of the source; nullopt if it has no authorizer. They may fail CheckAcl().
Future<absl::StatusOr<std::optional<std::vector<v1::Acl>>>> ReadAcls(SourceCluster& source);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_SETTINGS_H_
