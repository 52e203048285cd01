#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCH_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_cluster.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_offsets.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/kafka/messages/fetch.h"

namespace conclave::link {

struct WantedRecords {
  SourceLeader leader;
  Offset offset;
  int32_t max_bytes = 0;
};

// The answer of a source for one partition. Its batches have not been checked.
struct FetchedRecords {
  SourceBounds bounds;
  Buffer batches;
  // The producers of the aborted transactions, by the first offsets of the transactions.
  std::multimap<int64_t, int64_t> aborted;
};

// Version 11 is the first in which a Conclave source reports a gap at the end of a log.
inline constexpr int16_t kMinFetchVersion = 11;

// Returns a fetch with `read_committed` that keeps the order of the partitions.
kafka::FetchRequest FetchRequestFor(const std::vector<WantedRecords>& wanted, int32_t max_bytes,
                                    Duration max_wait);
// Returns the highest version for the request. It names topics by id if all of them have one.
int16_t MaxVersionOf(const kafka::FetchRequest& request);
// Returns one result for each wanted partition. A source that throttles the link sends no
// partitions; the results are nullopt then.
std::vector<std::optional<absl::StatusOr<FetchedRecords>>> SplitFetchResponse(
    const std::vector<WantedRecords>& wanted, const absl::StatusOr<kafka::FetchResponse>& response);
// Returns how long the source has asked the link to wait (KIP-219), but at most a minute.
Duration ThrottleTimeOf(const absl::StatusOr<kafka::FetchResponse>& response);

// Fetches records of one partition that exist already.
Future<absl::StatusOr<FetchedRecords>> FetchOnce(SourceCluster& source, WantedRecords wanted);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCH_H_
