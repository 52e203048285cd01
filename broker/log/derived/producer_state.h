#ifndef CONCLAVE_BROKER_LOG_DERIVED_PRODUCER_STATE_H_
#define CONCLAVE_BROKER_LOG_DERIVED_PRODUCER_STATE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "broker/log/derived/transaction_index.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

// A batch that an idempotent producer has sent and that is in the log.
struct RememberedBatch {
  ProducerEpoch epoch;
  int32_t first_sequence = 0;
  int32_t last_sequence = 0;
  Offset first_offset;
  Offset last_offset;

  friend bool operator==(const RememberedBatch&, const RememberedBatch&) = default;
};

// The last transaction marker of a producer that is in the log.
struct RememberedMarker {
  ProducerEpoch epoch;
  int32_t number = 0;
  Offset offset;

  friend bool operator==(const RememberedMarker&, const RememberedMarker&) = default;
};

struct SequenceCheck {
  // kUnknownProducer is a new batch of an unknown producer whose sequence number is not 0.
  enum class Kind { kNew, kDuplicate, kOutOfOrder, kFenced, kUnknownProducer };
  Kind kind = Kind::kNew;
  // The offsets of the first and the last record of the stored batch, if the new batch is a
  // duplicate.
  Offset duplicate_of;
  Offset duplicate_last;
  // OK for new batches, duplicates and unknown producers. Otherwise OUT_OF_ORDER_SEQUENCE_NUMBER or
  // INVALID_PRODUCER_EPOCH, with the received and the expected values.
  absl::Status status;
};

// Detects duplicate batches in one partition (KIP-98). Keeps the last five batches of each
// producer. The data comes from the batches in the log, and is kept after retention has deleted
// them, until the producer expires. Not thread-safe.
class ProducerState {
 public:
  static constexpr size_t kRememberedBatches = 5;

  // If there are more than `max_producers` producers, the ones with the oldest last batch are
  // removed, unless they have an open transaction.
  explicit ProducerState(size_t max_producers = 100'000) : max_producers_(max_producers) {}

  // Returns what the batch is: new, a duplicate, or invalid. A batch without a producer id is
  // always new.
  SequenceCheck Classify(const BatchHeader& header) const;

  // Returns true if a marker has ended this transaction of the producer, or if the producer has a
  // greater epoch by now. Further markers and verification results for the transaction are then
  // stale, and must be ignored.
  bool HasEnded(ProducerId id, ProducerEpoch epoch, int32_t number) const;

  // Adds a batch that was appended at the offset in its header. This checks nothing, because the
  // batch is already in the log.
  void AddBatch(const BatchHeader& header);

  // Removes all batches at `end` and later. Returns true if the state may now lack batches that are
  // still in the log. In that case call BeginReplay(), then AddBatch() for every batch of the log,
  // and then EndReplay().
  bool TruncateTo(Offset end);

  // Starts to rebuild the state from the log, whose first batch begins at `from`. Keeps only the
  // batches below `from`, which retention has deleted. Forgets the others, because a truncation may
  // have removed them.
  void BeginReplay(Offset from);
  void EndReplay();

  void Clear() { producers_.clear(); }

  // A producer expires if its last batch or marker is below the offset `below`. For a transactional
  // producer, the limit is `transactional_below`.
  struct Expiry {
    Offset below;
    Offset transactional_below;
  };
  // Removes the expired producers, except those with an open transaction. Returns their number.
  size_t Expire(const Expiry& expiry, const TransactionIndex& transactions);
  // Returns the expiry offset with which Expire() keeps only the `count` most recently active
  // producers.
  Offset OffsetThatKeeps(size_t count) const;

  struct Producer {
    // The last batches of the producer, the oldest first. Empty only if it has a marker.
    std::vector<RememberedBatch> batches;
    // True if the producer has sent older batches that are no longer in the list.
    bool forgot = false;
    std::optional<RememberedMarker> marker = std::nullopt;

    ProducerEpoch epoch() const;
    // Returns the last batch if it has the current epoch; otherwise nullptr.
    const RememberedBatch* LastOfEpoch() const;
    // The last offset of the producer's last batch or marker.
    Offset last_offset() const;

    friend bool operator==(const Producer&, const Producer&) = default;
  };
  using Producers = std::map<ProducerId, Producer>;
  const Producers& producers() const { return producers_; }
  // Returns the producers with only their batches below `end`. A log that begins at `end` cannot
  // rebuild this state from its own batches.
  Producers Below(Offset end) const;
  // Adds a producer from a stored file or from the leader.
  void Restore(ProducerId id, Producer producer);

 private:
  void RemoveOldest();

  const size_t max_producers_;
  Producers producers_;
  Producers before_replay_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_DERIVED_PRODUCER_STATE_H_
