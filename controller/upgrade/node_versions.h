#ifndef CONCLAVE_CONTROLLER_UPGRADE_NODE_VERSIONS_H_
#define CONCLAVE_CONTROLLER_UPGRADE_NODE_VERSIONS_H_

#include <optional>
#include <string>
#include <vector>

#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// What the active controller knows about the program of one node.
struct NodeVersion {
  // Such as "broker 1".
  std::string name;
  // False if the node is down, or has not answered.
  bool has_answered = false;
  // The software release of the node; nullopt if unknown. For a broker, it comes from the last
  // registration.
  std::optional<Release> release = std::nullopt;
  // The feature level that the node has stored in all its online data directories.
  FeatureLevel stored_level = kFirstLevel;
  std::string problem = {};
};

// Lists the voters of `quorum` and all registered brokers.
std::vector<NodeVersion> ListNodeVersions(const MetadataImage& image,
                                          const v1::DescribeQuorumResponse& quorum,
                                          const BrokerAnswers& brokers,
                                          const ControllerAnswers& controllers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_UPGRADE_NODE_VERSIONS_H_
