#ifndef CONCLAVE_BROKER_JOURNAL_JOURNAL_FILE_INDEX_H_
#define CONCLAVE_BROKER_JOURNAL_JOURNAL_FILE_INDEX_H_

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::journal {

// The logs that have records in one file of the journal. The file is needed until all these records
// are also synced in the segments of their logs. Not thread-safe.
class JournalFileIndex {
 public:
  // Reports that the journal file now has records of the log, which end at `end`.
  void Add(const PartitionId& log, Offset end);
  // Reports that the log's records below `end` are synced in its segments.
  void SegmentsSynced(const PartitionId& log, Offset end);
  // Reports that the log was truncated to `end`.
  void Truncated(const PartitionId& log, Offset end);
  // Forgets all logs, because the journal file is about to be reused.
  void Clear();

  // Returns true if the file may have records of the log at `from` or later.
  bool HasRecordsFrom(const PartitionId& log, Offset from) const;
  bool IsNeeded() const { return needed_ > 0; }
  size_t logs() const { return logs_.size(); }

  // Returns the next log whose segments must be synced, so that the file is not needed any more.
  // Call it repeatedly while the next file fills: `share` is the fraction of the logs (0 to 1) that
  // should be synced by now. Returns nullopt if no other log is due. When all logs were returned
  // and some of them still need the file, begins again with the first one. Each shard gets only its
  // own logs.
  std::optional<PartitionId> NextToSync(double share, const ShardScope& shard = {});

 private:
  struct Log {
    Offset end;
    bool needs_file = false;
  };
  void SetNeedsFile(Log& log, bool needs_file);

  std::map<PartitionId, Log> logs_;
  // The number of logs with records in this journal file that are not yet synced in their segments.
  size_t needed_ = 0;
  // `order_` lists the logs in the order of their first records. For each shard, the map counts how
  // many of them NextToSync() has visited.
  std::vector<PartitionId> order_;
  std::map<int, size_t> visited_;
};

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_JOURNAL_FILE_INDEX_H_
