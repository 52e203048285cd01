#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CHANNELS_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CHANNELS_H_

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/executor/mutex.h"
#include "common/network/transport/client_security.h"

namespace grpc {
class Channel;
class ClientContext;
}  // namespace grpc

namespace conclave::grpc_transport {

// The channel that a call uses.
struct Route {
  enum class Kind {
    kTls,
    kPlain,
    // The call uses plain text, and asks the server to refuse it once the server has TLS. The
    // client then returns to TLS.
    kPlainUntilTls,
  };

  std::shared_ptr<grpc::Channel> channel;
  Kind kind = Kind::kPlain;
};

// Keeps the channels to each endpoint. After a certificate reload, new calls get new channels; open
// calls keep theirs. With ClientSecurity::allows_plain_text, a failed call switches the endpoint
// between TLS and plain text for the next call. The channels to a host name are also replaced if
// the name leads to no node or to the wrong one (docs/decisions/0063). Thread-safe.
class Channels {
 public:
  explicit Channels(ClientSecurity security) : security_(std::move(security)) {}

  // Returns the channel for a call to `endpoint`. Each value of `connection` has its own channel.
  Route Get(const std::string& endpoint, int connection);
  // Adds the headers that identify the client.
  void AddHeaders(Route::Kind kind, grpc::ClientContext& context) const;

  // Handles the `error` of a failed call, and returns the error for the caller.
  absl::Status OnFailed(const std::string& endpoint, Route::Kind kind, absl::Status error);
  // Handles a call that has reached the wrong node: the host name will be resolved again. Returns
  // the error for the caller.
  absl::Status OnWrongNode(const std::string& endpoint, const absl::Status& error);
  bool may_change_kind() const { return security_.tls != nullptr && security_.allows_plain_text; }
  // Returns true if the next call to the endpoint will use TLS.
  bool UsesTls(const std::string& endpoint);

 private:
  struct Routes {
    Route::Kind kind;
    // The channels to the endpoint, by CallOptions::connection. A channel is created when a call
    // needs it.
    std::map<int, std::shared_ptr<grpc::Channel>> channels = {};
    std::chrono::steady_clock::time_point created_at = std::chrono::steady_clock::now();
    // True if the next call must replace the channels, so that gRPC resolves the name again.
    bool is_outdated = false;
  };

  Routes& RouteOf(const std::string& endpoint) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void ResolveAgain(const std::string& endpoint);
  absl::Status CheckName(const std::string& endpoint, absl::Status error);
  void ChangeKind(const std::string& endpoint, Route::Kind from, Route::Kind to);

  const ClientSecurity security_;
  Mutex mutex_;
  uint64_t tls_version_ ABSL_GUARDED_BY(mutex_) = 0;
  std::map<std::string, Routes> routes_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CHANNELS_H_
