#ifndef CONCLAVE_CLIENT_ADMIN_CLUSTER_CALLER_H_
#define CONCLAVE_CLIENT_ADMIN_CLUSTER_CALLER_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/method.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::client {

// Sends requests that any node can answer, like FailoverCaller. It also learns the addresses of all
// brokers, so that it can ask another one even if it was given only one address.
//
// Thread-safe. The transport and the executor must outlive the calls.
class ClusterCaller {
 public:
  struct Options {
    std::vector<std::string> bootstrap;
    // `timeout` limits a request with all its retries. `attempt_timeout` limits one attempt.
    Duration timeout;
    Duration attempt_timeout;
  };

  ClusterCaller(const Options& options, Transport& transport, Executor& executor);

  // Sends a request to any node, with failover to other nodes until `deadline`.
  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, Request request, Repeatable repeatable,
            MonotonicTime deadline, FailoverCaller::Done<Response> done) {
    if (!options_error_.ok()) {
      return executor_.Post(
          [done = std::move(done), error = options_error_]() mutable { done(error); });
    }
    LearnBrokers();
    caller_.Call<Request, Response>(method, std::move(request), repeatable, deadline,
                                    std::move(done));
  }

  // Finds the cluster's id, and the ids, addresses and states of its brokers. This needs no
  // permission: if the user may not describe the cluster, a broker lists the active brokers.
  void FindBrokers(MonotonicTime deadline, FailoverCaller::Done<v1::DescribeClusterResponse> done);

 private:
  struct Brokers;

  // Fetches the addresses of all brokers in the background, unless they are known already.
  void LearnBrokers();

  const absl::Status options_error_;
  const Duration attempt_timeout_;
  Transport& transport_;
  Executor& executor_;
  const std::shared_ptr<Brokers> brokers_;
  FailoverCaller caller_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_CLUSTER_CALLER_H_
