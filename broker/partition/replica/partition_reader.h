#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_READER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_READER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/log/derived/aborted_transactions.h"
#include "broker/log/derived/epoch_cache.h"
#include "broker/log/log_reader.h"
#include "broker/log/partition_log.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/record/epoch_starts.h"

namespace conclave::broker {

// Everything that a reader of a partition needs from its log. Fetches, offset lookups and
// replication use only this class, so that they do not depend on where the records are stored.
//
// Get it from Replica::reader(), and do not keep it beyond the current task.
class PartitionReader {
 public:
  PartitionReader(const log::PartitionLog& log, const PartitionTier& tier)
      : log_(log), tier_(tier) {}

  // The first offset that clients can read, from the disk or from the bucket.
  Offset start() const { return tier_.VisibleStart(log_.log_start()); }
  // The first offset on this broker's disk. This class cannot read earlier records, which are only
  // in the bucket.
  Offset local_start() const { return log_.log_start(); }
  // The base offset of the batch that contains local_start().
  Offset first_local_batch() const { return log_.first_batch(); }
  // The offset after the last record, committed or not. Consumers stop at Replica::ReadLimit().
  Offset end() const { return log_.log_end(); }
  // Compaction may have removed tombstones below this offset.
  Offset tombstones_removed_below() const {
    return std::min(log_.tombstones_removed_below(), end());
  }
  // Returns false if the local log ends before the tier in the bucket, or diverges from the tier.
  // Such a replica must not lead.
  bool ContinuesTier() const { return tier_.IsContinuedBy(end(), EpochOf(tier_.end() - 1)); }

  // These methods read the log without blocking. ReadFromMemory() returns nullopt if the records
  // are not in memory. The Begin methods return a LogReader, which a FileRead runs on an I/O
  // thread.
  absl::StatusOr<std::optional<log::LogRead>> ReadFromMemory(Offset from, size_t max_bytes,
                                                             Offset limit) const {
    return log_.ReadFromMemory(from, max_bytes, limit);
  }
  absl::StatusOr<log::LogReader> BeginRead(Offset from, size_t max_bytes, Offset limit) const {
    return log_.BeginRead(from, max_bytes, limit);
  }
  absl::StatusOr<log::LogReader> BeginFindTimestamp(int64_t timestamp_ms, Offset limit) const {
    return log_.BeginFindTimestamp(timestamp_ms, limit);
  }
  // Returns where the records of `epoch` and of earlier leader epochs end (KIP-320), on the disk or
  // in the bucket.
  log::EpochEnd EndOfEpoch(LeaderEpoch epoch) const {
    log::EpochEnd found = log_.EndOfEpoch(epoch);
    if (found.epoch >= LeaderEpoch(0) || !tier_.HasRecords()) return found;
    found.end = std::min(found.end, StartOfEpochAfter(tier_.pointer, epoch).value_or(found.end));
    for (const v1::TierEpoch& each : tier_.pointer.recent_epochs()) {
      if (LeaderEpoch(each.epoch()) <= epoch) found.epoch = LeaderEpoch(each.epoch());
    }
    // If neither the disk nor the metadata knows an epoch this old, a later unclean election may
    // have replaced any record. The consumer must then return to the log start.
    if (found.epoch < LeaderEpoch(0) && tier_.unclean_epoch > epoch) found.end = start();
    return found;
  }

  // Returns the leader epoch of the record at `offset`; nullopt if it is not known.
  std::optional<LeaderEpoch> EpochOf(Offset offset) const { return log_.epochs().EpochOf(offset); }

  // Returns the aborted transactions that overlap [from, limit). Lowers `limit` if there are more
  // than about `max_count`.
  log::AbortedTransactions AbortedIn(Offset from, Offset& limit, size_t max_count) const {
    return log_.transactions().AbortedIn(from, limit, max_count, log_.compaction().clean_end);
  }
  EpochStarts RecentEpochStarts() const {
    constexpr size_t kMaxEpochs = 32;
    const std::vector<log::EpochStart>& all = log_.epochs().starts();
    EpochStarts recent;
    for (size_t i = all.size() - std::min(all.size(), kMaxEpochs); i < all.size(); ++i)
      recent[all[i].epoch.value()] = all[i].start.value();
    return recent;
  }
  std::vector<Offset> RecentMarkers(Offset end) const {
    return log_.transactions().RecentMarkers(end);
  }

 private:
  const log::PartitionLog& log_;
  const PartitionTier& tier_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_READER_H_
