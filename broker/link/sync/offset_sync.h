#ifndef CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/sync/destination_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"

namespace conclave::link {

// A group of the source, and its state in this cluster after a round of SyncOffsets().
struct MirroredGroup {
  struct Position {
    int64_t at_source = 0;
    std::optional<int64_t> here = std::nullopt;
    // True if a client of this cluster has committed the offset.
    bool has_moved = false;
    // For a share group: the number of records after its start offset that need no further delivery
    // at the source.
    std::optional<int64_t> finished_after = std::nullopt;
  };

  bool HasMoved() const;

  // The result of copying the group's offsets. After an error, the other fields may be incomplete.
  absl::Status error;
  bool is_share_group = false;
  bool has_members_at_source = false;
  bool has_members_here = false;
  // True if the group has offsets in topics that the link does not mirror, or has made its own
  // progress in this cluster.
  bool has_other_topics = false;
  // The group's offsets in both clusters, by topic name and partition number.
  std::map<std::pair<std::string, int32_t>, Position> positions;
};

using MirroredGroups = std::map<std::string, MirroredGroup>;

// Copies the committed offsets in `topics`, but at most up to the high watermark of each mirror.
// Returns the groups that have such offsets or an error. It can lower only offsets that are in
// `previous`, the result of the last round. With `requires_stable`, an open transaction is an
// error.
Future<absl::StatusOr<MirroredGroups>> SyncOffsets(const LinkClusters& ends,
                                                   const LinkedTopics& topics,
                                                   const MirroredGroups& previous,
                                                   bool requires_stable);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_
