#ifndef CONCLAVE_BROKER_BUCKET_FORMAT_RECORDS_OBJECT_H_
#define CONCLAVE_BROKER_BUCKET_FORMAT_RECORDS_OBJECT_H_

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/derived/aborted_transactions.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// The description of consecutive batches that become one object.
struct RecordsObject {
  // Builds the index and the manifest entry for `batches`. `batches` must not be empty, and must
  // lie below the last stable offset. `aborted` must have all aborted transactions that overlap
  // them. A chunk has at most `chunk_bytes`, or a single batch. Returns CORRUPT_MESSAGE if a batch
  // is damaged, or if offsets are missing between two of them.
  static absl::StatusOr<RecordsObject> Describe(const Buffer& batches,
                                                const log::AbortedTransactions& aborted,
                                                size_t chunk_bytes, WallTime now);

  // The manifest's entry for the object. The caller sets its `contents` after the upload.
  v1::TierExtent extent;
  v1::TierIndex index;
  // The leader epochs of the batches.
  std::vector<v1::TierEpoch> epochs;
  // The producers that have a transaction marker among the batches.
  std::set<ProducerId> ended_transactions;
  // The transactions that are still open at the end of the batches.
  std::map<ProducerId, v1::TierCutTransaction> cut_transactions;
};

// Returns Failure::kDamaged unless the chunks of `index` cover exactly the offsets and the bytes of
// `extent`. `key` names the object.
absl::Status CheckIndex(const v1::TierIndex& index, const v1::TierExtent& extent,
                        const std::string& key);

// A downloaded chunk whose checksums and offsets have been checked.
struct Chunk {
  // Validates downloaded `bytes`. Returns Failure::kDamaged if they do not match `description`.
  static absl::StatusOr<Chunk> Open(const Buffer& bytes, const v1::TierChunk& description,
                                    const std::string& key);

  Buffer batches;
  log::AbortedTransactions aborted;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_FORMAT_RECORDS_OBJECT_H_
