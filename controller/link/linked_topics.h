#ifndef CONCLAVE_CONTROLLER_LINK_LINKED_TOPICS_H_
#define CONCLAVE_CONTROLLER_LINK_LINKED_TOPICS_H_

#include "absl/status/status.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/link_types.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Creates or updates mirror topics to match the source cluster, or converts existing topics into
// mirrors. Each topic gets its own result.
Change<v1::UpdateLinkResponse> FollowTopics(const MetadataImage& image,
                                            const ReplicaReports& reports,
                                            const v1::LinkRecord& link,
                                            const v1::UpdateLinkRequest& request, Now now);

// These functions return POLICY_VIOLATION if a client tries to change something that a link takes
// from its source.
absl::Status CheckNotFollowed(const MetadataImage& image, const v1::AlterConfigsRequest& request);
absl::Status CheckNotFollowed(const MetadataImage& image,
                              const v1::CreatePartitionsRequest& request);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_LINKED_TOPICS_H_
