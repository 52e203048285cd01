#include "broker/server/routing/fetch_session_routes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/server/routing/fetch_limits.h"
#include "broker/server/routing/request_items.h"
#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"

namespace conclave::broker {

void FetchSessionRoutes::Remove(const Route& route, Parts& parts) {
  *parts[route.shard].add_forgotten() = route.asked;
  if (--counts_[route.shard] == 0) counts_.erase(route.shard);
}

void FetchSessionRoutes::Add(const Route& route, Parts& parts) {
  *parts[route.shard].mutable_fetch()->add_partitions() = route.asked;
}

absl::StatusOr<FetchSessionRoutes::Parts> FetchSessionRoutes::Split(v1::FetchSessionRequest request,
                                                                    const ShardFinder& finder,
                                                                    size_t busy_shards) {
  if (!request.incremental()) *this = {};
  Parts parts;
  for (const auto& [shard, count] : counts_) parts[shard].set_incremental(true);
  for (const v1::FetchPartition& old : request.forgotten()) {
    if (const auto entry = routes_.extract(KeyOf(old))) Remove(entry.mapped(), parts);
  }
  for (const Key& key : std::exchange(failed_, {})) {
    const auto found = routes_.find(key);
    if (found == routes_.end()) continue;
    Route& route = found->second;
    const int shard = finder.ShardOf(route.asked);
    if (shard == route.shard) continue;
    Remove(route, parts);
    ++counts_[route.shard = shard];
    Add(route, parts);
  }
  for (v1::FetchPartition& asked : ItemsOf(*request.mutable_fetch())) {
    const auto [entry, is_new] = routes_.try_emplace(KeyOf(asked), Route{.place = next_place_++});
    if (std::ssize(routes_) > kMostPartitionsPerRequest) {
      return MakeError(v1::INVALID_REQUEST, "a fetch session can have at most ",
                       kMostPartitionsPerRequest, " partitions");
    }
    if (is_new) ++counts_[entry->second.shard = finder.ShardOf(asked)];
    entry->second.asked = std::move(asked);
    Add(entry->second, parts);
  }
  std::erase_if(parts, [this](const auto& part) { return !counts_.contains(part.first); });
  v1::FetchRequest& limits = *request.mutable_fetch();
  limits.clear_partitions();
  limits.set_max_bytes(MaxBytesOfPart(limits.max_bytes(), std::min(parts.size(), busy_shards)));
  for (auto& [shard, part] : parts) part.mutable_fetch()->MergeFrom(limits);
  return parts;
}

void FetchSessionRoutes::Finish(fetch_methods::FetchResponse& response, int32_t max_bytes) {
  fetch_methods::FetchResponse unsorted = TakeItems(response);
  // Each route with the index of its result in `unsorted`.
  std::vector<std::pair<Route*, int>> order;
  for (int i = 0; i < unsorted.message.partitions_size(); ++i) {
    const v1::FetchPartitionResult& result = unsorted.message.partitions(i);
    if (result.has_error()) failed_.insert(KeyOf(result));
    order.emplace_back(&routes_.at(KeyOf(result)), i);
  }
  std::ranges::sort(order, {}, [](const auto& entry) { return entry.first->place; });
  for (const auto& [route, index] : order) MoveItem(unsorted, index, response);
  const auto route_at = [&](int index) { return order[static_cast<size_t>(index)].first; };
  size_t turn = 0;
  DropExcess(
      response, max_bytes, turn, [&](int index) { return route_at(index)->asked.offset(); },
      [&](int index) { return route_at(index)->asked.max_bytes(); });
  for (int i = 0; i < response.message.partitions_size(); ++i) {
    const bool has_records = !response.payloads[static_cast<size_t>(i)].empty() ||
                             !response.message.partitions(i).records().empty();
    if (has_records) route_at(i)->place = next_place_++;
  }
}

}  // namespace conclave::broker
