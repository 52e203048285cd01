#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_CALL_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_CALL_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "common/base/executor/shared_mutex.h"
#include "common/network/grpc/grpc_listener_security.h"
#include "common/network/transport/transport.h"

namespace grpc {
class AsyncGenericService;
class ServerCompletionQueue;
}  // namespace grpc

namespace conclave::grpc_transport {

using MethodsByName = std::map<std::string, std::vector<ServerMethod>>;

// Counts the calls of a server, including those that the server is still waiting for. gRPC may use
// the server object until the last call has ended, but its own shutdown does not wait for that.
class ServerCalls {
 public:
  // Runs `request`, which asks gRPC for the next call, unless Stop() has been called. Returns false
  // if it was not run. gRPC 1.51 loses such requests if they arrive while it shuts down.
  bool RequestCall(absl::FunctionRef<void()> request);
  // Prevents further requests. Returns when no request is running.
  void Stop();

  void Begin();
  void End();
  void WaitForNone();

 private:
  SharedMutex request_mutex_;
  bool stopping_ ABSL_GUARDED_BY(request_mutex_) = false;
  Mutex mutex_;
  CondVar none_;
  int count_ ABSL_GUARDED_BY(mutex_) = 0;
};

// What a server needs to accept calls and to pass them to the executors of their methods. The
// server destroys these objects when it stops. Use the references only while a call exists.
struct CallIntake {
  grpc::AsyncGenericService& service;
  ServerCalls& calls;
  grpc::ServerCompletionQueue& queue;
  // The server owns the methods. It shares them with tasks on the executors, which may run after
  // the server has been destroyed. A stream must not own them, because a method may own streams.
  std::weak_ptr<const MethodsByName> methods;
  std::shared_ptr<const ListenerSecurity> security;
};

// Asks gRPC for one call, without blocking. When it arrives, the server starts to wait for the next
// one, so the number of waiting calls stays the same until the server stops.
void AwaitCall(const CallIntake& intake);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_CALL_H_
