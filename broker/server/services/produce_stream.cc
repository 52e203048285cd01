#include "broker/server/services/produce_stream.h"

namespace conclave::broker {

namespace {

// Each time the broker has sent this many bytes, it checks whether the client reads its responses.
// A check after every response would cost one notification from gRPC each.
constexpr size_t kBytesBetweenChecks = size_t{256} << 10;

}  // namespace

void ProduceStream::OnMessage(produce_methods::ProduceRequest request) {
  const bool silent = request.message.acks() == v1::ACKS_NONE;
  ++unanswered_;
  const uint64_t number = ++last_request_;
  const size_t waiting =
      produce_(std::move(request),
               lifetime_.Guard([this, number, silent](const v1::ProduceResponse& response) {
                 Answered(number, response, silent);
               }));
  if (waiting > 0) unappended_[number] = waiting;
  unappended_bytes_ += waiting;
  UpdateReading();
}

void ProduceStream::OnClosed(absl::Status) {
  closed_ = true;
  std::exchange(on_closed_, nullptr)();
}

void ProduceStream::OnDrained() {
  is_client_reading_ = true;
  UpdateReading();
}

void ProduceStream::OnHalfClose() {
  half_closed_ = true;
  if (unanswered_ == 0) stream_->Finish(absl::OkStatus());
}

void ProduceStream::Answered(uint64_t number, const v1::ProduceResponse& response, bool silent) {
  if (closed_) return;
  --unanswered_;
  if (const auto waiting = unappended_.extract(number)) unappended_bytes_ -= waiting.mapped();
  if (!silent) Send(response);
  UpdateReading();
  if (half_closed_ && unanswered_ == 0) stream_->Finish(absl::OkStatus());
}

void ProduceStream::Send(const v1::ProduceResponse& response) {
  stream_->Send(response);
  bytes_since_check_ += response.ByteSizeLong();
  if (bytes_since_check_ < kBytesBetweenChecks) return;
  bytes_since_check_ = 0;
  if (stream_->pending_bytes() > 0) is_client_reading_ = false;
}

// Stops or continues reading requests, so that neither requests nor responses use unlimited
// memory.
void ProduceStream::UpdateReading() {
  const bool read =
      is_client_reading_ && unanswered_ < kMaxUnanswered && unappended_bytes_ < kMaxUnappendedBytes;
  if (std::exchange(reading_, read) != read) stream_->SetReading(read);
}

}  // namespace conclave::broker
