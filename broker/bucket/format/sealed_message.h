#ifndef CONCLAVE_BROKER_BUCKET_FORMAT_SEALED_MESSAGE_H_
#define CONCLAVE_BROKER_BUCKET_FORMAT_SEALED_MESSAGE_H_

#include <google/protobuf/message.h>

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/data/feature/release.h"

namespace conclave::bucket {

// The size limit for a sealed (checksummed) message. It is enough for the index of a 64 MiB object
// that contains only tiny aborted transactions.
inline constexpr size_t kMaxSealedBytes = size_t{16} << 20;

// Returns the message, followed by a checksum that also covers the key of its object. So a reader
// also notices if the store returns the wrong object. Returns UNSUPPORTED_VERSION if the message
// needs a higher feature level, and MESSAGE_TOO_LARGE if no reader would accept it.
absl::StatusOr<std::string> Seal(const google::protobuf::Message& message, const std::string& key,
                                 FeatureLevel level);

// Verifies the checksum that Seal() has added, and parses the message. Returns Failure::kDamaged
// for invalid bytes, and UNSUPPORTED_VERSION if a later version has written the message.
absl::Status Unseal(const Buffer& bytes, const std::string& key,
                    google::protobuf::Message& message);

// Returns an error with Failure::kDamaged. `problem` is a sentence without its period.
absl::Status DamagedObject(const std::string& key, const std::string& problem);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_FORMAT_SEALED_MESSAGE_H_
