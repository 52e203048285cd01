#ifndef CONCLAVE_BROKER_LOG_DERIVED_TRANSACTION_INDEX_H_
#define CONCLAVE_BROKER_LOG_DERIVED_TRANSACTION_INDEX_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/log/derived/aborted_transactions.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

// The open and the aborted transactions of one partition, derived from the headers of its batches
// (KIP-98). Not thread-safe.
class TransactionIndex {
 public:
  static constexpr size_t kRecentMarkers = 1'000;

  struct Open {
    Offset first_offset;
    ProducerEpoch epoch;
    friend bool operator==(const Open&, const Open&) = default;
  };
  struct Aborted {
    ProducerId producer;
    Offset first_offset;
    Offset marker;
    // The last stable offset just after the abort marker: all transactions that began below it had
    // ended.
    Offset stable_after;
    friend bool operator==(const Aborted&, const Aborted&) = default;
  };
  struct Marker {
    Offset offset;
    // The last stable offset just before this marker: all transactions that began below it had
    // ended.
    Offset stable_before;
    friend bool operator==(const Marker&, const Marker&) = default;
  };
  // The whole state of the index. `aborted` and `markers` are sorted by the offset of the marker.
  struct Contents {
    std::map<ProducerId, Open> open;
    std::deque<Aborted> aborted;
    // All markers that may still be above the high watermark, and at least the newest
    // kRecentMarkers markers.
    std::deque<Marker> markers;
    friend bool operator==(const Contents&, const Contents&) = default;
  };

  TransactionIndex() = default;
  explicit TransactionIndex(Contents contents);

  const Contents& contents() const { return contents_; }
  bool empty() const { return contents_.open.empty() && contents_.markers.empty(); }
  // Returns nullptr if the producer has no open transaction.
  const Open* FindOpen(ProducerId producer) const;

  // Adds the next batch of the log.
  void AddBatch(const BatchHeader& header);
  // Removes the batches at `end` and later. Returns true if that includes a marker. The index must
  // then be built again from the whole log.
  bool TruncateTo(Offset end);
  // Forgets the aborted transactions below `offset`, because the log has none of their records.
  void ForgetAborted(Offset offset);
  // Reports that all batches below `offset` are committed, so that old markers can be forgotten.
  void MarkCommitted(Offset offset);

  // Returns the offset below which every transaction has ended with a marker below the high
  // watermark.
  Offset LastStableOffset(Offset high_watermark) const;
  // Returns the aborted transactions that a read of [from, limit) may meet. Lowers `limit` if there
  // are more than about `max_count`; it is then the end of a marker that lies at or after both
  // `from` and `compacted_end`.
  AbortedTransactions AbortedIn(Offset from, Offset& limit, size_t max_count = SIZE_MAX,
                                Offset compacted_end = Offset()) const;
  // Returns the offsets of the last kRecentMarkers markers below `end`, in ascending order.
  std::vector<Offset> RecentMarkers(Offset end) const;

 private:
  // Returns the first offset of the oldest open transaction, but at most `limit`.
  Offset FirstOpen(Offset limit) const;
  void End(ProducerId producer, Offset marker, bool is_commit);
  std::deque<Marker>::const_iterator FirstMarkerFrom(Offset offset) const;

  Contents contents_;
  // The first offsets of the open transactions.
  std::set<Offset> first_offsets_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_DERIVED_TRANSACTION_INDEX_H_
