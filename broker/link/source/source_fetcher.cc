#include "broker/link/source/source_fetcher.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>

#include "broker/link/source/source_client.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/clock/clock.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/time.h"
#include "common/data/kafka/messages/fetch.h"
#include "common/data/record/batch_header.h"

namespace conclave::link {
namespace {

bool HasWholeBatch(const absl::StatusOr<FetchedRecords>& fetched) {
  const auto header = fetched.ok() ? ParseBatchHeader(fetched->batches, 0) : std::nullopt;
  return header && header->size_bytes() <= static_cast<int64_t>(fetched->batches.size());
}

}  // namespace

Future<absl::StatusOr<FetchedRecords>> SourceFetcher::Fetch(SourceFetchTarget wanted) {
  executor_.CheckCurrent();
  waiting_.push_back({std::move(wanted), {}});
  auto result = waiting_.back().result.future();
  if (!running_ || running_->is_ready()) running_.emplace(Run());
  return result;
}

// The request of an earlier leadership may still wait. If a fetch named the partition twice, the
// new leader could get the records for the other offset, and would take the difference for a gap.
std::vector<SourceFetcher::Waiting> SourceFetcher::TakeWaiting() {
  std::set<std::pair<int32_t, std::string>> seen;
  std::vector<Waiting> taken;
  for (; !waiting_.empty(); waiting_.pop_back()) {
    const SourceLeader& leader = waiting_.back().wanted.leader;
    if (seen.emplace(leader.partition, leader.topic).second)
      taken.push_back(std::move(waiting_.back()));
  }
  std::ranges::reverse(taken);
  return taken;
}

Future<bool> SourceFetcher::Run() {
  constexpr size_t kSmallFetchBytes = 64 << 10;
  while (!waiting_.empty()) {
    const auto partitions = static_cast<int64_t>(waiting_.size());
    const size_t bytes = co_await FetchAll(TakeWaiting());
    // Each request names all partitions, so small fetches must not follow each other at once.
    const Duration pause =
        Duration::Microseconds(bytes < kSmallFetchBytes ? 2000 + 20 * partitions : 0);
    const Clock& clock = executor_.clock();
    const uint64_t rate = limit_->rate();
    const MonotonicTime end = clock.Now() + std::max(pause, limit_->Count(bytes, clock.Now()));
    while (clock.Now() < end && limit_->rate() == rate)
      co_await Delay(executor_, std::min(end - clock.Now(), Duration::Seconds(1)));
  }
  co_return true;
}

Future<size_t> SourceFetcher::FetchAll(std::vector<Waiting> served) {
  std::vector<SourceFetchTarget> wanted;
  for (const Waiting& each : served) wanted.push_back(each.wanted);
  // A partition that is missing waits for its disk or its followers, and will soon want records.
  const bool has_all = static_cast<int64_t>(wanted.size()) >= weak_from_this().use_count();
  const kafka::FetchRequest request =
      FetchRequestFor(wanted, limit_->FetchBytes(), Duration::Milliseconds(has_all ? 500 : 5));
  const auto response = co_await connection_->Call(request, kMinFetchVersion, MaxVersionOf(request),
                                                   SourceClient::kRequestTimeout);
  const auto results = SplitFetchResponse(wanted, response);
  size_t bytes = 0;
  // Partitions that have got no batch continue first, and so come first in the next request. Only
  // the first partition with records gets a batch that exceeds its limit (KIP-74).
  for (const bool has_batch : {false, true}) {
    for (size_t i = 0; i < served.size(); ++i) {
      if (!results[i] && !has_batch) waiting_.insert(waiting_.begin(), served[i]);
      if (!results[i] || HasWholeBatch(*results[i]) != has_batch) continue;
      if (results[i]->ok()) bytes += (*results[i])->batches.size();
      executor_.Post([promise = served[i].result, result = *results[i]]() mutable {
        promise.Set(std::move(result));
      });
    }
  }
  const Future<bool>::Promise have_continued;
  executor_.Post([have_continued] { have_continued.Set(true); });
  co_await have_continued.future();
  if (ThrottleTimeOf(response) > Duration()) co_await Delay(executor_, ThrottleTimeOf(response));
  co_return bytes;
}

}  // namespace conclave::link
