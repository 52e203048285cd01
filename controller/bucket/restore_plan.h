#ifndef CONCLAVE_CONTROLLER_BUCKET_RESTORE_PLAN_H_
#define CONCLAVE_CONTROLLER_BUCKET_RESTORE_PLAN_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/internal/tier_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Plans the records that bring the backup of another cluster into a new one. The topics keep their
// ids, and are placed on the present brokers. Users that exist already stay as they are.
//
// After a controller failover, only some of the batches may be committed. The first batch therefore
// marks the restore as unfinished, so that no partition is served. The last batch removes the mark.
// A second plan continues an unfinished restore.
class RestorePlan {
 public:
  // `reports` must outlive this object.
  RestorePlan(MetadataImage image, const ReplicaReports& reports, Now now)
      : image_(std::move(image)), reports_(reports), now_(now) {}

  // Builds the metadata batches of the restore. Returns an error if a topic cannot be created, or
  // if the backup is invalid. Call this once.
  absl::StatusOr<Batches> Make(v1::BucketRecord bucket, const v1::ReportBucketRequest& request);

 private:
  // Validates the batches by applying them to `image_`, and adds them to the result.
  absl::Status Add(Batches batches);
  absl::Status AddRecord(v1::MetadataRecord record);
  absl::Status AddBucket(const v1::BucketRecord& bucket);
  // Removes the topics that clients have created in the new cluster, such as __consumer_offsets.
  absl::Status PurgeOtherTopics(const v1::MetadataBackup& backup);
  absl::Status AddRestoredEnds(const v1::ReportBucketRequest& request, int32_t leader_epoch);
  absl::Status AddSettingsAndUsers(const v1::MetadataBackup& backup, Random& random);
  absl::Status AddAllTopics(const v1::MetadataBackup& backup, int32_t leader_epoch, Random& random);
  absl::Status AddTopics(const std::vector<const v1::TopicBackup*>& topics, int32_t leader_epoch,
                         Random& random);

  // Adds the partitions that did not fit into the batch that created the topic.
  absl::Status AddPartitions(const v1::TopicBackup& topic, int32_t leader_epoch, Random& random);

  MetadataImage image_;
  const ReplicaReports& reports_;
  const Now now_;
  Batches batches_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BUCKET_RESTORE_PLAN_H_
