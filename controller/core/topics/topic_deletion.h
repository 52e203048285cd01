#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_DELETION_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_DELETION_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/topics/topic_creation.h"

namespace conclave::controller {

// Deletes topics. Each name gets its own result, in the order of the request.
//
// From kUndeleteLevel on, a deletion only hides the topic from clients and frees its name. The
// brokers keep replicating it until it is purged; see topic_purge.h. A broker deletes the replicas
// of a purged topic when it receives the record. A stopped broker does so after its next start.
Change<v1::DeleteTopicsResponse> DeleteTopics(const MetadataImage& image,
                                              const ReplicaReports& reports,
                                              const v1::DeleteTopicsRequest& request,
                                              Requester requester, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_DELETION_H_
