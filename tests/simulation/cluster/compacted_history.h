#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_COMPACTED_HISTORY_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_COMPACTED_HISTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/log/partition_log.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/record_view.h"

namespace conclave::cluster_sim {

// Remembers every record that was ever committed in one compacted partition, and compares replicas
// with it. Functions that return a string return "" or the violated invariant.
// - All replicas have the same content at each offset that they still have.
// - A replica has the latest record of each key, unless that is a tombstone.
// - A tombstone stays for delete.retention.ms, and no value of its key stays longer.
// - A record of a transaction replaces older values only after the transaction has committed. Its
//   batch keeps the transactional bit until then.
class CompactedHistory {
 public:
  struct Record {
    std::string key;
    std::optional<std::string> value;
    int64_t timestamp_ms = 0;
    MonotonicTime committed_at;
    // False for a record of an open or aborted transaction.
    bool counts = true;
    ProducerId producer;
    // The offset of the marker, or the record's own one if it is in no transaction. It is absent
    // while the transaction is open.
    std::optional<Offset> decided_at;
  };

  // Adds the records of a batch that has just been committed.
  std::string Add(const Buffer& batch, MonotonicTime now);
  // Forgets the records from `end` on. A transaction that loses its marker is open again.
  void Truncate(Offset end);
  // Call this with the log start and the setting of every replica. The checks use the least strict
  // values.
  void Observe(Offset log_start, Duration delete_retention);

  // Checks all records of a log below `end`.
  std::string Check(const log::PartitionLog& log, Offset end, MonotonicTime now);
  // Returns true if this record was committed at its offset.
  bool Contains(const RecordView& record) const;
  // Returns true if the key of the committed record at `offset` has a later one.
  bool IsReplaced(Offset offset) const { return latest_.at(records_.at(offset).key) > offset; }

  // The greatest log start that any replica has had.
  Offset log_start() const { return log_start_; }
  const std::map<Offset, Record>& records() const { return records_; }
  // The number of times that Check() found a tombstone removed, as it should be.
  uint64_t removed_tombstones() const { return removed_tombstones_; }

 private:
  using Latest = std::map<std::string, Offset>;

  std::string ReadLatest(const log::PartitionLog& log, Offset& end, Latest& latest) const;

  std::map<Offset, Record> records_;
  Latest latest_;
  // The records of the open transactions.
  std::map<ProducerId, std::vector<Offset>> open_;
  Offset log_start_;
  Duration delete_retention_ = Duration::Infinite();
  uint64_t removed_tombstones_ = 0;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_COMPACTED_HISTORY_H_
