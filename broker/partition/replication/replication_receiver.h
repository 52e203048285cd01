#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_RECEIVER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_RECEIVER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/partition_hash_map.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replication/catch_up_rate_controller.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/network/transport/transport.h"

namespace conclave::broker {

// Receives the records of partitions that this shard follows. It has one stream to each shard of
// another broker that leads some of them. It tells each leader where the replica's log ends,
// appends the batches that the leader sends, and acknowledges them. While one message is being
// sent, acknowledgements gather for the next one.
//
// Not thread-safe; used on the shard's executor, and destroyed after that has stopped.
class ReplicationReceiver {
 public:
  struct Options {
    ClusterId cluster_id;
    BrokerId self;
    // The number of this shard in the broker.
    int shard = 0;
    // Adds jitter to the backoff between attempts to reach a leader.
    Random random;
    CatchUpRateController& pace;
  };
  // Replaces a damaged log by an empty log, so that the follower replicates the whole partition
  // again.
  using ReplaceLog = std::function<void(const PartitionId&)>;

  // All references must outlive this object.
  ReplicationReceiver(Options options, LocalPartitionRegistry& partitions,
                      DirtyReplicaQueue& pending, ReplaceLog replace_log, Transport& transport,
                      Executor& executor);
  ~ReplicationReceiver();

  // Sets this broker's epoch, and reopens all streams with the new epoch.
  void SetBrokerEpoch(BrokerEpoch epoch);
  struct Address {
    std::string endpoint;
    BrokerEpoch epoch;
    friend bool operator==(const Address&, const Address&) = default;
  };
  // Sets the addresses of the brokers. The stream to a broker whose address or epoch changed is
  // opened again.
  void SetBrokers(std::map<BrokerId, Address> brokers);

  // Starts to follow the replica's current leader. `leader_shard` is the shard of the leading
  // broker that has the partition.
  void Begin(const Replica& replica, int leader_shard);
  // Stops replicating the partition from its leader.
  void End(const PartitionId& id);

  // Starts a new fetch session after the truncation of a follower has ended with `result`.
  void Truncated(const Replica& replica, const absl::Status& result);

  // Marks a replica whose log may have grown, so that its new position is acknowledged.
  void Offer(const Replica& replica);
  void Flush();
  // Reports that a consumer fetches from a follower here. For the next few minutes, the leaders are
  // asked to send each new high watermark without delay.
  void NoteReader();
  // Sends keepalives and detects silent leaders. Must be called about every
  // ReplicationSender::kKeepaliveInterval.
  void Tick();

  // Returns the leaders that this broker follows but cannot reach, with the error of the last
  // attempt.
  std::map<BrokerId, absl::Status> UnreachableLeaders() const;
  // Returns the replicas that the leader refuses or that cannot store its records, with the error
  // of the last attempt.
  std::map<PartitionId, absl::Status> Failures() const;
  // Returns how many messages have arrived from a leader.
  uint64_t MessagesFrom(BrokerId leader) const;
  // Returns how many bytes have arrived on the connection to a leader, which all shards share.
  // Returns 0 if this shard has no stream to it.
  uint64_t BytesFrom(BrokerId leader) const;

 private:
  class LeaderStream;

  // Identifies a stream to a leader. Future replicas have their own streams, because the leader
  // treats them as another follower.
  struct StreamKey {
    BrokerId leader;
    int shard = 0;
    bool is_future = false;

    friend auto operator<=>(const StreamKey&, const StreamKey&) = default;
  };

  LeaderStream& StreamTo(const StreamKey& key);

  const Options options_;
  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  const ReplaceLog replace_log_;
  Transport& transport_;
  Executor& executor_;
  BrokerEpoch epoch_;
  std::map<BrokerId, Address> brokers_;
  // A stream is created when it is first needed, and kept until this object is destroyed.
  std::map<StreamKey, std::unique_ptr<LeaderStream>> streams_;
  MonotonicTime has_readers_until_ = MonotonicTime::FromNanoseconds(INT64_MIN);
  PartitionHashMap<LeaderStream*> followed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_RECEIVER_H_
