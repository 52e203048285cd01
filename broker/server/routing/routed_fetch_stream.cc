#include "broker/server/routing/routed_fetch_stream.h"

#include <utility>

#include "broker/server/routing/fetch_limits.h"
#include "broker/server/routing/request_items.h"
#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"

namespace conclave::broker {

void RoutedFetchStream::OnMessage(v1::FetchRequest request) {
  if (has_ended_) return;
  if (!parts_.empty())
    return End(MakeError(v1::INVALID_REQUEST, "a fetch stream accepts only one request"));
  if (const absl::Status valid = CheckFetchRequest(request); !valid.ok()) return End(valid);
  max_bytes_ = request.max_bytes();
  v1::FetchRequest items = TakeItems(request);
  std::map<int, v1::FetchRequest> requests;
  for (int i = 0; i < items.partitions_size(); ++i) {
    order_.push_back(finder_.ShardOf(items.partitions(i)));
    start_offsets_.push_back(items.partitions(i).offset());
    MoveItem(items, i, requests.try_emplace(order_.back(), request).first->second);
  }
  for (auto& [shard, part] : requests) {
    part.set_max_bytes(MaxBytesOfStreamPart(request.max_bytes(), requests.size()));
    const Part::Events events{std::bind_front(&RoutedFetchStream::OnResponse, this, shard),
                              std::bind_front(&RoutedFetchStream::OnPartClosed, this, shard)};
    parts_
        .try_emplace(shard, shards_, shard, fetch_methods::kFetchStreamWithPayloads,
                     stream_->context(), Part::Pacing::kServer, events)
        .first->second->Send(std::move(part));
  }
}

void RoutedFetchStream::OnResponse(int shard, fetch_methods::FetchResponse response) {
  waiting_.insert(shard);
  if (order_.empty()) {
    stream_->Send(response);
  } else {
    first_responses_[shard] = std::move(response);
    if (first_responses_.size() < parts_.size()) return;
    SendFirstResponse();
    if (end_) return End(*end_);
  }
  if (stream_->pending_bytes() == 0) OnDrained();
}

void RoutedFetchStream::SendFirstResponse() {
  fetch_methods::FetchResponse joined;
  std::map<int, int> next;
  for (const int shard : std::exchange(order_, {}))
    MoveItem(first_responses_.at(shard), next[shard]++, joined);
  first_responses_.clear();
  // The records of all shards together may exceed the limit. The rest is sent in later messages.
  fetch_methods::FetchResponse first = joined;
  std::vector<int> postponed;
  size_t turn = 0;
  DropExcess(first, max_bytes_, turn, [&](int index) {
    postponed.push_back(index);
    return start_offsets_[static_cast<size_t>(index)];
  });
  stream_->Send(first);
  for (const int index : postponed) {
    fetch_methods::FetchResponse later;
    MoveItem(joined, index, later);
    stream_->Send(later);
  }
}

// The last message of a shard says which partition has the error, so the client must get it.
void RoutedFetchStream::OnPartClosed(int shard, const absl::Status& why) {
  if (!first_responses_.contains(shard)) return End(why);
  if (!end_) end_ = why;
}

void RoutedFetchStream::OnDrained() {
  if (has_ended_ || !order_.empty()) return;
  for (const int shard : std::exchange(waiting_, {})) parts_.at(shard)->Resume();
}

}  // namespace conclave::broker
