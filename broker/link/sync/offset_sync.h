#ifndef CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_
#define CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/sync/local_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"

namespace conclave::link {

// A group of the source, and what this cluster has of it after a round of SyncOffsets().
struct CopiedGroup {
  struct Position {
    int64_t at_source = 0;
    std::optional<int64_t> here = std::nullopt;
    // True if a client of this cluster has committed the offset.
    bool has_moved = false;
    // See SourceGroup::Commit.
    std::optional<int64_t> finished_after = std::nullopt;
  };

  bool HasMoved() const;

  // After an error, the other fields may be incomplete.
  absl::Status error;
  bool is_share_group = false;
  bool has_members_at_source = false;
  bool has_members_here = false;
  // See CopyOffsetsResponse.has_other_topics.
  bool has_other_topics = false;
  // The key has the name of the topic and the number of the partition.
  std::map<std::pair<std::string, int32_t>, Position> positions;
};

using CopiedGroups = std::map<std::string, CopiedGroup>;

// Copies the committed offsets in `topics`, but at most up to the high watermark of each copy.
// Returns the groups that have such offsets or an error. It can lower only offsets that are in
// `previous`, the result of the last round. With `requires_stable`, an open transaction is an
// error.
Future<absl::StatusOr<CopiedGroups>> SyncOffsets(const LinkEnds& ends, const LinkedTopics& topics,
                                                 const CopiedGroups& previous,
                                                 bool requires_stable);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_OFFSET_SYNC_H_
