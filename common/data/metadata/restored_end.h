#ifndef CONCLAVE_COMMON_DATA_METADATA_RESTORED_END_H_
#define CONCLAVE_COMMON_DATA_METADATA_RESTORED_END_H_

#include <cstdint>
#include <optional>

#include "common/base/types/ids.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {

// Where a partition ended when its cluster was restored from a bucket. New records get the offsets
// from there on, which the old cluster may have used for other records.
struct RestoredEnd {
  // The first leader epoch of the restored partition. It identifies the restore.
  LeaderEpoch restore_epoch;
  Offset offset;
  // Where one group stood at the consistent cut; nullopt if the restore has used no cut.
  std::optional<Offset> group_offset = std::nullopt;
  // See v1::GroupPositions::Position.
  std::optional<uint32_t> progress_checksum = std::nullopt;
  // The number of restored partitions of the topic.
  int32_t partitions = 0;
  Offset log_start = {};
  // The leader epoch that belongs to `group_offset`; -1 if it is unknown.
  LeaderEpoch group_epoch{-1};
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_RESTORED_END_H_
