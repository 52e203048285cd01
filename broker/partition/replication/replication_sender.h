#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_SENDER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_SENDER_H_

#include <cstdint>
#include <map>
#include <memory>

#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replication/catch_up_rate_controller.h"
#include "broker/partition/replication/follower_stream.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Sends the records of partitions that this shard leads to their followers. Each shard of a
// follower's broker has one stream here, bound to its broker epoch (docs/semantics.md, section 3).
// The sender pushes appended records as soon as the stream accepts them. While one message is being
// sent, records of many partitions gather for the next one.
//
// Not thread-safe; use it on `executor`, the shard's executor. All references must
// outlive this object.
class ReplicationSender {
 public:
  using Stream = FollowerStream::Stream;

  struct Options {
    ClusterId cluster_id;
    BrokerId self;
  };

  // A peer that sends nothing for kPeerTimeout is considered gone. Both sides send at least an
  // empty message every kKeepaliveInterval.
  static constexpr Duration kPeerTimeout = Duration::Seconds(5);
  static constexpr Duration kKeepaliveInterval = Duration::Seconds(1);

  ReplicationSender(const Options& options, LocalPartitionRegistry& partitions,
                    DirtyReplicaQueue& pending, const MetadataImage& image, ReadScheduler& reads,
                    CatchUpRateController& pace, DelayMeter& delays, Executor& executor);

  void Accept(std::unique_ptr<Stream> stream);

  // Reports that a replica may have new records or a new high watermark for its followers.
  void Offer(const Replica& replica);
  // Sends the new records and offsets of all partitions, as far as the streams accept them.
  void Flush();
  // Sends keepalives and closes the streams of silent followers. Call this about once in each
  // kKeepaliveInterval.
  void Tick();

 private:
  // Called when the follower at the other end of a stream is known.
  void Identified(uint64_t number);
  void OnSession(uint64_t number, const PartitionId& id);

  const FollowerStream::Options options_;
  const FollowerStream::Context context_;
  uint64_t last_number_ = 0;
  std::map<uint64_t, std::unique_ptr<FollowerStream>> streams_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_SENDER_H_
