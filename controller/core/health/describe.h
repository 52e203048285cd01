#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_DESCRIBE_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_DESCRIBE_H_

#include <functional>
#include <string>

#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Describes the topics in `request`, or all topics in the order of their names. The result has no
// offsets, because only partition leaders know them. The note of a partition also
// names the records that its replicas have set aside according to `reports`. A topic for which
// `is_visible` returns false counts as missing.
v1::DescribeTopicsResponse DescribeTopics(
    const MetadataImage& image, const v1::DescribeTopicsRequest& request,
    const ReplicaReports& reports = {},
    const std::function<bool(const std::string&)>& is_visible = [](const std::string&) {
      return true;
    });
v1::DescribeClusterResponse DescribeCluster(const MetadataImage& image);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_DESCRIBE_H_
