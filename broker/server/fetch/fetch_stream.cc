#include "broker/server/fetch/fetch_stream.h"

#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"

namespace conclave::broker {

void FetchStream::OnMessage(v1::FetchRequest request) {
  if (has_ended_) return;
  if (collector_) {
    return End(MakeError(v1::INVALID_REQUEST, "a fetch stream accepts only one request"));
  }
  if (const absl::Status valid = CheckFetchRequest(request); !valid.ok()) return End(valid);
  collector_.emplace(context_, std::move(request), stream_->context().peer, /*first=*/0,
                     [this] { Advance(); });
  size_.emplace(collector_->max_bytes());
  Advance();
}

void FetchStream::OnAclsChanged() {
  if (collector_) collector_->CheckAllAgain();
  Advance();
}

void FetchStream::Advance() {
  if (!collector_) return;
  if (stream_->pending_bytes() > 0) return collector_->ReadAhead();
  const MonotonicTime now = context_.executor.clock().Now();
  size_->OnDrained(now);
  collector_->set_wanted_bytes(size_->limit());
  collector_->Step();
  if (has_sent_ ? !collector_->HasResult() : !collector_->HasSeenChanges()) return;
  size_->OnSent(collector_->bytes(), now);
  fetch_methods::FetchResponse response;
  const absl::Status readable = collector_->Take(!std::exchange(has_sent_, true), response);
  stream_->Send(response);
  if (!readable.ok()) return End(readable);
  // If the stream has bytes left to send, OnDrained() follows.
  if (stream_->pending_bytes() > 0) return collector_->ReadAhead();
  size_->OnDrained(now);
  collector_->ScheduleStep();
}

void FetchStream::End(const absl::Status& why) {
  has_ended_ = true;
  collector_.reset();
  stream_->Finish(why);
}

}  // namespace conclave::broker
