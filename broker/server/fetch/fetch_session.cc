#include "broker/server/fetch/fetch_session.h"

#include <algorithm>

#include "broker/server/services/request_limits.h"
#include "common/base/budget/request_weight.h"
#include "common/base/error/error.h"

namespace conclave::broker {

namespace {

size_t WeightInSession(const v1::FetchPartition& partition) {
  return WeightOfItem(partition.topic().size() + partition.topic_id().size());
}

}  // namespace

void FetchSession::OnMessage(v1::FetchSessionRequest request) {
  if (has_ended_) return;
  // The session would keep unknown fields, which its size does not count.
  request.DiscardUnknownFields();
  if (const absl::Status applied = Apply(request); !applied.ok()) return End(applied);
  // The collector keeps the places of removed partitions.
  const size_t size = std::max(request.incremental() ? memory_->size() : 0, weight_);
  if (const absl::Status room = memory_->Resize(size); !room.ok()) return End(room);
  const bool all = !request.incremental();
  if (indexes_.empty()) return Respond(all);
  wait_.emplace(context_.executor, request.fetch(), stream_->context(),
                [this, all] { Respond(all); });
  wait_->Advance(*collector_);
}

absl::Status FetchSession::Apply(v1::FetchSessionRequest& request) {
  if (wait_ || (request.incremental() && !collector_)) {
    return MakeError(v1::INVALID_REQUEST,
                     "the first request of a fetch session must not be incremental, and each "
                     "further request must wait for the previous response");
  }
  if (!request.incremental()) {
    v1::FetchRequest empty;
    FetchMode::Of(request.fetch()).CopyTo(empty);
    indexes_.clear();
    weight_ = WeightOfText(empty.client_rack().size());
    collector_.emplace(context_, std::move(empty), stream_->context().peer, /*first=*/0, [this] {
      if (wait_) wait_->Advance(*collector_);
    });
  }
  collector_->Resume(request.fetch().max_bytes());
  for (const v1::FetchPartition& old : request.forgotten()) {
    const auto entry = indexes_.extract({old.topic(), old.topic_id(), old.partition()});
    if (!entry) continue;
    collector_->Remove(entry.mapped());
    weight_ -= WeightInSession(old);
  }
  for (v1::FetchPartition& asked : *request.mutable_fetch()->mutable_partitions()) {
    const auto [entry, is_new] =
        indexes_.try_emplace({asked.topic(), asked.topic_id(), asked.partition()});
    if (std::ssize(indexes_) > kMostPartitionsPerRequest) {
      return MakeError(v1::INVALID_REQUEST, "a fetch session can have at most ",
                       kMostPartitionsPerRequest, " partitions");
    }
    if (is_new) {
      weight_ += WeightInSession(asked);
      entry->second = collector_->Add(std::move(asked));
    } else {
      collector_->Seek(entry->second, std::move(asked));
    }
  }
  return absl::OkStatus();
}

void FetchSession::Respond(bool all) {
  wait_.reset();
  fetch_methods::FetchResponse response;
  collector_->TakeAndRewind(all, response);
  stream_->Send(response);
  if (is_half_closed_) return End(absl::OkStatus());
  // A client that does not read its responses gets no further ones.
  if (stream_->pending_bytes() > 0) stream_->SetReading(false);
}

void FetchSession::OnHalfClose() {
  is_half_closed_ = true;
  if (!wait_) End(absl::OkStatus());
}

void FetchSession::End(const absl::Status& why) {
  if (std::exchange(has_ended_, true)) return;
  wait_.reset();
  collector_.reset();
  indexes_.clear();
  memory_.reset();
  stream_->Finish(why);
}

void FetchSession::OnClosed(absl::Status) { std::exchange(on_closed_, nullptr)(); }

}  // namespace conclave::broker
