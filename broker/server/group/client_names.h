#ifndef CONCLAVE_BROKER_SERVER_GROUP_CLIENT_NAMES_H_
#define CONCLAVE_BROKER_SERVER_GROUP_CLIENT_NAMES_H_

#include <string>

#include "common/network/rpc/request_context.h"

namespace conclave::broker {

// Returns the client id for the description of a group member. Like ClientHostOf(), it returns
// valid UTF-8 within the coordinator's length limit.

std::string ClientIdOf(const RequestContext& context);
// Returns the client's address without its port, such as "10.0.0.7" or "::1".
std::string ClientHostOf(const RequestContext& context);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_CLIENT_NAMES_H_
