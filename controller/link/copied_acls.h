#ifndef CONCLAVE_CONTROLLER_LINK_COPIED_ACLS_H_
#define CONCLAVE_CONTROLLER_LINK_COPIED_ACLS_H_

#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link_types.pb.h"
#include "conclave/v1/security.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Replaces the ACLs that the link has copied for the resources of the request. Each resource gets
// its own result, and gets all its changes or none. ACLs that operators have created stay.
Change<v1::UpdateLinkResponse> ReplaceCopiedAcls(const MetadataImage& image,
                                                 const v1::LinkRecord& link,
                                                 const v1::UpdateLinkRequest& request, Now now);

// Adds records that take the DENY ACLs of an operator's request away from the links that have
// copied them. They then stay when the source removes its own.
void AdoptCopiedDenials(const MetadataImage& image, const v1::CreateAclsRequest& request, Now now,
                        Batches& batches);

// Adds records to an operator's removal of ACLs, so that no link copies the ALLOW ACLs again.
void RememberRemovedPermissions(const MetadataImage& image, Batches& batches);

// Sets the field `copying_links`.
void NameCopyingLinks(const MetadataImage& image, v1::DeleteAclsResponse& response);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_COPIED_ACLS_H_
