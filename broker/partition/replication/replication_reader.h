#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_READER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_READER_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "broker/log/log_reader.h"
#include "broker/partition/reads/async_batch_reader.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/replica.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Reads the records that a leader sends to one follower, without waiting for the disk. Only a few
// partitions read from files at the same time, which limits the memory; further partitions wait in
// a queue. A stream has one such object for its in-sync replicas and one for the others, so that
// the in-sync replicas never wait for a replica that catches up.
//
// Not thread-safe; use it on the shard's executor.
class ReplicationReader {
 public:
  static constexpr size_t kMaxFileReads = 4;

  // `on_ready` is called when the caller should call Read() or Forget() for a partition. `on_ready`
  // must not call these methods directly, because it may run inside them. `scheduler` must outlive
  // this object.
  ReplicationReader(ReadScheduler& scheduler, ReadClient client,
                    std::function<void(const PartitionId&)> on_ready)
      : scheduler_(scheduler), client_(std::move(client)), on_ready_(std::move(on_ready)) {}

  // Returns whole batches from offset `from` up to `limit`. Returns nullopt if they must first be
  // read from disk; call it again after `on_ready`.
  absl::StatusOr<std::optional<log::LogRead>> Read(const Replica& replica, Offset from,
                                                   size_t max_bytes, Offset limit);
  // Cancels the read of a partition that needs no records any more, and lets the next waiting
  // partition read.
  void Forget(const PartitionId& id);

 private:
  void AddSource(const PartitionId& id);

  ReadScheduler& scheduler_;
  const ReadClient client_;
  const std::function<void(const PartitionId&)> on_ready_;
  // The partitions that may read from files now; at most kMaxFileReads.
  std::map<PartitionId, AsyncBatchReader> sources_;
  // The partitions that wait for a slot in `sources_`. `queue_` has their order, and may still
  // contain partitions that Forget() has removed.
  std::set<PartitionId> waiting_;
  std::deque<PartitionId> queue_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_READER_H_
