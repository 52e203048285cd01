#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_READS_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_READS_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "broker/log/log_reader.h"
#include "broker/partition/reads/batch_source.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/replica.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Reads the records that a leader sends to one follower, without waiting for the disk. Only a few
// partitions read from files at the same time, which limits the memory; the others wait for their
// turn. A stream has one such object for its in-sync replicas and one for the others, so that the
// in-sync replicas never wait for a replica that catches up.
//
// Not thread-safe; use it on the shard's executor.
class FollowerReads {
 public:
  static constexpr size_t kMaxFileReads = 4;

  // `on_ready` is called when the caller should call Read() or Forget() for a partition. Read() and
  // Forget() may call it, too, so it must not call them itself. `scheduler` must outlive this
  // object.
  FollowerReads(ReadScheduler& scheduler, ReadClient client,
                std::function<void(const PartitionId&)> on_ready)
      : scheduler_(scheduler), client_(std::move(client)), on_ready_(std::move(on_ready)) {}

  // Like BatchSource::Read().
  absl::StatusOr<std::optional<log::LogRead>> Read(const Replica& replica, Offset from,
                                                   size_t max_bytes, Offset limit);
  // Cancels the read of a partition that needs no records any more, and passes its turn on.
  void Forget(const PartitionId& id);

 private:
  void AddSource(const PartitionId& id);

  ReadScheduler& scheduler_;
  const ReadClient client_;
  const std::function<void(const PartitionId&)> on_ready_;
  // The partitions whose turn it is.
  std::map<PartitionId, BatchSource> sources_;
  // The partitions that wait for their turn. The queue may also contain forgotten ones.
  std::set<PartitionId> waiting_;
  std::deque<PartitionId> queue_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_READS_H_
