#ifndef CONCLAVE_CLIENT_ADMIN_BROKER_ANSWERS_H_
#define CONCLAVE_CLIENT_ADMIN_BROKER_ANSWERS_H_

#include <map>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::client {

// The answer of each active broker to DescribeBroker, or the error of the call.
using BrokerAnswers = std::map<BrokerId, absl::StatusOr<v1::DescribeBrokerResponse>>;

// Sends `request` to all active brokers of `cluster` at the same time. Fenced brokers are not asked
// and are missing in the result, because they lead no partitions. `done` is called once, on the
// executor, unless the executor stops before. The transport and the executor must outlive the
// calls.
void AskBrokers(const v1::DescribeClusterResponse& cluster, v1::DescribeBrokerRequest request,
                MonotonicTime deadline, Transport& transport, Executor& executor,
                absl::AnyInvocable<void(BrokerAnswers)> done);

// Returns the addresses of the brokers that are not fenced. Only these lead partitions.
std::map<BrokerId, std::string> UnfencedBrokers(const v1::DescribeClusterResponse& cluster);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_BROKER_ANSWERS_H_
