#include "client/share/share_connection.h"

#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/share_methods.h"

namespace conclave::client {

ShareConnection::ShareConnection(BrokerId leader, v1::ShareSessionOptions options,
                                 SessionLedger::Output& output, Transport& transport,
                                 Executor& executor, const Random& random,
                                 std::function<void(const absl::Status&)> changed)
    : leader_(leader),
      options_(std::move(options)),
      clock_(executor.clock()),
      changed_(std::move(changed)),
      ledger_(leader, output),
      stream_(share_methods::kShareSession, {}, transport, executor, random, *this) {}

void ShareConnection::SetEndpoint(const std::string& endpoint) {
  if (std::exchange(endpoint_, endpoint) == endpoint) return;
  stream_.Close();
  ledger_.StreamEnded();
}

void ShareConnection::Flush(std::optional<int32_t> credit) {
  if (is_ending_ || stream_.is_pausing()) return;
  auto request = ledger_.TakeRequest(credit, clock_.Now());
  if (!request) return;
  if (!stream_.is_open()) {
    stream_.Open(endpoint_, NodeLabel(leader_));
    *request->mutable_open() = options_;
  }
  stream_.Send(*request);
}

bool ShareConnection::End() {
  if (!std::exchange(is_ending_, true) && stream_.is_open()) stream_.HalfClose();
  return !stream_.is_open();
}

void ShareConnection::OnMessage(v1::ShareSessionResponse response) {
  ledger_.Apply(std::move(response), clock_.Now());
  changed_(absl::OkStatus());
}

void ShareConnection::OnClosed(absl::Status status) {
  ledger_.StreamEnded();
  if (status.ok() && !is_ending_)
    status = MakeError(v1::NETWORK_EXCEPTION, endpoint_ + " ended the stream; it may be stopping");
  changed_(status);
}

}  // namespace conclave::client
