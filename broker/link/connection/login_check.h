#ifndef CONCLAVE_BROKER_LINK_CONNECTION_LOGIN_CHECK_H_
#define CONCLAVE_BROKER_LINK_CONNECTION_LOGIN_CHECK_H_

#include "absl/status/status.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// Returns INVALID_CONFIG if a cluster link cannot use these credentials and security settings. The
// message contains no secret.
absl::Status CheckLogin(const v1::LinkLogin& login);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_CONNECTION_LOGIN_CHECK_H_
