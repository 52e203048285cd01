#ifndef CONCLAVE_COMMON_NETWORK_RPC_METHOD_H_
#define CONCLAVE_COMMON_NETWORK_RPC_METHOD_H_

namespace conclave {

// A method of a service in proto/conclave, with its message types. `name` is the name that gRPC
// uses: "/conclave.v1.Service/Method". The build generates a constant for each method, such as
// admin_methods::kCreateTopics in admin_methods.h; see generate_methods.py.
template <class RequestType, class ResponseType>
struct Method {
  using Request = RequestType;
  using Response = ResponseType;

  const char* name;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_METHOD_H_
