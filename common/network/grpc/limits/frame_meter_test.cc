#include "common/network/grpc/limits/frame_meter.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

std::string FrameOf(char type, size_t length) {
  std::string frame(9 + length, '\0');
  frame[1] = static_cast<char>(length >> 8);
  frame[2] = static_cast<char>(length);
  frame[3] = type;
  return frame;
}

TEST(FrameMeterTest, TheCostDoesNotDependOnHowTheBytesArrive) {
  // The frames are SETTINGS, HEADERS, DATA and PING.
  const std::string bytes = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + FrameOf(4, 0) + FrameOf(1, 3200) +
                            FrameOf(0, 16384) + FrameOf(6, 8);
  for (const size_t step : {1u, 5u, 9u, 1000u, 100'000u}) {
    FrameMeter meter;
    int64_t units = 0;
    for (size_t at = 0; at < bytes.size(); at += step) units += meter.Add(bytes.substr(at, step));
    EXPECT_EQ(units, 1 + 4 + 1 + 1) << step;
  }
}

}  // namespace
}  // namespace conclave
