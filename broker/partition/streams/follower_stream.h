#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_STREAM_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_STREAM_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/partition_states.h"
#include "broker/partition/replica/partition_table.h"
#include "broker/partition/replica/pending_replicas.h"
#include "broker/partition/streams/catch_up_window.h"
#include "broker/partition/streams/copy_pace.h"
#include "broker/partition/streams/copy_throttle.h"
#include "broker/partition/streams/follower_reads.h"
#include "broker/partition/streams/move_limits.h"
#include "broker/partition/streams/paced_copies.h"
#include "broker/partition/streams/send_scheduler.h"
#include "broker/replication/leader_replica.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/replication_payloads.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/replication.pb.h"

namespace conclave::broker {

// The leader's end of one replication stream (proto/conclave/v1/replication.proto). It answers the
// positions of a follower's broker, sends records, and handles acknowledgements, for all partitions
// that this broker leads and the other one follows.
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
    // See CatchUpWindow.
    size_t catch_up_bytes = size_t{1} << 20;
    // How much of a message the replicas outside the ISR may use. New records for the others wait
    // until the message before them was sent and stored.
    size_t catch_up_message_bytes = size_t{256} << 10;
    // The stream ends if the follower sends nothing for this long.
    Duration peer_timeout;
    // An empty message is sent if there was no other message for this long.
    Duration keepalive_interval;
  };
  // The references must outlive the stream.
  struct Context {
    const Options& options;
    PartitionStates& partitions;
    PendingReplicas& pending;
    const MetadataImage& image;
    ReadScheduler& reads;
    CopyPace& pace;
    Executor& executor;
  };
  struct Events {
    // Called when follower() is known and valid.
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
  // Call this at least once in each keepalive interval.
  void Tick();
  void Close(const absl::Status& why);

  // The broker at the other end, or its FutureIdOf(); nullopt before its first message.
  std::optional<BrokerId> follower() const { return follower_; }
  BrokerEpoch follower_epoch() const { return epoch_; }
  int follower_shard() const { return shard_; }

  // Stops sending a partition.
  void EndSession(const PartitionId& id);

 private:
  using LeaderMessage = replication_methods::LeaderMessage;
  struct SessionState {
    replication::FetchSession session;
    Offset sent_log_start;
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

  void AddAnswers(LeaderMessage& message);
  void AddNews(LeaderMessage& message);
  // Adds the changes of one partition to the message. Includes at most `max_bytes` of new records,
  // but at least one batch. Adds nothing if only the high watermark has changed, because that can
  // wait, or if the replica is outside the ISR and the catch-up limit is reached. Returns the size
  // of the records.
  size_t AddPartition(const PartitionId& id, size_t max_bytes, LeaderMessage& message);
  // Returns the next records for the follower; nullopt if the partition must wait for a read or for
  // the catch-up limit.
  absl::StatusOr<std::optional<log::LogRead>> ReadRecords(const Replica& replica, Offset next,
                                                          size_t max_bytes);
  // Returns how many bytes the stream may send now to a replica outside the ISR. If that is 0, the
  // stream tries the partition again later.
  size_t AllowanceOfCopy(const Replica& replica);
  size_t AllowanceOfMove(const Replica& replica);
  // Returns true if the CopyPace applies to the copy.
  bool IsPaced(const replication::LeaderReplica& leader) const;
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
  // The time at which the stream last sent records to a replica outside the ISR.
  std::optional<MonotonicTime> last_copy_;
  // The partitions that are being sent. Their logs agree up to the follower's position.
  PartitionTable<SessionState> sessions_;
  SendScheduler scheduler_;
  CatchUpWindow catch_up_;
  MoveLimits limits_;
  CopyThrottle throttle_;
  PacedCopies paced_{context_.pace};
  std::optional<TimerId> throttle_timer_;
  FollowerReads in_sync_reads_;
  FollowerReads catch_up_reads_;
  // Calls Flush() after reads have finished.
  std::optional<TimerId> flush_timer_;
  // The rest of `Options::catch_up_message_bytes` for the current message.
  size_t catch_up_left_ = 0;
  std::vector<v1::LeaderPartition> answers_;
  std::optional<TimerId> high_watermark_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_STREAM_H_
