#ifndef CONCLAVE_CLIENT_ADMIN_CLIENT_WASTE_H_
#define CONCLAVE_CLIENT_ADMIN_CLIENT_WASTE_H_

#include <vector>

#include "conclave/v1/clients.pb.h"

namespace conclave::client {

// Finds inefficient usage patterns in a client's recent request rates. Returns an empty list for a
// client with very little traffic.
std::vector<v1::ClientWaste> FindWaste(const v1::ClientDescription& client);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_CLIENT_WASTE_H_
