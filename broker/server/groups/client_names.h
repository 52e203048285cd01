#ifndef CONCLAVE_BROKER_SERVER_GROUPS_CLIENT_NAMES_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_CLIENT_NAMES_H_

#include <string>

#include "common/network/rpc/request_context.h"

namespace conclave::broker {

// The names under which a group shows the sender of a request. Both are valid UTF-8, and short
// enough for the coordinator.

std::string ClientIdOf(const RequestContext& context);
// Returns the client's address without its port, such as "10.0.0.7" or "::1".
std::string ClientHostOf(const RequestContext& context);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_CLIENT_NAMES_H_
