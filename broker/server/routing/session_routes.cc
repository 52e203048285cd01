#include "broker/server/routing/session_routes.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/server/routing/fetch_limits.h"
#include "broker/server/routing/request_items.h"
#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"

namespace conclave::broker {

void SessionRoutes::Remove(const Route& route, Parts& parts) {
  *parts[route.shard].add_forgotten() = route.asked;
  if (--counts_[route.shard] == 0) counts_.erase(route.shard);
}

void SessionRoutes::Add(const Route& route, Parts& parts) {
  *parts[route.shard].mutable_fetch()->add_partitions() = route.asked;
}

absl::StatusOr<SessionRoutes::Parts> SessionRoutes::Split(v1::FetchSessionRequest request,
                                                          const ShardFinder& finder) {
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
    const auto [entry, is_new] = routes_.try_emplace(KeyOf(asked), Route{.place = routes_.size()});
    if (std::ssize(routes_) > kMostPartitionsPerRequest) {
      return MakeError(v1::INVALID_REQUEST, absl::StrCat("a fetch session can have at most ",
                                                         kMostPartitionsPerRequest, " partitions"));
    }
    if (is_new) ++counts_[entry->second.shard = finder.ShardOf(asked)];
    entry->second.asked = std::move(asked);
    Add(entry->second, parts);
  }
  std::erase_if(parts, [this](const auto& part) { return !counts_.contains(part.first); });
  v1::FetchRequest& limits = *request.mutable_fetch();
  limits.clear_partitions();
  limits.set_max_bytes(MaxBytesOfPart(limits.max_bytes(), parts.size()));
  for (auto& [shard, part] : parts) part.mutable_fetch()->MergeFrom(limits);
  return parts;
}

void SessionRoutes::Finish(fetch_methods::FetchResponse& response, bool has_all) {
  std::vector<int> order(has_all ? routes_.size() : 0);
  for (int i = 0; i < response.message.partitions_size(); ++i) {
    const v1::FetchPartitionResult& result = response.message.partitions(i);
    if (result.has_error()) failed_.insert(KeyOf(result));
    if (has_all) order[routes_.at(KeyOf(result)).place] = i;
  }
  if (!has_all) return;
  fetch_methods::FetchResponse unsorted = TakeItems(response);
  for (const int index : order) MoveItem(unsorted, index, response);
}

}  // namespace conclave::broker
