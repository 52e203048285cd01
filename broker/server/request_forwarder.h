#ifndef CONCLAVE_BROKER_SERVER_REQUEST_FORWARDER_H_
#define CONCLAVE_BROKER_SERVER_REQUEST_FORWARDER_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/ids.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"

namespace conclave::broker {

// Forwards the requests of clients to the active controller. It has its own connection, executor
// and choice of the controller, so that no client can disturb the broker's session.
//
// Thread-safe. All references must outlive it. Destroy it after the executor has stopped.
class RequestForwarder {
 public:
  // The maximum time for a request, even if its client would wait longer.
  static constexpr Duration kTimeout = Duration::Seconds(30);
  // How long the broker waits for one controller before it tries the next one.
  static constexpr Duration kAttemptTimeout = Duration::Seconds(5);

  RequestForwarder(ClusterId cluster_id, std::vector<std::string> controllers, Transport& transport,
                   Executor& executor);

  // Registers all RPC methods that are forwarded to the active controller. `check_cluster`
  // validates the cluster id of each request.
  void AddMethods(MethodTable& table,
                  const std::function<absl::Status(const std::string&)>& check_cluster);
  // Sends a request in the name of `client`, and calls `done` on the executor.
  void Forward(const AnyMethod& method, AnyMessage request, Repeatable repeatable,
               const RequestContext& client, AnyResponder::Done done);

  EndpointChooser& controllers() { return *controllers_; }
  // Sets the broker's metadata history, which each forwarded request carries. A controller with
  // diverged metadata refuses the request.
  void SetHistory(std::string history);

 private:
  std::string History() const;

  Executor& executor_;
  const std::shared_ptr<EndpointChooser> controllers_;
  FailoverCaller caller_;
  mutable Mutex mutex_;
  std::string history_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_REQUEST_FORWARDER_H_
