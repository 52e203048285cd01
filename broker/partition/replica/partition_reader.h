#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_READER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_READER_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/log/partition_log.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::broker {

// Everything that a reader of a partition needs from its log. Fetches, offset lookups and
// replication use only this class, so that they do not depend on where the records are stored.
//
// Get it from Replica::reader(), and do not keep it beyond the present task.
class PartitionReader {
 public:
  PartitionReader(const log::PartitionLog& log, const PartitionTier& tier)
      : log_(log), tier_(tier) {}

  // The first offset that clients can read, and the first one on this broker's disk. The records
  // between them are only in the bucket; the methods below do not read these.
  Offset start() const { return tier_.VisibleStart(log_.log_start()); }
  Offset local_start() const { return log_.log_start(); }
  // The base offset of the batch that contains local_start().
  Offset first_local_batch() const { return log_.first_batch(); }
  // The offset after the last record, committed or not. Consumers stop at Replica::ReadLimit().
  Offset end() const { return log_.log_end(); }

  // PartitionLog explains these four. None of them waits for the disk; FileRead runs a LogReader.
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
  log::EpochEnd EndOfEpoch(LeaderEpoch epoch) const { return log_.EndOfEpoch(epoch); }

  // Returns the leader epoch of the record at `offset`; nullopt if it is not known.
  std::optional<LeaderEpoch> EpochOf(Offset offset) const { return log_.epochs().EpochOf(offset); }

  // TransactionIndex explains these two.
  log::AbortedTransactions AbortedIn(Offset from, Offset& limit, size_t max_count) const {
    return log_.transactions().AbortedIn(from, limit, max_count);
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
