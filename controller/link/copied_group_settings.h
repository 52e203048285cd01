#ifndef CONCLAVE_CONTROLLER_LINK_COPIED_GROUP_SETTINGS_H_
#define CONCLAVE_CONTROLLER_LINK_COPIED_GROUP_SETTINGS_H_

#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Sets the settings that a link has read for groups. Each group gets its own result. The topic for
// dead letters must belong to the link, or the source could make brokers write to any topic here.
Change<v1::UpdateLinkResponse> CopyGroupSettings(MetadataImage image, const v1::LinkRecord& link,
                                                 const v1::UpdateLinkRequest& request, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_COPIED_GROUP_SETTINGS_H_
