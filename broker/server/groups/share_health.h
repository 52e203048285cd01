#ifndef CONCLAVE_BROKER_SERVER_GROUPS_SHARE_HEALTH_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_SHARE_HEALTH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/server/groups/share_status.h"
#include "broker/share/progress.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Finds the problems of share groups in repeated surveys: dead letters that cannot be written, and
// unfinished records that were deleted or discarded within the last hour. It remembers
// only the partitions of the last survey, and the newly watched ones. Not thread-safe.
class ShareHealth {
 public:
  // Notes the totals of a partition that no survey has seen yet. Otherwise the losses before its
  // first survey would count as old ones.
  void Watch(const std::string& group, const PartitionId& id, const share::Totals& totals);
  // `statuses` must contain all partitions of all share groups that this shard coordinates.
  void Update(const std::vector<ShareStatus>& statuses, MonotonicTime now);

  // Each problem has one finding for each affected group, but at most five.
  const std::vector<v1::HealthFinding>& findings() const { return findings_; }

 private:
  struct Total {
    void Set(int64_t next, MonotonicTime now);
    bool HasGrownRecently(MonotonicTime now) const;

    int64_t value = 0;
    // Absent: the value has not grown since the first survey.
    std::optional<MonotonicTime> grown_at = std::nullopt;
  };
  struct Losses {
    Total deleted;
    Total discarded;
    // The survey that was running at the call of Watch() may lack the partition.
    bool is_new = false;
  };

  std::map<std::pair<std::string, PartitionId>, Losses> losses_;
  std::vector<v1::HealthFinding> findings_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_SHARE_HEALTH_H_
