#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCHER_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCHER_H_

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/connection/source_connection.h"
#include "broker/link/source/fetch_rate_limiter.h"
#include "broker/link/source/source_fetch.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {

// Combines the fetches of all partitions that a shard copies from one broker of the source. It has
// one request in flight, which waits at that broker for new records.
//
// Not thread-safe; use it on `executor`. Each partition that uses the fetcher must hold exactly one
// std::shared_ptr to it. The reference count tells the fetcher whether a request includes all its
// partitions.
class SourceFetcher : public std::enable_shared_from_this<SourceFetcher> {
 public:
  SourceFetcher(std::unique_ptr<SourceConnection> connection,
                std::shared_ptr<FetchRateLimiter> limit, Executor& executor)
      : connection_(std::move(connection)), limit_(std::move(limit)), executor_(executor) {}

  // Fetches one partition as part of the next combined request. The result may have no batches. A
  // newer call for the same partition replaces a waiting one.
  Future<absl::StatusOr<FetchedRecords>> Fetch(SourceFetchTarget wanted);

 private:
  struct Waiting {
    SourceFetchTarget wanted;
    Future<absl::StatusOr<FetchedRecords>>::Promise result;
  };

  Future<bool> Run();
  std::vector<Waiting> TakeWaiting();
  // Sends one Fetch request for the partitions in `served`. Returns the number of fetched bytes.
  Future<size_t> FetchAll(std::vector<Waiting> served);

  const std::unique_ptr<SourceConnection> connection_;
  const std::shared_ptr<FetchRateLimiter> limit_;
  Executor& executor_;
  std::vector<Waiting> waiting_;
  std::optional<Future<bool>> running_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCHER_H_
