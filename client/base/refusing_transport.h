#ifndef CONCLAVE_CLIENT_BASE_REFUSING_TRANSPORT_H_
#define CONCLAVE_CLIENT_BASE_REFUSING_TRANSPORT_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/network/transport/transport.h"

namespace conclave::client {

// A transport whose calls and streams all fail with the same error, without a connection. A client
// uses it if its credentials cannot be read, so that it never connects without them.
class RefusingTransport : public Transport {
 public:
  explicit RefusingTransport(absl::Status error) : error_(std::move(error)) {}

  absl::StatusOr<std::unique_ptr<Server>> Listen(const std::string& endpoint,
                                                 std::vector<ServerMethod> methods,
                                                 const ServerOptions& options) override;
  std::unique_ptr<ClientStream> OpenStream(const std::string& endpoint, const std::string& method,
                                           const CallOptions& options, Executor& executor,
                                           StreamHandler* handler) override;
  void Call(const std::string& endpoint, const std::string& method, Buffer request,
            const CallOptions& options, Executor& executor, CallDone done) override;

 private:
  const absl::Status error_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BASE_REFUSING_TRANSPORT_H_
