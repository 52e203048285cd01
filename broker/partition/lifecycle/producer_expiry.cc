#include "broker/partition/lifecycle/producer_expiry.h"

#include <algorithm>
#include <vector>

namespace conclave::broker {
namespace {

constexpr Duration kProducerPassInterval = Duration::Seconds(5);
// Requests wait for the same executor. So many entries take some tens of milliseconds.
constexpr size_t kProducerEntriesPerTick = 200'000;

size_t ProducerCount(const Replica& replica) {
  return replica.log().producers().producers().size();
}

// Returns the greatest limit for each of `sizes` under which their sum is at most `total`.
size_t CommonLimit(std::vector<size_t> sizes, size_t total) {
  std::ranges::sort(sizes);
  for (size_t i = 0; i < sizes.size(); total -= sizes[i++]) {
    const size_t share = total / (sizes.size() - i);
    if (sizes[i] > share) return share;
  }
  return SIZE_MAX;
}

}  // namespace

void ProducerExpiry::Tick(MonotonicTime now) {
  if (now >= crowded_until_) crowded_partition_.clear();
  if (!position_ && now < next_pass_) return;
  const size_t max_entries = EntriesPerReplica();
  // A shard above the limit must keep up with its clients, however long that takes.
  const size_t max_work = max_entries == SIZE_MAX ? kProducerEntriesPerTick : SIZE_MAX;
  size_t work = 0;
  while (Replica* replica = partitions_.NextReplica(position_.value_or(PartitionId()))) {
    if (work >= max_work) return;
    position_ = replica->id();
    work += Expire(*replica, max_entries, now);
  }
  std::erase_if(ages_, [this](const auto& entry) {
    const Replica* replica = partitions_.FindReplica(entry.first);
    return replica == nullptr || ProducerCount(*replica) == 0;
  });
  position_.reset();
  next_pass_ = now + kProducerPassInterval;
  // The other shards must learn at once that there is room again.
  if (work > 0) EntriesPerReplica();
}

// Only the replicas with the most producers lose some, so a careless client harms its own topics.
size_t ProducerExpiry::EntriesPerReplica() {
  std::vector<size_t> sizes;
  int64_t own = 0;
  partitions_.ForEachReplica([&](const Replica& replica) {
    own += static_cast<int64_t>(sizes.emplace_back(ProducerCount(replica)));
  });
  const int64_t all = *options_.all_entries += own - std::exchange(counters_.entries, own);
  if (all <= options_.max_entries) return SIZE_MAX;
  // The shards remove a tenth more than necessary, so that this is rarely needed.
  const int64_t target = options_.max_entries * 9 / 10;
  const int64_t kept = std::max(target / options_.shards, target - (all - own));
  return CommonLimit(std::move(sizes), static_cast<size_t>(kept));
}

ProducerExpiry::Ages& ProducerExpiry::AgesOf(const Replica& replica) {
  auto found = ages_.find(replica.id());
  // A new log, or one that has lost committed records, uses old offsets for new batches.
  if (found == ages_.end() || found->second.incarnation != replica.incarnation() ||
      found->second.high_watermark > replica.high_watermark()) {
    const Ages fresh{replica.incarnation(), Offset(), OffsetAgeTracker(options_.expiration),
                     OffsetAgeTracker(kLeastTransactionalAge)};
    found = ages_.insert_or_assign(replica.id(), fresh).first;
  }
  found->second.expired.SetAge(options_.expiration);
  found->second.high_watermark = replica.high_watermark();
  return found->second;
}

size_t ProducerExpiry::Expire(Replica& replica, size_t max_entries, MonotonicTime now) {
  const size_t entries = ProducerCount(replica);
  if (entries == 0 || replica.is_truncating()) return 0;
  Ages& ages = AgesOf(replica);
  ages.old_markers.Update(ages.high_watermark, now);
  const bool has_aged = ages.expired.Update(ages.high_watermark, now);
  if (!has_aged && entries <= max_entries) return 0;
  const auto remove_below = [&](Offset offset) {
    return replica.log().ExpireProducers({offset, std::min(offset, ages.old_markers.offset())});
  };
  if (has_aged) counters_.expired += remove_below(ages.expired.offset());
  if (ProducerCount(replica) > max_entries) {
    crowded_partition_ = replica.name();
    crowded_until_ = now + Duration::Seconds(3600);
    counters_.evicted += remove_below(
        std::min(replica.log().producers().OffsetThatKeeps(max_entries), ages.high_watermark));
  }
  return entries;
}

}  // namespace conclave::broker
