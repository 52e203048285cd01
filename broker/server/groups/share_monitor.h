#ifndef CONCLAVE_BROKER_SERVER_GROUPS_SHARE_MONITOR_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_SHARE_MONITOR_H_

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/image.h"
#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/groups/share_health.h"
#include "broker/server/groups/share_survey.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::broker {

// Reports the state of the share groups that one shard coordinates: to clients, for the metrics,
// and for the health of the cluster.
//
// Not thread-safe; use it on the executor of `peers`, and destroy it after that has stopped.
class ShareMonitor {
 public:
  // Returns the committed state of all groups of the shard.
  using Images = std::function<std::vector<const group::GroupImage*>()>;

  ShareMonitor(PeerCaller& peers, Images images, ProgressFinder find)
      : peers_(peers), images_(std::move(images)), find_(std::move(find)) {}

  // Adds what only the leaders know to the response of a coordinator.
  void Complete(const std::string& group, const v1::DescribeShareOffsetsResponse& stored,
                std::function<void(v1::DescribeShareOffsetsResponse)> done) const;
  // Calls SurveyShares() for all partitions with progress. Groups with members come first.
  void SurveyAll(size_t max_ages, ShareSurveyDone done) const;

  // Starts to update findings() every ten seconds. Further calls do nothing.
  void Start();
  // Call this before the coordinator gets the request, so that findings() misses no loss in it.
  void BeforeStore(const v1::StoreShareProgressRequest& request);
  const std::vector<v1::HealthFinding>& findings() const { return health_.findings(); }

 private:
  void ScheduleHealthCheck();

  PeerCaller& peers_;
  const Images images_;
  const ProgressFinder find_;
  ShareHealth health_;
  bool is_started_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_SHARE_MONITOR_H_
