#include "broker/link/connection/source_connection.h"

#include <limits>

#include "absl/strings/str_cat.h"
#include "broker/link/connection/source_handshake.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"

namespace conclave::link {
namespace {

constexpr int kMaxTimeouts = 10;

}  // namespace

SourceConnection::SourceConnection(SourceNetwork& network, std::string endpoint,
                                   v1::LinkLogin login, Executor& executor)
    : network_(network),
      endpoint_(std::move(endpoint)),
      login_(std::move(login)),
      executor_(executor) {}

SourceConnection::~SourceConnection() {
  for (const auto& call : sent_) executor_.Cancel(call->timer);
  for (const auto& call : waiting_) executor_.Cancel(call->timer);
}

void SourceConnection::Enqueue(std::unique_ptr<PendingCall> call) {
  executor_.CheckCurrent();
  StartTimer(*call);
  waiting_.push_back(std::move(call));
  Advance();
}

void SourceConnection::Advance() {
  if (waiting_.empty()) return;
  if (stream_ == nullptr) return Connect();
  if (!handshake_->is_complete()) return;
  if (executor_.clock().Now() < renewal_time_) return SendWaiting();
  if (sent_.empty()) Connect();
}

void SourceConnection::Connect() {
  handshake_ = std::make_unique<SourceHandshake>(login_);
  bytes_at_last_frame_ = 0;
  stream_ = network_.Connect(endpoint_, login_, executor_, this);
  stream_->Send(handshake_->Start());
}

void SourceConnection::ContinueHandshake(const Buffer& frame) {
  absl::StatusOr<Buffer> request = handshake_->Continue(frame);
  if (!request.ok()) return Fail(request.status());
  if (!handshake_->is_complete()) return stream_->Send(*std::move(request));
  // The connection logs in again after half of its SASL session. The other half is for the requests
  // that wait at the broker.
  const auto lifetime = handshake_->session_lifetime();
  renewal_time_ = lifetime ? executor_.clock().Now() + *lifetime / 2 : MonotonicTime::Never();
  SendWaiting();
}

void SourceConnection::SendWaiting() {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    std::unique_ptr<PendingCall>& call = waiting_.front();
    const auto version = handshake_->ChooseVersion(call->key, call->min_version, call->max_version);
    if (!version.ok()) {
      FailLater(std::move(call), version.status());
      continue;
    }
    correlation_id_ = correlation_id_ % std::numeric_limits<int32_t>::max() + 1;
    call->header = {
        .api_version = *version, .correlation_id = correlation_id_, .client_id = kLinkClientId};
    stream_->Send(call->Write());
    sent_.push_back(std::move(call));
  }
}

void SourceConnection::OnMessage(Buffer frame) {
  bytes_at_last_frame_ = network_.ReceivedBytes(*stream_);
  if (!handshake_->is_complete()) return ContinueHandshake(frame);
  if (sent_.empty())
    return Fail(absl::UnavailableError("it has sent a response without a request"));
  int32_t correlation_id = 0;
  if (const absl::Status read = sent_.front()->Read(frame, correlation_id); !read.ok()) {
    return Fail(absl::UnavailableError(read.message()));
  }
  if (correlation_id != sent_.front()->header.correlation_id) {
    return Fail(absl::UnavailableError("its response has the wrong correlation id"));
  }
  const std::unique_ptr<PendingCall> call = std::move(sent_.front());
  sent_.pop_front();
  executor_.Cancel(call->timer);
  has_answered_ = true;
  Advance();
  // The caller may destroy this object.
  call->Finish(absl::OkStatus());
}

void SourceConnection::OnClosed(absl::Status status) {
  std::string reason(status.ok() ? "it has closed the connection" : status.message());
  if (!has_answered_ && handshake_->has_versions() && login_.sasl_mechanism().empty()) {
    absl::StrAppend(&reason, "; if it needs a login, set security.protocol to ",
                    login_.uses_tls() ? "SASL_SSL" : "SASL_PLAINTEXT");
  }
  Fail(absl::UnavailableError(reason));
}

void SourceConnection::StartTimer(PendingCall& call) {
  call.timer = executor_.PostAfter(call.timeout, [this, &call] { OnTimeout(call); });
}

void SourceConnection::OnTimeout(PendingCall& call) {
  const uint64_t received = network_.ReceivedBytes(*stream_);
  const bool is_arriving = received > std::max(call.received_bytes, bytes_at_last_frame_);
  call.received_bytes = received;
  if (++call.timeouts < kMaxTimeouts && is_arriving && !sent_.empty()) return StartTimer(call);
  Fail(absl::UnavailableError(absl::StrCat(
      "it has not answered within ", call.timeout.milliseconds() * call.timeouts, " ms; ",
      handshake_->has_versions()
          ? "check its load and the network"
          : "check that the port is a Kafka listener, and that no firewall blocks it")));
}

void SourceConnection::Fail(const absl::Status& error) {
  stream_.reset();
  for (auto& call : std::exchange(sent_, {})) FailLater(std::move(call), error);
  for (auto& call : std::exchange(waiting_, {})) FailLater(std::move(call), error);
}

void SourceConnection::FailLater(std::unique_ptr<PendingCall> call, const absl::Status& error) {
  executor_.Cancel(call->timer);
  const absl::Status named =
      MakeError(ErrorCodeOf(error), Printable(absl::StrCat("cannot use the source's broker at ",
                                                           endpoint_, ": ", error.message())));
  executor_.Post(lifetime_.Guard([call = std::move(call), named] { call->Finish(named); }));
}

}  // namespace conclave::link
