#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CLIENT_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CLIENT_H_

#include <cstddef>
#include <memory>
#include <set>
#include <string>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "common/network/grpc/grpc_channels.h"
#include "common/network/transport/transport.h"

namespace grpc {
class ClientContext;
class CompletionQueue;
}  // namespace grpc

namespace conclave::grpc_transport {

// Counts the calls that gRPC still uses, so that a transport can cancel all of them and wait for
// their end.
class CallsInFlight {
 public:
  // Registers a call. Returns false if EndAll() has begun; the call must not be started then.
  bool Add(grpc::ClientContext* context);
  // Called when gRPC has finished the call. Destroys the context and its channel before the call is
  // counted as ended. The last channel must be destroyed by the thread that ends the transport, not
  // by a thread that waits for gRPC.
  void Remove(std::unique_ptr<grpc::ClientContext> context);
  // Cancels all calls and returns when gRPC has released them. After that, only the caller uses the
  // channels.
  void EndAll();

 private:
  Mutex mutex_;
  CondVar none_left_;
  bool ending_ ABSL_GUARDED_BY(mutex_) = false;
  std::set<grpc::ClientContext*> calls_ ABSL_GUARDED_BY(mutex_);
  // The number of calls in `calls_`, plus those whose contexts are being destroyed.
  size_t held_ ABSL_GUARDED_BY(mutex_) = 0;
};

// The channel for a call, and the parts of the transport that the call needs. They must outlive the
// call.
struct CallPath {
  Route route;
  Channels& channels;
  grpc::CompletionQueue& queue;
  CallsInFlight& calls;
  std::string endpoint;
};

std::unique_ptr<ClientStream> OpenGrpcStream(CallPath path, const std::string& method,
                                             const CallOptions& options, Executor& executor,
                                             StreamHandler* handler);

void StartGrpcCall(CallPath path, const std::string& method, const Buffer& request,
                   const CallOptions& options, Executor& executor, Transport::CallDone done);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CLIENT_H_
