#ifndef CONCLAVE_BROKER_GROUP_STALE_OFFSET_CORRECTOR_H_
#define CONCLAVE_BROKER_GROUP_STALE_OFFSET_CORRECTOR_H_

#include <set>
#include <string>
#include <utility>

#include "broker/group/group_runtime.h"
#include "broker/group/image.h"
#include "broker/group/member_lookup.h"
#include "broker/group/records.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// Protects a consumer group when its offsets now point to different records: after a Truncation,
// and after the undelete of a topic whose name another topic may have had meanwhile.
//
// The remedy is always the same. The coordinator first removes the members that use Kafka's
// protocols, so that they fetch the offsets again. Then it stores the corrected offsets. In the
// other order, a new coordinator could find nothing to correct, and would keep the members. Native
// members stay, because they check the ids of the cluster and of the topic themselves.
class StaleOffsetCorrector {
 public:
  // The references must outlive this object.
  StaleOffsetCorrector(GroupRuntime& runtime, const MemberLookup& members)
      : runtime_(runtime), members_(members) {}

  // Lowers the committed offsets that lie beyond a log truncation, in memory, before the
  // coordinator loads `groups`. No client then sees the old offsets, even if the coordinator cannot
  // append.
  void LowerBeforeLoad(GroupImage& groups);
  // Corrects a group's stale offsets, after removing its members that use Kafka's protocols. Call
  // this after each change of the topics. Set `after_load` before the coordinator serves its first
  // request, and after a failed append: it then also stores the result of LowerBeforeLoad(). The
  // lowered offsets must reach the backup, in case the cluster is restored again.
  void Correct(const std::string& group, bool after_load, Now now);

 private:
  // Moves a committed offset into a restored or truncated log. Returns true if it has
  // changed `stored`.
  bool FitIntoLog(const std::string& group, const PartitionId& id, StoredOffset& stored);

  GroupRuntime& runtime_;
  const MemberLookup& members_;
  std::set<std::pair<std::string, PartitionId>> lowered_before_load_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_STALE_OFFSET_CORRECTOR_H_
