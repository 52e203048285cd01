#ifndef CONCLAVE_BROKER_SERVER_GROUP_SHARE_GROUP_MONITOR_H_
#define CONCLAVE_BROKER_SERVER_GROUP_SHARE_GROUP_MONITOR_H_

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/image.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/group/share_group_health.h"
#include "broker/server/group/share_survey.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::broker {

// Reports the state of the share groups that one shard coordinates: to clients, for the metrics,
// and for the health of the cluster.
//
// Not thread-safe; use it on the executor of `peers`, and destroy it after that has stopped.
class ShareGroupMonitor {
 public:
  // Returns the committed state of all groups of the shard.
  using Images = std::function<std::vector<const group::GroupImage*>()>;

  ShareGroupMonitor(InterBrokerClient& peers, Images images, ProgressFinder find)
      : peers_(peers), images_(std::move(images)), find_(std::move(find)) {}

  // Asks the partition leaders for their current share state, and adds it to the coordinator's
  // response `stored`.
  void Complete(const std::string& group, const v1::DescribeShareOffsetsResponse& stored,
                std::function<void(v1::DescribeShareOffsetsResponse)> done) const;
  // Collects the status of all share partitions with stored progress; see SurveyShares(). Groups
  // with members come first.
  void SurveyAll(size_t max_ages, ShareSurveyDone done) const;

  // Starts to update findings() every ten seconds. Further calls do nothing.
  void Start();
  // Remembers the current counts of lost records as a baseline. Call this before the coordinator
  // gets the request, so that findings() includes the deleted or discarded records that the request
  // reports.
  void BeforeStore(const v1::StoreShareProgressRequest& request);
  const std::vector<v1::HealthFinding>& findings() const { return health_.findings(); }

 private:
  void ScheduleHealthCheck();

  InterBrokerClient& peers_;
  const Images images_;
  const ProgressFinder find_;
  ShareGroupHealth health_;
  bool is_started_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_SHARE_GROUP_MONITOR_H_
