#ifndef CONCLAVE_CONTROLLER_LINK_COPY_CHANGES_H_
#define CONCLAVE_CONTROLLER_LINK_COPY_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link_types.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Stores the new states that leaders have sent for their linked partitions. Each partition gets its
// own result. A rewind (a truncation to match the source cluster) raises the leader epoch in the
// same batch.
Change<v1::UpdateLinkResponse> ChangeCopies(const MetadataImage& image,
                                            const v1::UpdateLinkRequest& request, Now now);

// Promotes read-only mirror topics to writable topics, all in one batch. Returns
// INVALID_UPDATE_VERSION if the link or a partition has changed since the broker has checked it.
absl::StatusOr<Change<v1::UpdateLinkResponse>> PromoteTopics(
    const MetadataImage& image, const v1::LinkRecord& link,
    const v1::UpdateLinkRequest::Promotion& promotion, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_COPY_CHANGES_H_
