#ifndef CONCLAVE_BROKER_LINK_MIRROR_COMMITTED_BATCHES_H_
#define CONCLAVE_BROKER_LINK_MIRROR_COMMITTED_BATCHES_H_

#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_fetch.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/record/batch_check.h"
#include "conclave/internal/link_records.pb.h"

namespace conclave::link {

// Batches in the order of their offsets. There may be gaps between them, and after the last one.
struct BatchRange {
  std::vector<ProducedBatch> batches;
  // The offset at which the next read continues.
  Offset end;
  // True if compaction may have removed records of the range.
  bool has_gaps = false;
};

// Checks the answer to a fetch at `from`, and returns the batches that a consumer with
// `read_committed` would deliver. It ignores the partial batch with which Kafka may end an answer.
// It stops before an invalid batch, and returns an error if that is the first one.
absl::StatusOr<BatchRange> CommittedBatches(const FetchedRecords& fetched, Offset from);

// Converts fetched batches for appending to the mirror, so that they cover all offsets from
// `log_end` to the end of `range`. Removes producer ids, and records before `source_start`. Fills
// offset gaps with empty batches, or with the transaction markers that `rewind` lists. Returns
// LOG_TRUNCATED if a batch of the source begins before `log_end`.
absl::StatusOr<std::vector<ProducedBatch>> BatchesToAppend(const BatchRange& range, Offset log_end,
                                                           Offset source_start,
                                                           const v1::LinkRewind& rewind);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_COMMITTED_BATCHES_H_
