#ifndef CONCLAVE_CONTROLLER_SETTINGS_EXPIRY_SETTINGS_H_
#define CONCLAVE_CONTROLLER_SETTINGS_EXPIRY_SETTINGS_H_

#include <string>
#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/health/health.h"

// Checks of the settings in kExpirySettings. From kExpiryTimesLevel on, the longest value of any
// registered broker applies, so the time can shrink when that broker is removed. Before, the
// shortest value applies sooner or later. Values that a version up to 0.4.0 has stored for one
// broker stay in effect. In all functions, `brokers` are answers with the settings of the brokers'
// files.
namespace conclave::controller {

// Returns true if DescribeDeletedOffsets() needs the answers of the brokers for this request.
bool MayChangeOffsetsRetention(const v1::AlterConfigsRequest& request);

// Describes which committed offsets can be lost if the stored settings of the broker `name` become
// `after`; empty if none. An empty name means the cluster. An unknown file can have any value.
std::string DescribeDeletedOffsets(const MetadataImage& image, const BrokerAnswers& brokers,
                                   const std::string& name, const ConfigMap& after);

// Warns of each such setting that differs between brokers, or that a new broker would not get.
std::vector<v1::HealthFinding> FindUnequalExpiry(const MetadataImage& image,
                                                 const BrokerAnswers& brokers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SETTINGS_EXPIRY_SETTINGS_H_
