#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_GROUP_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_GROUP_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "broker/group/assignor.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/group/types.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// What a member of a share group has sent. ShareHeartbeatRequest explains the fields.
struct ShareSubscription {
  std::set<std::string> topics;
  std::string client_id;
  std::string client_host;
  std::string rack_id;
  bool reads_all_partitions = false;

  friend bool operator==(const ShareSubscription&, const ShareSubscription&) = default;
};

struct ShareMember {
  // The member's topics and client details. They can be missing only while the log is replayed, or
  // while a batch is partly applied.
  std::optional<ShareSubscription> subscription;
  // The group epoch at which the member joined, or at which `assignment` last changed.
  GroupEpoch epoch;
  // The partitions that are assigned to the member; empty if the member reads all partitions.
  PartitionSet assignment;

  friend bool operator==(const ShareMember&, const ShareMember&) = default;
};

// The stored state of a share group (KIP-932).
struct ShareGroup {
  GroupEpoch epoch;
  // The time at which the epoch last increased. That also happens when the last member leaves.
  WallTime changed_at;
  std::map<std::string, ShareMember> members;
  std::map<PartitionId, SharePartitionState> partitions;
  // The number of stored offset ranges in all partitions of the group.
  size_t ranges = 0;

  friend bool operator==(const ShareGroup&, const ShareGroup&) = default;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_GROUP_H_
