#include "broker/kafka/connection/bare_tokens.h"

#include <glog/logging.h>

#include <utility>

#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/sasl_authenticate.h"

namespace conclave::kafka {

Buffer RequestOfBareToken(const Buffer& token) {
  SaslAuthenticateRequest request;
  request.auth_bytes = token.ToString();
  return WriteRequest(RequestHeader(), request);
}

Buffer BareTokenOfResponse(const Buffer& response) {
  SaslAuthenticateResponse decoded;
  int32_t correlation_id = 0;
  CHECK(ReadResponse(response, 0, correlation_id, decoded).ok());
  return Buffer(std::move(decoded.auth_bytes));
}

}  // namespace conclave::kafka
