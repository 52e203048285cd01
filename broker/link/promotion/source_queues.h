#ifndef CONCLAVE_BROKER_LINK_PROMOTION_SOURCE_QUEUES_H_
#define CONCLAVE_BROKER_LINK_PROMOTION_SOURCE_QUEUES_H_

#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/promotion/promotion_obstacles.h"
#include "broker/link/sync/destination_cluster.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// A share group of the source. The result of a failed job is in its topic for dead letters, and a
// redrive sends the job back from there. These topics must therefore accept writes in the same
// cluster, or the link would copy the progress of jobs that stay behind.
struct SourceQueue {
  std::string name;
  // The topics that the group reads, and that a link of this cluster copies or has promoted.
  std::set<std::string> topics = {};
  // The setting at the source; empty if the group has no topic for dead letters there.
  std::string dead_letter_topic = {};
  // After an error, the fields above may be incomplete.
  absl::Status error = {};
};

using SourceQueues = std::map<std::string, SourceQueue>;

// Returns the share groups that the link selects, including those that were used in this cluster.
Future<absl::StatusOr<SourceQueues>> ReadSourceQueues(const LinkClusters& ends);

// Checks that a planned promotion of the topics `promoted` moves the whole queue or no part of it,
// and that the queue keeps its failed jobs here. For an ignored queue, only an error of the source
// becomes a warning.
void CheckQueuePromotion(const MetadataImage& image, const v1::LinkRecord& link,
                         const SourceQueue& queue, const std::set<std::string>& promoted,
                         bool is_ignored, PromotionObstacles& found);

// Checks that the queue can write its dead letters here, if it moves without a promotion.
void CheckQueueMove(const MetadataImage& image, const SourceQueue& queue,
                    PromotionObstacles& found);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_PROMOTION_SOURCE_QUEUES_H_
