#ifndef CONCLAVE_CONTROLLER_LINK_LINK_HEALTH_H_
#define CONCLAVE_CONTROLLER_LINK_LINK_HEALTH_H_

#include "conclave/v1/link.pb.h"

namespace conclave::controller {

// Finds the health problems of a cluster link in `status`, and adds them to `status.findings`.
void AddLinkFindings(v1::LinkStatus& status);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_LINK_HEALTH_H_
