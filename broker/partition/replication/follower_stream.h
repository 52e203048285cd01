#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_FOLLOWER_STREAM_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_FOLLOWER_STREAM_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/partition_hash_map.h"
#include "broker/partition/replication/catch_up_rate_controller.h"
#include "broker/partition/replication/catch_up_throttle.h"
#include "broker/partition/replication/catch_up_window.h"
#include "broker/partition/replication/reassignment_rate_limits.h"
#include "broker/partition/replication/reassignment_throttle.h"
#include "broker/partition/replication/replication_reader.h"
#include "broker/partition/replication/replication_scheduler.h"
#include "broker/replication/leader_replica.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/replication_payloads.h"
#include "common/network/rpc/server.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::broker {

// The leader's end of one replication stream (proto/conclave/internal/replication.proto). It
// answers the positions of a follower's broker, sends records, and handles acknowledgements, for
// all partitions that this broker leads and the other broker follows.
//
// Not thread-safe; use it on the shard's executor.
class FollowerStream : private MessageHandler<v1::FollowerMessage> {
 public:
  using Stream = TypedServerStream<v1::FollowerMessage, replication_methods::LeaderMessage>;

  struct Options {
    ClusterId cluster_id;
    BrokerId self;
    // The maximum size of the batches in one message. The last batch may exceed it.
    size_t message_bytes = size_t{1} << 20;
    // The limit for bytes that were sent to replicas outside the ISR and are not synced yet; see
    // CatchUpWindow.
    size_t catch_up_bytes = size_t{1} << 20;
    // The maximum bytes in one message for replicas outside the ISR. The limit is small, because
    // new records for in-sync replicas wait until the previous message was sent and stored.
    size_t catch_up_message_bytes = size_t{256} << 10;
    // The stream ends if the follower sends nothing for this long.
    Duration peer_timeout;
    // An empty message is sent if there was no other message for this long.
    Duration keepalive_interval;
  };
  // The references must outlive the stream.
  struct Context {
    const Options& options;
    LocalPartitionRegistry& partitions;
    DirtyReplicaQueue& pending;
    const MetadataImage& image;
    ReadScheduler& reads;
    CatchUpRateController& pace;
    DelayMeter& delays;
    Executor& executor;
  };
  struct Events {
    // Called when the follower has identified itself with a valid broker id and epoch.
    std::function<void()> on_identified;
    // Called when the stream has ended. May destroy this object.
    std::function<void()> on_closed;
    // Called when a fetch session begins on this stream.
    std::function<void(const PartitionId&)> on_session = [](const PartitionId&) {};
  };

  FollowerStream(const Context& context, Events events, std::unique_ptr<Stream> stream);
  ~FollowerStream() override;

  void Start() { stream_->Start(this); }

  // Reports that a partition may have new records or a new high watermark.
  void Offer(const PartitionId& id) {
    if (!closing_) scheduler_.Offer(id);
  }
  // Sends as much as the stream accepts.
  void Flush();
  // Sends keepalives and detects a silent follower. Call this at least once in each keepalive
  // interval.
  void Tick();
  void Close(const absl::Status& why);

  // Returns the follower's broker id; nullopt before its first message. A stream for future
  // replicas has the id from FutureIdOf().
  std::optional<BrokerId> follower() const { return follower_; }
  BrokerEpoch follower_epoch() const { return epoch_; }
  int follower_shard() const { return shard_; }

  // Stops sending a partition.
  void EndSession(const PartitionId& id);

 private:
  using LeaderMessage = replication_methods::LeaderMessage;
  struct SessionState {
    replication::FetchSession session;
    RemovedOffsets sent_removed;
  };
  // Records whose acknowledgement the stream is timing.
  struct TimedRecords {
    PartitionId id;
    Offset end;
    DirectoryId directory;
    MonotonicTime sent_at;
  };

