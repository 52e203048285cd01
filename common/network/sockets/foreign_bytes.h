#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_FOREIGN_BYTES_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_FOREIGN_BYTES_H_

#include <string_view>

namespace conclave {

// What the first bytes of a connection look like. Servers use this to explain to operators why a
// client cannot connect.
enum class WireProtocol { kUnknown, kTls, kHttp, kGrpc, kKafka };

// Recognizes a protocol from the first bytes that a client has sent. It needs 4 of them, and 8 for
// Kafka's protocol.
WireProtocol GuessProtocol(std::string_view first_bytes);

enum class FirstByte { kNotYet, kTls, kOther, kClosed };

// Looks at the first byte of a connection, and leaves it in the socket.
FirstByte PeekFirstByte(int connection);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_FOREIGN_BYTES_H_
