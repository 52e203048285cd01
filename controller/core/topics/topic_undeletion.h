#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_UNDELETION_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_UNDELETION_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Makes a deleted topic visible again. Errors:
//   UNKNOWN_TOPIC_OR_PARTITION  no deleted topic had the name, or the topic has been purged
//   INVALID_REQUEST             several deleted topics had the name, and the request has no id
//   TOPIC_ALREADY_EXISTS, INVALID_TOPIC  the topic cannot get the requested name
//   INVALID_PARTITIONS          the cluster would have too many partitions
//   POLICY_VIOLATION            records may be missing, and the request lacks `allow_loss`
absl::StatusOr<Change<v1::UndeleteTopicResponse>> UndeleteTopic(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::UndeleteTopicRequest& request, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_UNDELETION_H_
