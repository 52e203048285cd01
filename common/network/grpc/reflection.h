#ifndef CONCLAVE_COMMON_NETWORK_GRPC_REFLECTION_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_REFLECTION_H_

#include <set>
#include <string>
#include <utility>

#include "grpc/reflection/v1/reflection.pb.h"

namespace conclave {

// Answers the requests of gRPC's server reflection: which services the server has, and the
// descriptors of all protobuf messages that are linked into the program. gRPC's own plugin is not
// used, because it is a synchronous service and would start threads of its own in every server.
//
// Immutable and therefore thread-safe.
class Reflection {
 public:
  // `services` holds full names, such as "conclave.v1.AdminService".
  explicit Reflection(std::set<std::string> services) : services_(std::move(services)) {}

  // Returns the response to one request. If the requested item does not exist, or the request is
  // not understood, the response contains an error.
  grpc::reflection::v1::ServerReflectionResponse Answer(
      const grpc::reflection::v1::ServerReflectionRequest& request) const;

 private:
  const std::set<std::string> services_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_REFLECTION_H_
