#ifndef CONCLAVE_BROKER_LINK_SYNC_GROUP_SETTINGS_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_GROUP_SETTINGS_SYNC_H_
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/executor/future.h"

namespace conclave::link {

struct GroupOmissions {
  // Each text names a setting in which the clusters differ.
  std::vector<std::string> texts;
  // The groups that have a topic for dead letters at the source, but none here.
  std::set<std::string> discarding;
};

// Gives groups the settings that are set for them at the source, unless they are in use here. It
// removes no setting. Returns the settings that it could not copy.
Future<absl::StatusOr<GroupOmissions>> SyncGroupSettings(const LinkClusters& ends,
                                                         const MirroredGroups& groups);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_GROUP_SETTINGS_SYNC_H_
