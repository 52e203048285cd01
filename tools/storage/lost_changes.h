#ifndef CONCLAVE_TOOLS_STORAGE_LOST_CHANGES_H_
#define CONCLAVE_TOOLS_STORAGE_LOST_CHANGES_H_

#include <string>

#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// These functions are for controllers that have lost metadata changes. They compare a broker's
// `stored` metadata with the `topics` that the controllers report. They return indented lines for
// an operator, or "" if there are none.

// Returns a 'conclave topic alter' command for each topic whose settings at the controllers would
// delete records that the `stored` settings keep.
std::string CommandsToKeepRecords(const MetadataImage& stored,
                                  const v1::DescribeTopicsResponse& topics);

// Returns the 'conclave config set' command that prevents outdated cluster settings from deleting
// data. It covers the topic defaults and the retention of committed offsets.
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
