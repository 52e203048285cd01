#include "common/network/rpc/session_account.h"

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/request_account.h"

namespace conclave {

SessionAccount::SessionAccount(const FairBudget& budget, const RequestContext& client)
    : budget_(budget), client_(AccountOf(client)) {}

absl::Status SessionAccount::Resize(size_t bytes) {
  if (bytes == size_) return absl::OkStatus();
  if (bytes > size_) RETURN_IF_ERROR(Reserve(bytes - size_).status());
  kept_.reset();
  kept_ = budget_.Charge(client_, bytes);
  size_ = bytes;
  return absl::OkStatus();
}

absl::StatusOr<FairBudget::Reservation> SessionAccount::Reserve(size_t bytes) {
  if (auto reserved = budget_.Reserve(client_, bytes)) return reserved;
  return MakeError(v1::OVERLOADED, "the sessions of ", client_,
                   " have used up their share of this broker's memory. Use fewer clients or "
                   "partitions, or raise request.memory.bytes on the brokers");
}

}  // namespace conclave
