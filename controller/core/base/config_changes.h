#ifndef CONCLAVE_CONTROLLER_CORE_BASE_CONFIG_CHANGES_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_CONFIG_CHANGES_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/data/config/setting.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::controller {

// Returns UNSUPPORTED_VERSION if storing the setting needs a higher feature level than `level`.
absl::Status CheckSettingLevel(const SettingDefinition& definition, const std::string& value,
                               FeatureLevel level);

// Returns INVALID_CONFIG if a topic's own setting `remote.storage.enable` becomes true although the
// cluster has no bucket.
absl::Status CheckHasBucketFor(const MetadataImage& image, const ConfigMap& before,
                               const ConfigMap& after);

// Returns INVALID_CONFIG if the settings `after` would compact a topic that has records in the
// bucket.
absl::Status CheckMayCompact(const MetadataImage& image, const Topic& topic,
                             const ConfigMap& after);

// Returns a sentence for operators if the settings `after` would delete the topic's backup in the
// bucket; otherwise "". DescribeAddedDeletion() describes the effects on the log itself.
std::string DescribeDeletedBackup(const MetadataImage& image, const Topic& topic,
                                  const ConfigMap& after);

// Returns the error for a config change that can delete data but lacks `allow_deletion`. `what`
// names that data in the error message.
absl::Status DeletionNotAllowed(const std::string& what);

// Returns the stored settings of a resource after the request, with values in their canonical form.
// Returns INVALID_CONFIG for a key or a value that `schema` does not accept, and
// UNSUPPORTED_VERSION for a setting that needs a higher feature level than `level`.
absl::StatusOr<ConfigMap> ApplyAlterations(const SettingsSchema& schema, FeatureLevel level,
                                           const ConfigMap& stored,
                                           const v1::AlterConfigsRequest& request);

// Returns the records that change the stored settings of a resource from `before` to `after`.
std::vector<v1::MetadataRecord> ConfigRecords(v1::ConfigResource resource, const std::string& name,
                                              const ConfigMap& before, const ConfigMap& after);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_CONFIG_CHANGES_H_
