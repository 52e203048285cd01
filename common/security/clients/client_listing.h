#ifndef CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_LISTING_H_
#define CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_LISTING_H_

#include <functional>
#include <string>

#include "common/base/types/time.h"
#include "common/security/clients/client_table.h"
#include "conclave/v1/clients.pb.h"

namespace conclave::security {

inline constexpr int kMaxListedClients = 2000;

// Returns the name of a topic. The result is empty if the topic does not exist, or if the caller
// may not describe it.
using VisibleTopicName = std::function<std::string(const ClientActivity::Topic&)>;

// Returns the response of one broker to `request`.
v1::ListClientsResponse ListClients(ClientTable& table, const v1::ListClientsRequest& request,
                                    MonotonicTime now, const VisibleTopicName& name_of);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_LISTING_H_
