#include "broker/link/mirror/source_connection_pool.h"

#include <algorithm>
#include <cstdint>

#include "common/base/executor/task_host.h"
#include "common/base/types/time.h"

namespace conclave::link {

std::shared_ptr<SourceFetcher> SourceConnectionPool::QueueOf(const std::string& endpoint) {
  std::erase_if(queues_, [](const auto& entry) { return entry.second.expired(); });
  if (auto queue = queues_[endpoint].lock()) return queue;
  auto queue = std::make_shared<SourceFetcher>(cluster_->NewConnection(endpoint), limit_,
                                               cluster_->executor());
  queues_[endpoint] = queue;
  return queue;
}

Future<std::shared_ptr<const void>> SourceConnectionPool::AwaitTurnToCompare() {
  constexpr int64_t kMaxComparisons = 16;
  while (turn_.use_count() > kMaxComparisons)
    co_await Delay(cluster_->executor(), Duration::Milliseconds(50));
  co_return turn_;
}

size_t SourceConnectionPool::BytesOfPartition() const {
  size_t partitions = 1;
  for (const auto& [endpoint, queue] : queues_)
    partitions += static_cast<size_t>(queue.use_count());
  return std::clamp<size_t>((32 << 20) / partitions, 128 << 10, 2 << 20);
}

}  // namespace conclave::link
