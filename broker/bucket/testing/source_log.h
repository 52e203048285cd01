#ifndef CONCLAVE_BROKER_BUCKET_TESTING_SOURCE_LOG_H_
#define CONCLAVE_BROKER_BUCKET_TESTING_SOURCE_LOG_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/bucket/tier_writer.h"
#include "broker/log/derived/aborted_transactions.h"
#include "broker/log/derived/transaction_index.h"
#include "broker/log/segments/timestamp_search.h"
#include "common/base/buffer/buffer.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// A log in memory with random batches, transactions, timestamps and leader epochs. Tests upload it,
// and compare the tier with it.
class SourceLog {
 public:
  explicit SourceLog(Random random) : random_(random) {}

  // Appends about `count` batches, whose timestamps are around `now`. No transaction stays open.
  void Grow(int count, WallTime now);
  Offset end() const { return end_; }

  // Returns up to `count` batches, starting with the one that contains `from`. The last one may be
  // in the middle of a transaction.
  TierWriter::Upload UploadFrom(Offset from, int count) const;
  // Returns the whole batches that have the offsets [from, to).
  std::string Bytes(Offset from, Offset to, bool hides_aborted) const;
  // Returns the transactions that a log which ends at `end` has open, sorted by their producers.
  std::vector<v1::TierCutTransaction> CutTransactions(Offset end) const;
  // Searches the records [from, to) one by one.
  std::optional<log::TimestampedOffset> FindTimestamp(int64_t timestamp_ms, Offset from,
                                                      Offset to) const;

 private:
  void AddRecords(ProducerId producer, WallTime now);
  void AddMarker(ProducerId producer, WallTime now);
  void Add(const Buffer& batch);
  log::AbortedTransactions AbortedIn(Offset from, Offset to) const;

  Random random_;
  // The key of each batch is the offset after its last record.
  std::map<Offset, Buffer> batches_;
  // All records except the markers.
  std::vector<log::TimestampedOffset> records_;
  log::TransactionIndex transactions_;
  LeaderEpoch epoch_;
  Offset end_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_TESTING_SOURCE_LOG_H_
