#ifndef CONCLAVE_BROKER_SERVER_GROUP_SHARE_GROUP_HEALTH_H_
#define CONCLAVE_BROKER_SERVER_GROUP_SHARE_GROUP_HEALTH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/server/group/share_status.h"
#include "broker/share/progress.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Finds the problems of share groups in repeated surveys: groups without progress, groups whose
// surveys keep failing, dead letters that cannot be written, and unfinished records that were
// deleted or discarded within the last hour. It remembers only the partitions of the last survey,
// and the newly watched ones. Not thread-safe.
class ShareGroupHealth {
 public:
  // Stores the initial counts of deleted and discarded records for a partition that Update() has
  // not seen yet. Without this baseline, records lost before the first Update() would not be
  // reported.
  void Watch(const std::string& group, const PartitionId& id, const share::Totals& totals);
  // Recomputes findings(). `statuses` must contain all partitions of all share groups that this
  // shard coordinates.
  void Update(const std::vector<ShareStatus>& statuses, MonotonicTime now);

  // Returns the health warnings. Each kind of problem is reported once per affected group, for at
  // most five groups.
  const std::vector<v1::HealthFinding>& findings() const { return findings_; }

 private:
  struct Total {
    void Set(int64_t next, MonotonicTime now);
    bool HasGrownRecently(MonotonicTime now) const;

    int64_t value = 0;
    // When `value` last increased; nullopt if it has not increased since it was first observed.
    std::optional<MonotonicTime> grown_at = std::nullopt;
  };
  struct Losses {
    Total deleted;
    Total discarded;
    // True if Watch() has just added the partition. The next Update() keeps the entry even if its
    // statuses, which may have been collected earlier, lack the partition.
    bool is_new = false;
    // The time since which all surveys of the partition have failed.
    std::optional<MonotonicTime> unknown_since = std::nullopt;
  };

  struct Activity {
    // A sum of finished and delayed records, which has been the same since `since`.
    int64_t handled = 0;
    MonotonicTime since;
    bool has_waiting = false;
    bool has_locks = false;
  };

  void UpdateActivities(const std::vector<ShareStatus>& statuses, MonotonicTime now);
  bool IsStuck(const ShareStatus& status, MonotonicTime now) const;

  std::map<std::pair<std::string, PartitionId>, Losses> losses_;
  // By group and topic, for those with waiting records.
  std::map<std::pair<std::string, std::string>, Activity> activities_;
  std::vector<v1::HealthFinding> findings_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_SHARE_GROUP_HEALTH_H_
