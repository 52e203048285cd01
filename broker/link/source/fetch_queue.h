#ifndef CONCLAVE_BROKER_LINK_SOURCE_FETCH_QUEUE_H_
#define CONCLAVE_BROKER_LINK_SOURCE_FETCH_QUEUE_H_

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/connection/source_connection.h"
#include "broker/link/source/rate_limit.h"
#include "broker/link/source/source_fetch.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {

// Joins the fetches of all partitions that a shard copies from one broker of the source. It has
// one request in flight, which waits at that broker for new records.
//
// Not thread-safe; use it on `executor`. Each partition that uses the queue must hold exactly one
// std::shared_ptr to it. The queue thus knows whether its request has all partitions.
class FetchQueue : public std::enable_shared_from_this<FetchQueue> {
 public:
  FetchQueue(std::unique_ptr<SourceConnection> connection, std::shared_ptr<RateLimit> limit,
             Executor& executor)
      : connection_(std::move(connection)), limit_(std::move(limit)), executor_(executor) {}

  // The result may have no batches. A newer call for the same partition replaces a waiting one.
  Future<absl::StatusOr<FetchedRecords>> Fetch(WantedRecords wanted);

 private:
  struct Waiting {
    WantedRecords wanted;
    Future<absl::StatusOr<FetchedRecords>>::Promise result;
  };

  Future<bool> Run();
  std::vector<Waiting> TakeWaiting();
  // Returns the number of fetched bytes.
  Future<size_t> FetchAll(std::vector<Waiting> served);

  const std::unique_ptr<SourceConnection> connection_;
  const std::shared_ptr<RateLimit> limit_;
  Executor& executor_;
  std::vector<Waiting> waiting_;
  std::optional<Future<bool>> running_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_FETCH_QUEUE_H_
