#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIALS_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIALS_H_

#include <functional>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"

namespace conclave::bucket {

// The keys with which a node signs its requests. Never write them to a log or into an error.
struct Credentials {
  std::string access_key_id = {};
  std::string secret_access_key = {};
  // Only temporary credentials have a token and an expiry time.
  std::string session_token = {};
  std::optional<WallTime> expires_at = {};

  friend bool operator==(const Credentials&, const Credentials&) = default;
};

// A place from which a node gets its credentials.
struct CredentialSource {
  // Names the place in messages, for example "the file /etc/conclave/s3".
  std::string name;
  // Reads the current credentials. The future must become ready within a minute.
  std::function<Future<absl::StatusOr<Credentials>>()> read;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIALS_H_
