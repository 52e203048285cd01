#include "common/network/bucket/bucket_error.h"

#include <utility>

#include "absl/strings/cord.h"
#include "common/base/error/error.h"

namespace conclave::bucket {
namespace {

constexpr char kFailurePayload[] = "conclave/bucket-failure";

}  // namespace

absl::Status BucketError(Failure failure, std::string message) {
  absl::Status error = MakeError(v1::STORAGE_ERROR, std::move(message));
  error.SetPayload(kFailurePayload, absl::Cord(std::string(1, static_cast<char>(failure))));
  return error;
}

std::optional<Failure> FailureOf(const absl::Status& status) {
  const auto payload = status.GetPayload(kFailurePayload);
  if (!payload) return std::nullopt;
  return static_cast<Failure>((*payload)[0]);
}

}  // namespace conclave::bucket
