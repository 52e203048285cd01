#ifndef CONCLAVE_CONTROLLER_LINK_LINK_CHANGES_H_
#define CONCLAVE_CONTROLLER_LINK_LINK_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// These functions decide the requests that change links (docs/decisions/0081-links.md). The
// comments in link.proto and link_updates.proto explain the rules and the errors.

absl::StatusOr<Change<v1::AlterLinkResponse>> AlterLink(const MetadataImage& image,
                                                        const v1::AlterLinkRequest& request,
                                                        Now now);
absl::StatusOr<Change<v1::RepairLinkResponse>> RepairLink(const MetadataImage& image,
                                                          const v1::RepairLinkRequest& request,
                                                          Now now);
absl::StatusOr<Change<v1::DeleteLinkResponse>> DeleteLink(const MetadataImage& image,
                                                          const v1::DeleteLinkRequest& request,
                                                          Now now);
absl::StatusOr<Change<v1::UpdateLinkResponse>> UpdateLink(const MetadataImage& image,
                                                          const ReplicaReports& reports,
                                                          const v1::UpdateLinkRequest& request,
                                                          Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_LINK_CHANGES_H_
