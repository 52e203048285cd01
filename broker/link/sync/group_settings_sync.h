#ifndef CONCLAVE_BROKER_LINK_SYNC_GROUP_SETTINGS_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_GROUP_SETTINGS_SYNC_H_
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/executor/future.h"

namespace conclave::link {

// Gives groups the settings that are set for them at the source, unless they are in use here. It
// removes no setting. Returns a text for each setting that it could not copy. For a group that is
// in use here, it reports only a missing topic for dead letters.
Future<absl::StatusOr<std::vector<std::string>>> SyncGroupSettings(const LinkClusters& ends,
                                                                   const MirroredGroups& groups);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_GROUP_SETTINGS_SYNC_H_
