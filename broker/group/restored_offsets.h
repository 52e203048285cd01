#ifndef CONCLAVE_BROKER_GROUP_RESTORED_OFFSETS_H_
#define CONCLAVE_BROKER_GROUP_RESTORED_OFFSETS_H_

#include <map>
#include <string>
#include <vector>

#include "broker/group/group_runtime.h"
#include "broker/group/image.h"
#include "broker/group/present_members.h"
#include "broker/group/topic_view.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// Lowers the committed offsets that a restore from a bucket has brought back, if they are beyond
// the restored end of their partition. New records get the offsets in between, and the group would
// skip them (docs/decisions/0080-tiers-in-the-broker.md).
class RestoredOffsets {
 public:
  // Changes the image that a coordinator is about to load, so that no client sees the old offsets,
  // even if the coordinator cannot append. For each changed group, it returns a line for the log.
  std::vector<std::string> Lower(GroupImage& groups, const TopicView& topics);

  // Writes the lowered offsets that the group has not replaced since. A second restore needs them
  // in the backup, because it does not know the ends of the first one. Also removes Kafka's
  // members, which may have survived the old cluster and would go on at their old positions. Native
  // clients refuse a cluster with another id. Call this before the coordinator serves its first
  // request, and after a failed append.
  void Store(GroupRuntime& runtime, const PresentMembers& members, const std::string& group,
             Now now) const;

 private:
  std::map<std::string, std::vector<PartitionId>> lowered_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_RESTORED_OFFSETS_H_
