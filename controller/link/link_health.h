#ifndef CONCLAVE_CONTROLLER_LINK_LINK_HEALTH_H_
#define CONCLAVE_CONTROLLER_LINK_LINK_HEALTH_H_

#include "conclave/v1/link.pb.h"

namespace conclave::controller {

// Derives the field `findings` from the other fields.
void AddLinkFindings(v1::LinkStatus& status);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_LINK_HEALTH_H_
