#ifndef CONCLAVE_COMMON_NETWORK_RPC_ANY_METHOD_H_
#define CONCLAVE_COMMON_NETWORK_RPC_ANY_METHOD_H_

#include "common/network/rpc/any_message.h"
#include "common/network/rpc/method.h"

namespace conclave {

// A type-erased Method: it describes its request and response types at run time; see AnyMessage.
struct AnyMethod {
  template <class Request, class Response>
  AnyMethod(const Method<Request, Response>& method)
      : name(method.name),
        request(MessageType::Of<Request>()),
        response(MessageType::Of<Response>()) {}

  const char* name;
  MessageType request;
  MessageType response;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_ANY_METHOD_H_
