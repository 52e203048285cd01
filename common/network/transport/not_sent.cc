#include "common/network/transport/not_sent.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/cord.h"

namespace conclave {
namespace {

constexpr char kPayloadUrl[] = "conclave/not-sent";

}  // namespace

absl::Status MarkNotSent(absl::Status status) {
  CHECK(!status.ok()) << "only a request that failed can be marked as not sent";
  status.SetPayload(kPayloadUrl, absl::Cord());
  return status;
}

bool WasNotSent(const absl::Status& status) {
  return !status.ok() && status.GetPayload(kPayloadUrl).has_value();
}

}  // namespace conclave
