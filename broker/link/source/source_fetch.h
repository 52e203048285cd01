#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCH_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_client.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_offsets.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/kafka/messages/fetch.h"

namespace conclave::link {

struct SourceFetchTarget {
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
kafka::FetchRequest FetchRequestFor(const std::vector<SourceFetchTarget>& wanted, int32_t max_bytes,
                                    Duration max_wait);
// Returns the highest Fetch version that can encode `request`. Versions with topic ids require that
// all topics have an id.
int16_t MaxVersionOf(const kafka::FetchRequest& request);
// Returns one result for each wanted partition. A source that throttles the link sends no
// partitions; the results are nullopt then.
std::vector<std::optional<absl::StatusOr<FetchedRecords>>> SplitFetchResponse(
    const std::vector<SourceFetchTarget>& wanted,
    const absl::StatusOr<kafka::FetchResponse>& response);
// Returns how long the source has asked the link to wait (KIP-219), but at most a minute.
Duration ThrottleTimeOf(const absl::StatusOr<kafka::FetchResponse>& response);

// Fetches existing records of one partition, without waiting for new records.
Future<absl::StatusOr<FetchedRecords>> FetchOnce(SourceClient& source, SourceFetchTarget wanted);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_FETCH_H_
