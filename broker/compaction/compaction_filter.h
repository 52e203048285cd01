#ifndef CONCLAVE_BROKER_COMPACTION_COMPACTION_FILTER_H_
#define CONCLAVE_BROKER_COMPACTION_COMPACTION_FILTER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "absl/status/statusor.h"
#include "broker/compaction/key_offset_map.h"
#include "broker/compaction/segment_reader.h"
#include "broker/log/derived/aborted_transactions.h"
#include "broker/log/derived/producer_state.h"
#include "common/base/types/ids.h"
#include "common/data/record/record_view.h"

namespace conclave::compaction {

// Decides which records one pass of compaction removes. First pass the dirty batches to AddKeys(),
// then all batches to Apply(). It has no I/O. Not thread-safe.
class CompactionFilter {
 public:
  struct Options {
    // The first offset that has never been compacted.
    Offset dirty_start;
    // Compaction removes the tombstones below this offset.
    Offset tombstones_end;
    Offset high_watermark;
    // The memory for keys, in bytes.
    size_t key_bytes = 0;
    // The aborted transactions among the batches. All other transactions there must have committed.
    log::AbortedTransactions aborted = {};
  };

  // `producers` is the current state of the log's idempotent producers.
  CompactionFilter(const Options& options, const log::ProducerState::Producers& producers);

  // Remembers the keys of the next dirty batch. Returns false if the memory is full; do not add
  // more batches then. Returns the errors of BatchReader.
  absl::StatusOr<bool> AddKeys(const StoredBatch& batch);
  // The filter knows the keys of all dirty records below this offset.
  Offset keys_end() const { return keys_end_; }
  // The offset after the last tombstone that AddKeys() has seen; nullopt if there is none.
  std::optional<Offset> new_tombstones_end() const { return new_tombstones_end_; }
  const KeyOffsetMap& keys() const { return keys_; }

  // Removes replaced records and expired tombstones from `batch`. Records without a key stay. An
  // empty batch keeps its producer only if replicas need it to detect duplicates (KIP-98). Returns
  // true if the batch has changed.
  //
  // Also removes aborted records, and the transactional bit of all other batches. Their markers are
  // then needless, and expire like tombstones. The last marker of each producer stays.
  absl::StatusOr<bool> Apply(StoredBatch& batch);

  // The approximate size of all records that AddKeys() and Apply() have read, without compression.
  uint64_t decoded_bytes() const { return decoded_bytes_; }

 private:
  struct Producer {
    // Compaction keeps the sequence numbers of the producer's batches from this offset on, for
    // duplicate detection.
    Offset needed_from;
    // True if a truncation can remove all batches that the log remembers of this producer. The log
    // then rebuilds the producer's state from its last older batch.
    bool may_be_truncated = false;
    // Compaction keeps the producer's transaction markers from this offset on.
    Offset markers_from;
  };

  bool Keeps(const RecordView& record) const;
  bool NeedsSequences(const BatchHeader& header) const;
  // FilterMarker() and FilterRecords() return the rewritten batch; nullopt if it needs no change.
  std::optional<Buffer> FilterMarker(const BatchHeader& header) const;
  absl::StatusOr<std::optional<Buffer>> FilterRecords(const StoredBatch& batch);

  const Offset tombstones_end_;
  const log::AbortedTransactions aborted_;
  KeyOffsetMap keys_;
  Offset keys_end_;
  uint64_t decoded_bytes_ = 0;
  std::optional<Offset> new_tombstones_end_;
  std::map<ProducerId, Producer> producers_;
};

}  // namespace conclave::compaction

#endif  // CONCLAVE_BROKER_COMPACTION_COMPACTION_FILTER_H_
