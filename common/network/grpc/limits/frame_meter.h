#ifndef CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_FRAME_METER_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_FRAME_METER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace conclave {

// Estimates the work of parsing the HTTP/2 frames that a client sends, in the units of
// WorkAllowance. Each frame costs one unit. Frames other than DATA cost one more unit for each KiB,
// because the parser must decode their contents. Not thread-safe.
class FrameMeter {
 public:
  // Reads the next bytes that the client has sent. Returns the work units of the frames whose
  // headers end in these bytes.
  int64_t Add(std::string_view bytes);

 private:
  // The bytes before the next frame. A connection begins with a preface of 24 bytes.
  size_t bytes_to_skip_ = 24;
  // The part of a frame header that has arrived.
  std::string header_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_FRAME_METER_H_
