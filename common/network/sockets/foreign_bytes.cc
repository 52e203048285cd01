#include "common/network/sockets/foreign_bytes.h"

#include <sys/socket.h>

#include <cerrno>

namespace conclave {

WireProtocol GuessProtocol(std::string_view first_bytes) {
  if (first_bytes.starts_with("\x16\x03")) return WireProtocol::kTls;
  if (first_bytes.starts_with("PRI ")) return WireProtocol::kGrpc;
  for (const char* method : {"GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "CONN", "PATC"}) {
    if (first_bytes.starts_with(method)) return WireProtocol::kHttp;
  }
  // A request of Kafka begins with its length (4 bytes), its API key and its version (2 bytes
  // each). In a first request, all three are small.
  const bool is_kafka =
      first_bytes.size() >= 8 && first_bytes[0] == 0 && first_bytes[4] == 0 && first_bytes[6] == 0;
  return is_kafka ? WireProtocol::kKafka : WireProtocol::kUnknown;
}

FirstByte PeekFirstByte(int connection) {
  char byte = 0;
  const ssize_t size = recv(connection, &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  if (size <= 0) return size < 0 && errno == EAGAIN ? FirstByte::kNotYet : FirstByte::kClosed;
  return byte == '\x16' ? FirstByte::kTls : FirstByte::kOther;
}

}  // namespace conclave
