#include "common/transport/foreign_bytes.h"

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

}  // namespace conclave
