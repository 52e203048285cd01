#include "broker/server/routing/routed_share_session.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "broker/server/share/session_requests.h"
#include "common/base/types/time.h"
#include "common/network/rpc/request_context.h"

namespace conclave::broker {

void RoutedShareSession::OnMessage(v1::ShareSessionRequest request) {
  if (has_ended_) return;
  if (const absl::Status valid =
          CheckSessionRequest(request, !options_, is_polling_ || is_credit_ending_);
      !valid.ok())
    return End(valid);
  if (!options_) options_ = request.open();
  Requests requests = Split(request);
  if (request.credit() > 0) {
    credit_->Grant(request, shards_.executor().clock().Now());
    is_polling_ = request.has_poll();
  }
  const bool may_have_new_shard =
      !request.added().empty() && !spending_.empty() && !is_polling_ && !is_credit_ending_;
  // Only a shard that knows of credit reports its end.
  const bool needs_answer = request.ends_credit() && spending_.empty();
  if (request.credit() > 0 || may_have_new_shard || needs_answer) Announce(request, requests);
  Send(std::move(requests));
  if (request.ends_credit()) EndCredit();
  UpdateReading();
}

RoutedShareSession::Requests RoutedShareSession::Split(v1::ShareSessionRequest& request) {
  Requests requests;
  const auto part_for = [&](const auto& item) -> v1::ShareSessionRequest& {
    return requests[finder_.ShardOf(PartitionOfItem(item))];
  };
  for (auto& item : *request.mutable_added()) part_for(item).add_added()->Swap(&item);
  for (auto& item : *request.mutable_acknowledgements())
    part_for(item).add_acknowledgements()->Swap(&item);
  for (auto& item : *request.mutable_removed()) part_for(item).add_removed()->Swap(&item);
  // One shard must check the permission, and end a poll.
  if (parts_.empty() && requests.empty()) requests[finder_.AnyShard()];
  return requests;
}

void RoutedShareSession::Announce(const v1::ShareSessionRequest& grant, Requests& requests) {
  for (const auto& [shard, part] : parts_) requests[shard];
  for (auto& [shard, request] : requests) {
    spending_.insert(shard);
    request.set_credit(1);
    if (grant.has_poll()) *request.mutable_poll() = grant.poll();
  }
}

void RoutedShareSession::EndCredit() {
  if (std::exchange(is_credit_ending_, true)) return;
  Requests requests;
  for (const int shard : spending_) requests[shard].set_ends_credit(true);
  Send(std::move(requests));
}

void RoutedShareSession::Send(Requests requests) {
  while (!requests.empty() && !is_closing_) {
    const auto next = requests.upper_bound(last_served_);
    auto request = requests.extract(next != requests.end() ? next : requests.begin());
    const int shard = request.key();
    if (!parts_.contains(shard)) {
      *request.mapped().mutable_open() = *options_;
      RequestContext caller = stream_->context();
      caller.share_credit = credit_;
      const Part::Events events{std::bind_front(&RoutedShareSession::OnResponse, this, shard),
                                std::bind_front(&RoutedShareSession::OnPartClosed, this, shard)};
      parts_.try_emplace(shard, shards_, shard, share_methods::kShareSessionWithPayloads, caller,
                         Part::Pacing::kServer, events);
    }
    ++credit_->queued_requests;
    parts_.at(shard)->Send(std::move(request.mapped()));
  }
}

void RoutedShareSession::OnResponse(int shard, share_methods::SessionResponse response) {
  v1::ShareSessionResponse& message = response.message;
  if (!message.deliveries().empty()) last_served_ = shard;
  if (message.credit_has_ended()) {
    spending_.erase(shard);
    EndCredit();
    message.set_credit_has_ended(spending_.empty());
  }
  if (message.credit_has_ended()) {
    credit_->End();
    is_polling_ = is_credit_ending_ = false;
  }
  // A partition that has failed may have refunded credit, which the other shards can use.
  if (!spending_.empty() && !is_polling_ && !is_credit_ending_ &&
      std::ranges::any_of(message.deliveries(), &v1::ShareDelivery::has_error)) {
    Requests requests;
    Announce({}, requests);
    Send(std::move(requests));
  }
  if (message.credit_has_ended() || message.discards_records() || !message.deliveries().empty() ||
      !message.results().empty())
    stream_->Send(response);
  waiting_.insert(shard);
  if (stream_->pending_bytes() == 0) OnDrained();
}

void RoutedShareSession::OnDrained() {
  for (const int shard : std::exchange(waiting_, {})) {
    if (parts_.contains(shard)) parts_.at(shard)->Resume();
  }
}

void RoutedShareSession::OnHalfClose() {
  is_closing_ = true;
  for (auto& [shard, part] : parts_) part->HalfClose();
  if (parts_.empty()) End(absl::OkStatus());
}

void RoutedShareSession::OnPartClosed(int shard, const absl::Status& why) {
  parts_.erase(shard);
  if (!why.ok() || parts_.empty()) End(why);
}

// A member must not fill the memory with requests for a slow shard, or with results that it does
// not read.
void RoutedShareSession::UpdateReading() {
  constexpr int kMaxQueuedForEachShard = 32;
  if (has_ended_ || has_reading_timer_) return;
  has_reading_timer_ = credit_->queued_requests > kMaxQueuedForEachShard * std::ssize(parts_) ||
                       stream_->pending_bytes() >= kMaxUnsentShareBytes;
  stream_->SetReading(!has_reading_timer_);
  if (!has_reading_timer_) return;
  shards_.executor().PostAfter(Duration::Milliseconds(5), lifetime_.Guard([this] {
    has_reading_timer_ = false;
    UpdateReading();
  }));
}

}  // namespace conclave::broker
