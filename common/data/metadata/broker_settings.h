#ifndef CONCLAVE_COMMON_DATA_METADATA_BROKER_SETTINGS_H_
#define CONCLAVE_COMMON_DATA_METADATA_BROKER_SETTINGS_H_

#include "common/base/types/ids.h"
#include "common/data/metadata/expiry_times.h"
#include "common/data/metadata/image.h"

namespace conclave {

// Returns the settings that have priority over the file of the broker `self`. These are its own
// settings in the metadata, those of the cluster, and each expiry time that is longer on another
// registered broker. So offsets and producers do not expire earlier when they move to this broker.
// `file` has the expiry times of the running process.
ConfigMap SettingsAboveFile(const MetadataImage& image, BrokerId self, const ExpiryTimes& file);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_BROKER_SETTINGS_H_
