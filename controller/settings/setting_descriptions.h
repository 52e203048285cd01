#ifndef CONCLAVE_CONTROLLER_SETTINGS_SETTING_DESCRIPTIONS_H_
#define CONCLAVE_CONTROLLER_SETTINGS_SETTING_DESCRIPTIONS_H_

#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/health/health.h"
#include "controller/core/health/quorum_health.h"

namespace conclave::controller {

// Joins the settings in the metadata with those that the nodes have reported from their files. It
// describes all registered brokers, and the voters of `quorum`.
v1::DescribeSettingsResponse DescribeSettings(const MetadataImage& image,
                                              const v1::DescribeQuorumResponse& quorum,
                                              const BrokerAnswers& brokers,
                                              const ControllerAnswers& controllers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SETTINGS_SETTING_DESCRIPTIONS_H_