  void OnMessage(v1::FollowerMessage message) override;
  void OnDrained() override { Flush(); }
  void OnClosed(absl::Status status) override;

  MonotonicTime Now() const { return context_.executor.clock().Now(); }
  absl::Status Identify(const v1::FollowerMessage& message);
  absl::Status CheckRegistration(BrokerId follower, BrokerEpoch epoch) const;
  void HandlePosition(const v1::FollowerPosition& position);
  replication::LeaderReplica::Answer CheckPosition(const v1::FollowerPosition& proto,
                                                   const PartitionId& id);
  void Answer(const PartitionId& id, const v1::FollowerPosition& position,
              const replication::LeaderReplica::Answer& answer);
  void HandleAcknowledgement(const v1::FollowerAck& ack);
  void ReportReceiving();
  void EndSessions();
  void EndAbandonedSessions();

  void AddAnswers(LeaderMessage& message);
  void AddNews(LeaderMessage& message);
  // Adds the changes of one partition to the message. Includes at most `max_bytes` of new records,
  // but at least one batch. Adds nothing if only the high watermark has changed, because that can
  // wait. Also adds nothing for a throttled replica outside the ISR. Returns the size of the
  // records.
  size_t AddPartition(const PartitionId& id, size_t max_bytes, LeaderMessage& message);
  // Returns the next records for the follower; nullopt if the partition must wait for a read or for
  // the catch-up limit.
  absl::StatusOr<std::optional<log::LogRead>> ReadRecords(const Replica& replica, Offset next,
                                                          size_t max_bytes);
  // Returns how many bytes the stream may send now to a replica outside the ISR. If that is 0, the
  // stream tries the partition again later.
  size_t AllowanceOfCopy(const Replica& replica);
  size_t AllowanceOfMove(const Replica& replica);
  // Returns true if the CatchUpRateController limits the traffic of this partition to the follower.
  bool IsPaced(const replication::LeaderReplica& leader) const;
  // Begins to time the records that were just sent, unless others are being timed, or the follower
  // is catching up.
  void StartTiming(const PartitionId& id, Offset end);
  void FinishTiming(const Replica& replica, const v1::FollowerAck& ack);
  void OnReadReady(const PartitionId& id);
  void ForgetReads(const PartitionId& id);
  void AddHighWatermark(const PartitionId& id, LeaderMessage& message);
  void AddReadError(const PartitionId& id, const replication::LeaderReplica::Feed& feed,
                    Replica& replica, const absl::Status& why, LeaderMessage& message);
  void ArmHighWatermarkTimer();

  const Context context_;
  const Events events_;
  const std::unique_ptr<Stream> stream_;
  std::optional<BrokerId> follower_;
  BrokerEpoch epoch_;
  int shard_ = 0;
  bool closing_ = false;
  MonotonicTime last_received_;
  MonotonicTime last_sent_;
  MonotonicTime next_session_check_;
  // The time at which the stream last sent records to a replica outside the ISR.
  std::optional<MonotonicTime> last_copy_;
  // The fetch session of each partition that this stream replicates. A session begins once the
  // follower's log matches the leader's log.
  PartitionHashMap<SessionState> sessions_;
  std::optional<TimedRecords> timed_;
  ReplicationScheduler scheduler_;
  CatchUpWindow catch_up_;
  ReassignmentRateLimits limits_;
  ReassignmentThrottle throttle_;
  CatchUpThrottle paced_{context_.pace};
  std::optional<TimerId> throttle_timer_;
  ReplicationReader in_sync_reads_;
  ReplicationReader catch_up_reads_;
  // Calls Flush() after reads have finished.
  std::optional<TimerId> flush_timer_;
  // How many more bytes for replicas outside the ISR fit into the current message.
  size_t catch_up_left_ = 0;
  std::vector<v1::LeaderPartition> answers_;
  std::optional<TimerId> high_watermark_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_FOLLOWER_STREAM_H_
