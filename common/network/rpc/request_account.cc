#include "common/network/rpc/request_account.h"

#include <algorithm>

#include "common/base/budget/request_weight.h"
#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/message_weight.h"

namespace conclave {
namespace {

// Even an empty request needs memory for its context and its callbacks.
constexpr size_t kEmptyRequestWeight = 2 << 10;

}  // namespace

std::string AccountOf(const RequestContext& client) {
  return client.login.principal == kAnonymousPrincipal ? HostOfPeer(client.peer)
                                                       : client.login.principal;
}

RequestAccount::RequestAccount(const FairBudget& budget, const RequestContext& client)
    : budget_(budget), client_(AccountOf(client)) {}

absl::StatusOr<FairBudget::Reservation> RequestAccount::ReserveForResponse(size_t bytes) {
  // The weight of the request includes a result of this size.
  if (bytes <= WeightOfItem(0)) return FairBudget::Reservation();
  // Serializing makes a second copy. The upper limit lets a single response of any size pass.
  const size_t weight = std::min(2 * bytes, budget_.limit_bytes() / 4);
  if (auto reserved = budget_.Reserve(client_, weight)) return reserved;
  return MakeError(v1::NETWORK_EXCEPTION, "the node has dropped a response of ", bytes,
                   " bytes, because it has no more memory for ", client_,
                   " now. Ask for less at a time, or raise request.memory.bytes on the brokers");
}

absl::StatusOr<FairBudget::Reservation> RequestAccount::Reserve(size_t weight) {
  if (weight > kMaxRequestWeight) {
    return MakeError(
        v1::INVALID_REQUEST,
        "the request has so many items or such long strings that it would need more than ",
        kMaxRequestWeight >> 20, " MiB of memory; send several smaller requests");
  }
  if (auto reserved = budget_.Reserve(client_, kEmptyRequestWeight + weight)) return reserved;
  return MakeError(v1::OVERLOADED, "the node has no memory for a further request of ", client_,
                   " now. Send fewer or smaller requests at a time, or raise "
                   "request.memory.bytes on the brokers");
}

absl::StatusOr<FairBudget::Reservation> RequestAccount::ReserveForCall(
    const char* method, const Buffer& request, const google::protobuf::Descriptor& type) {
  const auto weight = WeighMessage(request, type);
  if (!weight) return MalformedMessage(method);
  return Reserve(weight->total);
}

absl::Status RequestAccount::ReserveForStream(const char* method, const Buffer& message,
                                              const google::protobuf::Descriptor& type) {
  const auto weight = WeighMessage(message, type);
  if (!weight) return MalformedMessage(method);
  const absl::Status room = Reserve(weight->total).status();
  // OVERLOADED would claim that the earlier messages have had no effect.
  if (kept_ != nullptr && ErrorCodeOf(room) == v1::OVERLOADED)
    return MakeError(v1::NETWORK_EXCEPTION, std::string(room.message()));
  const size_t lasting = kEmptyRequestWeight + (weight->has_records ? 0 : weight->total);
  if (room.ok() && lasting > kept_weight_) {
    kept_ = Charge(lasting);
    kept_weight_ = lasting;
  }
  return room;
}

}  // namespace conclave
