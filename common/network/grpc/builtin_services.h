#ifndef CONCLAVE_COMMON_NETWORK_GRPC_BUILTIN_SERVICES_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_BUILTIN_SERVICES_H_

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/network/transport/transport.h"

namespace conclave {

// The standard gRPC services that every server offers in addition to its own methods: health
// checking (grpc.health.v1), and server reflection under its old and its new package name. They run
// on an executor of their own, so that they answer even if the server's other executors are busy.
//
// All services of a server have the same health state. It is SERVING until SetServing(false) is
// called.
//
// Reflection goes through ServerOptions::require_login. Health needs no login. If the listener
// accepts only TLS, a client without a login gets one health response, and the server does not read
// its request. Reading is unsafe because gRPC buffers a whole message before it checks the size
// limit.
class BuiltinServices {
 public:
  // `services` holds the full names of the server's own services.
  explicit BuiltinServices(std::set<std::string> services, const ServerOptions& options = {});
  // The server that uses Methods() must be destroyed first.
  ~BuiltinServices();

  std::vector<ServerMethod> Methods();
  // Sets the health state. Thread-safe.
  void SetServing(bool serving);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_BUILTIN_SERVICES_H_
