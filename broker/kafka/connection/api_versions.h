#ifndef CONCLAVE_BROKER_KAFKA_CONNECTION_API_VERSIONS_H_
#define CONCLAVE_BROKER_KAFKA_CONNECTION_API_VERSIONS_H_

#include "broker/kafka/exchange/api_table.h"
#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/buffer/buffer.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/reader.h"

namespace conclave::kafka {

// Returns the response to an ApiVersions request of any version. It lists the APIs of `apis`. If
// the version is too new, it has the layout of version 0 and UNSUPPORTED_VERSION (KIP-511).
// The handler stores the name of the client's library in `connection`.
Buffer AnswerApiVersions(const ApiTable& apis, ConnectionState& connection,
                         const RequestHeader& header, Reader& body);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_CONNECTION_API_VERSIONS_H_
