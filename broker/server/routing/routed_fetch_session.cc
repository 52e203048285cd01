#include "broker/server/routing/routed_fetch_session.h"

#include <utility>

#include "broker/server/routing/fetch_limits.h"
#include "broker/server/routing/request_items.h"
#include "common/base/error/error.h"

namespace conclave::broker {

void RoutedFetchSession::OnMessage(v1::FetchSessionRequest request) {
  if (has_ended_) return;
  // The routes would keep unknown fields, which the size of a session does not count.
  request.DiscardUnknownFields();
  if (unanswered_ > 0 || (!std::exchange(has_begun_, true) && request.incremental())) {
    return End(MakeError(v1::INVALID_REQUEST,
                         "the first request of a fetch session must not be incremental, and each "
                         "further request must wait for the previous response"));
  }
  if (!request.incremental()) mode_ = FetchMode::Of(request.fetch());
  mode_.CopyTo(*request.mutable_fetch());
  max_bytes_ = request.fetch().max_bytes();
  auto requests = routes_.Split(std::move(request), finder_, busy_shards_);
  if (!requests.ok()) return End(requests.status());
  std::erase_if(parts_, [&](const auto& part) { return !requests->contains(part.first); });
  joint_wait_->Reset();
  busy_shards_ = 0;
  unanswered_ = requests->size();
  for (auto& [shard, part] : *requests) PartOf(shard)->Send(std::move(part));
  if (requests->empty()) Respond();
}

RoutedFetchSession::Part& RoutedFetchSession::PartOf(int shard) {
  if (const auto open = parts_.find(shard); open != parts_.end()) return open->second;
  RequestContext caller = stream_->context();
  caller.joint_wait = joint_wait_;
  const Part::Events events{std::bind_front(&RoutedFetchSession::OnResponse, this),
                            [this](const absl::Status& why) { End(why); }};
  return parts_
      .try_emplace(shard, shards_, shard, fetch_methods::kFetchSessionWithPayloads, caller,
                   Part::Pacing::kNone, events)
      .first->second;
}

void RoutedFetchSession::OnResponse(fetch_methods::FetchResponse response) {
  if (HasRecords(response)) ++busy_shards_;
  for (int i = 0; i < response.message.partitions_size(); ++i) MoveItem(response, i, response_);
  if (--unanswered_ == 0) Respond();
}

void RoutedFetchSession::Respond() {
  fetch_methods::FetchResponse response = std::exchange(response_, {});
  // After a pause, any number of shards may have records.
  if (busy_shards_ == 0) busy_shards_ = SIZE_MAX;
  routes_.Finish(response, max_bytes_);
  stream_->Send(response);
  if (is_half_closed_) return End(absl::OkStatus());
  // A client that does not read its responses gets no further ones.
  if (stream_->pending_bytes() > 0) stream_->SetReading(false);
}

void RoutedFetchSession::OnHalfClose() {
  is_half_closed_ = true;
  if (unanswered_ == 0) End(absl::OkStatus());
}

}  // namespace conclave::broker
