#include "broker/link/mirror/source_connection_pool.h"

#include <algorithm>
#include <cstdint>
#include <set>

#include "absl/status/statusor.h"
#include "broker/link/source/source_groups.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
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

Future<absl::StatusOr<bool>> SourceConnectionPool::HaveGroupsPassed(SourcePartition partition,
                                                                    Offset offset,
                                                                    std::set<std::string> readers) {
  const Clock& clock = cluster_->executor().clock();
  const auto have_passed = [&] {
    std::set<std::string> passed;
    for (const auto& [name, group] : groups_) {
      if (!group.offsets.contains(partition)) continue;
      if (group.offsets.at(partition).offset < offset.value()) return false;
      passed.insert(name);
    }
    return !passed.empty() && std::ranges::includes(passed, readers);
  };
  if (clock.Now() < groups_valid_until_ && have_passed()) co_return true;
  const auto all = [](const std::string&) { return true; };
  const GroupQuery query{all, all};
  const auto groups = co_await ReadGroups(*cluster_, query);
  // After a permanent error, the link assumes that a group needs the records.
  if (ErrorCodeOf(groups.status()) == v1::INVALID_CONFIG) co_return false;
  CO_RETURN_IF_ERROR(groups.status());
  for (const auto& [name, group] : *groups) {
    if (ErrorCodeOf(group.error) == v1::NOT_READY) co_return group.error;
    if (!group.error.ok()) co_return false;
  }
  groups_ = *groups;
  groups_valid_until_ = clock.Now() + Duration::Seconds(10);
  co_return have_passed();
}

}  // namespace conclave::link
