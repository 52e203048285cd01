#ifndef CONCLAVE_COMMON_DATA_FEATURE_LEVEL_GATE_H_
#define CONCLAVE_COMMON_DATA_FEATURE_LEVEL_GATE_H_

#include "absl/status/status.h"
#include "common/data/feature/release.h"
#include "google/protobuf/message.h"

namespace conclave {

// Protobuf skips unknown fields silently, so an older node would misread newer data, or erase it
// from its snapshot. Therefore this function checks every stored message type that can gain new
// fields.
//
// Returns UNSUPPORTED_VERSION if `message` has a field or an enum value that is marked with a
// higher level than `level` (proto/conclave/v1/level.proto), or that this program does not know.
// The error names the field. Thread-safe.
absl::Status CheckLevel(const google::protobuf::Message& message, FeatureLevel level);

// Returns UNSUPPORTED_VERSION if `message`, which was read, has a field or an enum value that this
// program does not know.
inline absl::Status CheckKnown(const google::protobuf::Message& message) {
  return CheckLevel(message, kTestLevel);
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_FEATURE_LEVEL_GATE_H_
