#ifndef CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/sync/destination_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"

namespace conclave::link {

// A group of the source, and its state in this cluster after a round of StoreOffsets().
struct MirroredGroup {
  struct Position {
    int64_t at_source = 0;
    std::optional<int64_t> here = std::nullopt;
    // True if a client of this cluster has committed the offset.
    bool has_moved = false;
    // For a share group: the number of records after its start offset that need no further delivery
    // at the source.
    std::optional<int64_t> finished_after = std::nullopt;
    // See SourceGroup::Commit.
    bool is_unknown = false;
    std::optional<int64_t> lowered_from = std::nullopt;
    // A hash of the metadata that the link has last stored with `here`.
    std::optional<size_t> stored_metadata = std::nullopt;
  };

  bool HasMoved() const;

  // The result of copying the group's offsets. After an error, the other fields may be incomplete.
  absl::Status error;
  bool is_share_group = false;
  bool can_have_settings = false;
  bool has_members_at_source = false;
  // True if no member has ever joined the group at the source.
  bool has_only_offsets = false;
  bool has_members_here = false;
  // True if the group has offsets in topics that the link does not mirror, or has made its own
  // progress in this cluster.
  bool has_other_topics = false;
  // The group's offsets in both clusters, by topic name and partition number.
  std::map<SourcePartition, Position> positions;
  // The offsets in promoted topics that are lower here than at the source. The link does not copy
  // them.
  std::map<SourcePartition, Position> left_behind;
};

using MirroredGroups = std::map<std::string, MirroredGroup>;

// Returns the selected groups that have offsets in `topics`, or an error. With `requires_stable`,
// an open transaction is an error.
Future<absl::StatusOr<SourceGroups>> ReadLinkedGroups(const LinkClusters& ends,
                                                      const LinkedTopics& topics,
                                                      bool requires_stable);

// The references must outlive the future of StoreOffsets().
struct OffsetRound {
  // The topics of all offsets in `newest`, which may include promoted ones.
  const LinkedTopics& topics;
  const MirrorReports& copies;
  const SourceGroups& newest;
  // The offsets to store. An offset that only `newest` has stays as it is here; if there is none,
  // the group gets the log start. Without an offset, a consumer could jump to the end.
  const SourceGroups& usable;
  // The result of the last round. Only offsets that are unchanged since then can be lowered.
  const MirroredGroups& previous;
  // The result of the last round, even if it is newer than `newest`; nullptr if there is none.
  const MirroredGroups* last = nullptr;
};

// Stores offsets in this cluster, at most up to the high watermark of each mirror. Returns the
// state of the groups in `round.newest`.
Future<MirroredGroups> StoreOffsets(const LinkClusters& ends, OffsetRound round);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_
