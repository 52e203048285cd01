// Replaces one function of the gRPC library (docs/decisions/0017). Only the two servers are linked
// with this file. It must never be a part of the client library: programs of users use gRPC, too.
//
// For each message on a stream, gRPC 1.51 sends a window update as soon as the next read begins,
// even if most of the window is still free. Each small message thus costs an extra packet and wakes
// the peer. This function delays the window update until something else is sent on the connection,
// or until more than kWorthAPacket bytes are to be announced. nghttp2 and others do the same with
// half of the window.
//
// The library calls its own function through the dynamic linker, which finds the one in the program
// first. The types and names below are those of gRPC 1.51. A build with another version of gRPC
// does not replace the function.
#include <dlfcn.h>
#include <glog/logging.h>
#include <grpcpp/version_info.h>

#include <cstdint>

#if GRPC_CPP_VERSION_MAJOR == 1 && GRPC_CPP_VERSION_MINOR == 51

namespace grpc_core::chttp2 {

class FlowControlAction {
 public:
  enum class Urgency : uint8_t { kNone = 0, kNow, kWithNextWrite };

  Urgency stream_update = Urgency::kNone;
  Urgency transport_update = Urgency::kNone;
  Urgency initial_window_update = Urgency::kNone;
  Urgency max_frame_size_update = Urgency::kNone;
  uint32_t initial_window_size = 0;
  uint32_t max_frame_size = 0;
};

class StreamFlowControl {
 public:
  FlowControlAction UpdateAction(FlowControlAction action);
  // A function of the gRPC library. Returns by how many bytes the peer's window should grow, from
  // the bytes that were read and the bytes that are expected.
  int64_t DesiredAnnounceSize() const;
};

namespace {

using Urgency = FlowControlAction::Urgency;
using Original = FlowControlAction (*)(StreamFlowControl*, FlowControlAction);

constexpr char kName[] =
    "_ZN9grpc_core6chttp217StreamFlowControl12UpdateActionENS0_17FlowControlActionE";

// One eighth of the smallest initial window of a stream. gRPC makes windows smaller only if a
// resource quota is set, and no program here does that.
constexpr int64_t kWorthAPacket = 8 << 10;

// Returns the function of the gRPC library that this file replaces.
Original FindOriginal() {
  void* const found = dlsym(RTLD_NEXT, kName);
  CHECK(found != nullptr) << "the gRPC library has no function " << kName;
  return reinterpret_cast<Original>(found);
}

}  // namespace

FlowControlAction StreamFlowControl::UpdateAction(FlowControlAction action) {
  static const Original original = FindOriginal();
  FlowControlAction decided = original(this, action);
  if (decided.stream_update == Urgency::kNow && DesiredAnnounceSize() <= kWorthAPacket) {
    decided.stream_update = Urgency::kWithNextWrite;
  }
  return decided;
}

}  // namespace grpc_core::chttp2

#endif
