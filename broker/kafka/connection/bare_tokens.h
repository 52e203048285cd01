#ifndef CONCLAVE_BROKER_KAFKA_CONNECTION_BARE_TOKENS_H_
#define CONCLAVE_BROKER_KAFKA_CONNECTION_BARE_TOKENS_H_

#include "common/base/buffer/buffer.h"

namespace conclave::kafka {

// After version 0 of SaslHandshake, the messages of a login are frames without a header. These two
// functions convert them to and from version 0 of SaslAuthenticate, so that one handler serves
// both.
Buffer RequestOfBareToken(const Buffer& token);
Buffer BareTokenOfResponse(const Buffer& response);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_CONNECTION_BARE_TOKENS_H_
