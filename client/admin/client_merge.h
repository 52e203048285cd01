#ifndef CONCLAVE_CLIENT_ADMIN_CLIENT_MERGE_H_
#define CONCLAVE_CLIENT_ADMIN_CLIENT_MERGE_H_

#include <map>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "conclave/v1/clients.pb.h"

namespace conclave::client {

using ClientsByBroker = std::map<BrokerId, absl::StatusOr<v1::ListClientsResponse>>;

// Sums each client's activity over all brokers, and adds the inefficient behaviors that FindWaste()
// finds. Sorts the clients, and the topics of each client, by descending load. Returns an error if
// all brokers have failed.
absl::StatusOr<v1::ListClientsResponse> MergeClients(const ClientsByBroker& answers);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_CLIENT_MERGE_H_
