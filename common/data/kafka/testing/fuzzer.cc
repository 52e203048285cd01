// The entry point for libFuzzer, which tests/compat/fuzz builds and runs.

#include <glog/logging.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <utility>

#include "common/base/buffer/buffer.h"
#include "common/data/kafka/testing/any_message.h"

// The first three bytes choose the message, its version, and where the frame is split into two
// slices. The other bytes are the frame.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using conclave::kafka::AnyMessage;
  static const auto messages = AnyMessage::OfAllTypes();
  if (size < 3) return 0;
  AnyMessage& message = *messages[data[0] % messages.size()];
  const int16_t version = data[1] % (message.type().max_version + 2);
  const size_t split = 3 + data[2] % (size - 2);

  // Each slice has an allocation of its exact size, so the sanitizer sees any read beyond it.
  conclave::Buffer frame;
  for (const auto& [from, to] : {std::pair<size_t, size_t>(3, split), {split, size}}) {
    const std::shared_ptr<char[]> bytes(new char[to - from]);
    std::memcpy(bytes.get(), data + from, to - from);
    frame.Append(conclave::Slice(bytes, bytes.get(), to - from));
  }
  CHECK(message.RejectsOrRoundTrips(version, frame))
      << message.type().name << " version " << version << " changes when it is written and read";
  message.Reset();
  return 0;
}
