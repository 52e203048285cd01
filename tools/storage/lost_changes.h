#ifndef CONCLAVE_TOOLS_STORAGE_LOST_CHANGES_H_
#define CONCLAVE_TOOLS_STORAGE_LOST_CHANGES_H_

#include <string>

#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// These functions compare the metadata that a broker has `stored` with all `topics` of controllers
// that lack some of its changes. They return indented lines for an operator, or "" if there are
// none.

// Returns one line for each topic whose settings would delete records: the command that prevents
// this.
std::string CommandsToKeepRecords(const MetadataImage& stored,
                                  const v1::DescribeTopicsResponse& topics);

// Returns such commands for the cluster's defaults for topics, and for the retention of committed
// offsets.
std::string CommandsToKeepDefaults(const MetadataImage& stored, BrokerId broker,
                                   const v1::DescribeSettingsResponse& settings);

// Returns one line for each topic with replicas on `broker` that the controllers do not assign to
// it. It leaves out the `deleted` topics, which the controllers still keep.
std::string UnassignedReplicas(const MetadataImage& stored, BrokerId broker,
                               const v1::DescribeTopicsResponse& topics,
                               const v1::ListDeletedTopicsResponse& deleted = {});

// Returns the commands that bring back the topics which only the controllers regard as deleted.
std::string CommandsToUndelete(const MetadataImage& stored,
                               const v1::ListDeletedTopicsResponse& deleted);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_STORAGE_LOST_CHANGES_H_
