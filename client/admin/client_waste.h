#ifndef CONCLAVE_CLIENT_ADMIN_CLIENT_WASTE_H_
#define CONCLAVE_CLIENT_ADMIN_CLIENT_WASTE_H_

#include <vector>

#include "conclave/v1/clients.pb.h"

namespace conclave::client {

// Returns the wasteful behaviors that the recent rates of a client show. A client that is too slow
// to matter has none.
std::vector<v1::ClientWaste> FindWaste(const v1::ClientDescription& client);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_CLIENT_WASTE_H_
