#ifndef CONCLAVE_BROKER_GROUP_TRUNCATIONS_H_
#define CONCLAVE_BROKER_GROUP_TRUNCATIONS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "broker/group/share/share_partition_state.h"
#include "broker/group/topic_view.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// Describes the truncation of a partition by a restore from the bucket or by a cluster link. Other
// records now get these offsets, and a group that kept its position would skip them. A partition
// that was lost and then added again counts as truncated to offset 0.
struct Truncation {
  enum class Cause { kRestore, kLink, kLostPartition };

  Cause cause;
  // The first leader epoch after the truncation.
  LeaderEpoch epoch;
  // The log end offset after the truncation, or the group's offset at the consistent cut. Greater
  // committed offsets are lowered to `end`.
  Offset end;
  // The leader epoch for a lowered position that does not keep its own.
  LeaderEpoch end_epoch;
  // True if the log has no records before `end`.
  bool is_log_start = false;

  // Returns the leader epoch of a position that had the epoch `own`, and is lowered to `end`.
  //
  // The position keeps its epoch, because an unclean election may have replaced records below
  // `end`, and only that epoch makes the group go back to them. At the log start, the group cannot
  // skip a record, and an old epoch could lead a consumer out of the log.
  LeaderEpoch EpochOfLowered(LeaderEpoch own) const {
    return is_log_start || own < LeaderEpoch(0) ? end_epoch : own;
  }
};

// Returns the partition's truncations after the leader epoch `known`: at most the last one for each
// cause. For a share group, pass its `progress`.
std::vector<Truncation> TruncationsAfter(const TopicView& topics, const std::string& group,
                                         const PartitionId& id, LeaderEpoch known,
                                         const share::Progress* progress = nullptr);

// Returns the cause for a log message, such as "a restore".
const char* ToString(Truncation::Cause cause);

// Returns the first leader epoch after the partition's last truncation; 0 if there was none. New
// offset commits store it as `truncation_epoch`.
LeaderEpoch EpochOfLastTruncation(const TopicView& topics, const PartitionId& id);

// Returns the leader epoch to store with an offset that a Kafka client has committed with `epoch`.
// That is the partition's present epoch if the log has lost no committed record since `epoch`.
// Otherwise it is `epoch`, so that the next consumer notices the truncation (KIP-320).
//
// Sarama repeats the epoch that it has fetched at its start with all later offsets. After any
// election, such a commit would look as if it had read truncated records.
LeaderEpoch ConfirmedEpoch(const TopicView& topics, const PartitionId& id, LeaderEpoch epoch);

// Returns a checksum of the offsets that a share group has finished. Backups store it, so the
// calculation must never change.
uint32_t ChecksumOfProgress(const share::Progress& progress);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_TRUNCATIONS_H_
