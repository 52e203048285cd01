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
  // Makes later calls of RequestCall() fail. Returns when no RequestCall() is running.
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
  // The server's method table. The pointer is weak because a method may own streams, so a stream
  // that owned the table would form a reference cycle. Tasks on the executors share ownership of
  // the table, because they may run after the server is destroyed.
  std::weak_ptr<const MethodsByName> methods;
  std::shared_ptr<const ListenerSecurity> security;
};

// Asks gRPC to accept one incoming call, without blocking. Each accepted call repeats this request,
// until the server stops.
void AwaitCall(const CallIntake& intake);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_CALL_H_
