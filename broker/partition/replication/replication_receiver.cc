#include "broker/partition/replication/replication_receiver.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/partition/replica/partition_hash_map.h"
#include "broker/partition/replication/follower_appender.h"
#include "broker/partition/replication/replication_sender.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/random/backoff.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/rpc/replication_payloads.h"

namespace conclave::broker {
namespace {

// The pauses before a replica asks its leader again after the leader refused it, or after an append
// failed.
constexpr Backoff kRefusalBackoff(Duration::Milliseconds(20), Duration::Milliseconds(500));
constexpr int kRefusalsBeforeLog = 5;
// The cause may last for long, for example if a disk is full. It is then logged at this interval.
constexpr Duration kLogInterval = Duration::Seconds(10);
constexpr Duration kReaderMemory = Duration::Seconds(600);

}  // namespace

using replication::FetchSession;
using replication::FollowerReplica;
using replication_methods::LeaderMessage;
using Stream = ReconnectingStream<v1::FollowerMessage, LeaderMessage>;

// The stream to one shard of a broker, for all partitions that it leads and this broker follows.
class ReplicationReceiver::LeaderStream : private Stream::Handler {
 public:
  LeaderStream(ReplicationReceiver& owner, const StreamKey& key)
      : owner_(owner),
        leader_(key.leader),
        is_future_(key.is_future),
        appends_([this](Replica& replica, const FollowerReplica::Next& next) {
          Continue(replica, next);
        }),
        stream_(
            replication_methods::kReplicateWithPayloads,
            {.silence_limit = ReplicationSender::kPeerTimeout,
             .call = {.shard = static_cast<uint32_t>(key.shard),
                      .connection = owner.options_.shard}},
            owner.transport_, owner.executor_,
            owner.options_.random.Fork(absl::StrCat("leader ", key.leader.value(), " ", key.shard)),
            *this) {}

  void Begin(const PartitionId& id) {
    Followed& followed = followed_[id];
    if (stream_.is_open()) {
      QueuePosition(id, followed);
    } else {
      Open();
    }
  }

  void End(const PartitionId& id) {
    followed_.Erase(id);
    refused_.erase(id);
    appends_.Forget(id);
  }

  void Truncated(const Replica& replica, const absl::Status& result) {
    if (!followed_.Contains(replica.id())) return;
    result.ok() ? Begin(replica.id()) : RetryLater(replica.id(), replica, result);
  }

  void QueueAck(const PartitionId& id) {
    Followed* followed = followed_.Find(id);
    if (followed == nullptr || std::exchange(followed->ack_queued, true)) return;
    queued_acks_.push_back(id);
  }

  // Closes the stream and opens one to the current address of the broker.
  void Reopen() {
    stream_.Close();
    stream_.ResetPause();
    Open();
  }

  void Flush() {
    if (!stream_.is_open() || (queued_positions_.empty() && queued_acks_.empty())) return;
    if (stream_.pending_bytes() > 0) return;
    v1::FollowerMessage message;
    for (const PartitionId& id : std::exchange(queued_positions_, {})) {
      Followed* followed = followed_.Find(id);
      if (followed != nullptr && std::exchange(followed->position_queued, false)) {
        AddPosition(id, message);
      }
    }
    for (const PartitionId& id : std::exchange(queued_acks_, {})) {
      Followed* followed = followed_.Find(id);
      if (followed != nullptr && std::exchange(followed->ack_queued, false)) AddAck(id, message);
    }
    if (message.positions_size() > 0 || message.acks_size() > 0) Send(message);
  }

  void Tick() {
    RetryRefused();
    Flush();
    if (!stream_.is_open() || Now() - last_sent_ < ReplicationSender::kKeepaliveInterval) return;
    if (stream_.pending_bytes() > 0) return;
    v1::FollowerMessage ping;
    ping.set_ping(true);
    ping.set_is_receiving(stream_.is_transferring());
    Send(ping);
  }

  // The reason why the last stream ended; OK if the leader has sent something since, or if this
  // broker follows no partition of the leader.
  absl::Status failure() const { return followed_.empty() ? absl::OkStatus() : failure_; }
  void AddFailures(std::map<PartitionId, absl::Status>& failures) const {
    for (const auto& [id, refusal] : refused_) failures[id] = refusal.why;
  }
  uint64_t messages() const { return messages_; }
  uint64_t ReceivedBytes() const { return stream_.is_open() ? stream_.ReceivedFromServer() : 0; }

 private:
  // Stores what the next message to the leader will contain for a partition: its position, an
  // acknowledgement, both or neither.
  struct Followed {
    bool position_queued = false;
    bool ack_queued = false;
  };
  // A partition that the leader refused to send, or whose records could not be appended. The
  // replica asks the leader again after a pause.
  struct Refusal {
    absl::Status why;
    MonotonicTime retry_at;
    Backoff backoff = kRefusalBackoff;
    // The refusal is not logged again before this time.
    MonotonicTime next_log_at;
  };

  MonotonicTime Now() const { return owner_.executor_.clock().Now(); }

  void Send(v1::FollowerMessage& message) {
    message.set_has_readers(Now() < owner_.has_readers_until_);
    last_sent_ = Now();
    message.set_producers_are_delayed(owner_.options_.pace.AreProducersDelayed(last_sent_));
    stream_.Send(message);
  }

  void QueuePosition(const PartitionId& id, Followed& followed) {
    if (!std::exchange(followed.position_queued, true)) queued_positions_.push_back(id);
  }

  void RetryRefused() {
    const MonotonicTime now = Now();
    for (auto& [id, refusal] : refused_) {
      if (refusal.retry_at > now) continue;
      // The entry stays until data arrives, so that the pause keeps growing.
      refusal.retry_at = MonotonicTime::Never();
      Followed* followed = followed_.Find(id);
      if (stream_.is_open() && followed != nullptr) QueuePosition(id, *followed);
    }
  }

  void Open() {
    if (stream_.is_open() || followed_.empty()) return;
    const auto address = owner_.brokers_.find(leader_);
    // SetBrokers() calls Reopen() as soon as the leader's address is known.
    if (address == owner_.brokers_.end()) return;
    stream_.Open(address->second.endpoint, NodeLabel(leader_));
    v1::FollowerMessage message;
    v1::FollowerHello* hello = message.mutable_hello();
    hello->set_cluster_id(owner_.options_.cluster_id.ToBytes());
    hello->set_broker_id(owner_.options_.self.value());
    hello->set_broker_epoch(owner_.epoch_.value());
    hello->set_leader_id(leader_.value());
    hello->set_shard(owner_.options_.shard);
    hello->set_is_future(is_future_);
    queued_positions_.clear();
    queued_acks_.clear();
    refused_.clear();
    for (const PartitionId& id : followed_.Ids()) {
      followed_[id] = {};
      AddPosition(id, message);
    }
    Send(message);
  }

  void OnMayOpen() override { Open(); }

  void OnMessage(LeaderMessage message) override {
    failure_ = absl::OkStatus();
    ++messages_;
    for (int i = 0; i < message.message.partitions_size(); ++i) {
      Receive(message.message.partitions(i), std::move(message.payloads[static_cast<size_t>(i)]));
    }
    Flush();
  }

  void OnDrained() override { Flush(); }

  void OnClosed(absl::Status status) override {
    VLOG(1) << "the replication stream to leader " << leader_ << " ended: " << Describe(status);
    failure_ = status.ok() ? MakeError(v1::NETWORK_EXCEPTION, "the leader ended the stream")
                           : std::move(status);
  }

  // Returns nullptr if the replica does not follow this leader any more.
  FollowerReplica* Find(const PartitionId& id, Replica** replica) {
    *replica = followed_.Contains(id) ? owner_.partitions_.FindReplica(id) : nullptr;
    if (*replica == nullptr || (*replica)->following() != leader_) return nullptr;
    return (*replica)->follower();
  }

  void AddPosition(const PartitionId& id, v1::FollowerMessage& message) {
    Replica* replica = nullptr;
    FollowerReplica* follower = Find(id, &replica);
    // Truncated() follows.
    if (follower == nullptr || replica->is_truncating()) return;
    const FollowerReplica::Position at = follower->Begin();
    // Consumers must leave until the leader has answered.
    if (replica->watchers().has_readers()) owner_.pending_.Add(*replica);
    v1::FollowerPosition* position = message.add_positions();
    position->set_topic_id(id.topic.ToBytes());
    position->set_partition(id.index.value());
    position->set_session(at.session.value());
    position->set_leader_epoch(at.leader_epoch.value());
    position->set_log_end_offset(at.log.end.value());
    position->set_durable_offset(at.log.durable.value());
    position->set_last_epoch(at.last_epoch.value());
    position->set_log_start_offset(at.log_start.value());
    position->set_needs_full_copy(at.needs_full_copy);
  }

  void AddAck(const PartitionId& id, v1::FollowerMessage& message) {
    Replica* replica = nullptr;
    FollowerReplica* follower = Find(id, &replica);
    if (follower == nullptr) return;
    const auto position = follower->TakeAck();
    if (!position) return;
    v1::FollowerAck* ack = message.add_acks();
    ack->set_topic_id(id.topic.ToBytes());
    ack->set_partition(id.index.value());
    ack->set_session(position->session.value());
    ack->set_leader_epoch(position->leader_epoch.value());
    ack->set_log_end_offset(position->log.end.value());
    ack->set_durable_offset(position->log.durable.value());
    ack->set_round(position->round.value());
    ack->set_log_start_offset(position->log_start.value());
    if (position->kept_start) ack->set_kept_start_offset(position->kept_start->value());
    ack->set_tombstones_expired_below(position->tombstones_expired_below.value());
  }

  void Receive(const v1::LeaderPartition& partition, Buffer batches) {
    const auto topic = TopicId::FromBytes(partition.topic_id());
    if (!topic) return;
    const PartitionId id{*topic, PartitionIndex(partition.partition())};
    Replica* replica = nullptr;
    FollowerReplica* follower = Find(id, &replica);
    if (follower == nullptr) return;
    owner_.pending_.Add(*replica);
    const FetchSession session(partition.session());
    const LeaderEpoch epoch(partition.leader_epoch());
    const Offset log_start(partition.log_start_offset());
    const Offset tombstones_removed_below(partition.tombstones_removed_below());
    if (partition.has_error()) {
      Continue(*replica, follower->OnRefused(session, epoch, StatusFromError(partition.error())));
    } else if (partition.has_divergence()) {
      const replication::EpochEnd end{LeaderEpoch(partition.divergence().leader_epoch()),
                                      Offset(partition.divergence().end_offset())};
      Continue(*replica, follower->OnDivergence(session, epoch, end));
    } else if (partition.has_begin_at()) {
      FollowerReplica::BeginAt begin{Offset(partition.begin_at()), log_start,
                                     tombstones_removed_below};
      if (partition.has_epoch_before_begin())
        begin.epoch_before = LeaderEpoch(partition.epoch_before_begin());
      Continue(*replica, follower->OnBeginAt(session, epoch, begin, partition.producers()));
    } else {
      if (!batches.empty() && replica->IsCatchingUp()) owner_.options_.pace.Received(Now());
      appends_.Deliver(*replica,
                       {session,
                        epoch,
                        {std::move(batches), Offset(partition.high_watermark()), log_start,
                         replication::Round(partition.round()), tombstones_removed_below}});
    }
  }

  void Continue(const Replica& replica, const FollowerReplica::Next& next) {
    const PartitionId id = replica.id();
    if (std::holds_alternative<FollowerReplica::Nothing>(next)) {
      refused_.erase(id);
    } else if (std::holds_alternative<FollowerReplica::Replace>(next)) {
      owner_.replace_log_(id);  // This may destroy the replica.
    } else if (const auto* stopped = std::get_if<FollowerReplica::Stopped>(&next)) {
      RetryLater(id, replica, stopped->why);
    }
  }

  // Sends the position again after a growing pause. The leader's metadata may be older than that of
  // this broker, or one of the two disks may be full.
  void RetryLater(const PartitionId& id, const Replica& replica, const absl::Status& why) {
    Refusal& refusal = refused_[id];
    refusal.why = why;
    refusal.retry_at = Now() + refusal.backoff.Next();
    owner_.executor_.PostAt(refusal.retry_at, [this] { Tick(); });
    if (refusal.backoff.failures() >= kRefusalsBeforeLog && Now() >= refusal.next_log_at) {
      refusal.next_log_at = Now() + kLogInterval;
      LOG(WARNING) << replica.name() << ": cannot follow the leader, broker " << leader_
                   << "; the broker tries again: " << Describe(why);
    }
  }

  ReplicationReceiver& owner_;
  const BrokerId leader_;
  const bool is_future_;
  FollowerAppender appends_;
  Stream stream_;
  absl::Status failure_;
  uint64_t messages_ = 0;
  MonotonicTime last_sent_;
  PartitionHashMap<Followed> followed_;
  // The partitions for the next message. They may include partitions that are no longer followed,
  // so Flush() checks Followed.
  std::vector<PartitionId> queued_positions_;
  std::vector<PartitionId> queued_acks_;
  std::map<PartitionId, Refusal> refused_;
};

ReplicationReceiver::ReplicationReceiver(Options options, LocalPartitionRegistry& partitions,
                                         DirtyReplicaQueue& pending, ReplaceLog replace_log,
                                         Transport& transport, Executor& executor)
    : options_(std::move(options)),
      partitions_(partitions),
      pending_(pending),
      replace_log_(std::move(replace_log)),
      transport_(transport),
      executor_(executor) {}

ReplicationReceiver::~ReplicationReceiver() = default;

void ReplicationReceiver::NoteReader() {
  executor_.CheckCurrent();
  has_readers_until_ = executor_.clock().Now() + kReaderMemory;
}

ReplicationReceiver::LeaderStream& ReplicationReceiver::StreamTo(const StreamKey& key) {
  std::unique_ptr<LeaderStream>& stream = streams_[key];
  if (stream == nullptr) stream = std::make_unique<LeaderStream>(*this, key);
  return *stream;
}

void ReplicationReceiver::SetBrokerEpoch(BrokerEpoch epoch) {
  executor_.CheckCurrent();
  if (epoch == epoch_) return;
  epoch_ = epoch;
  for (const auto& [leader, stream] : streams_) stream->Reopen();
}

void ReplicationReceiver::SetBrokers(std::map<BrokerId, Address> brokers) {
  executor_.CheckCurrent();
  const std::map<BrokerId, Address> before = std::exchange(brokers_, std::move(brokers));
  for (const auto& [key, stream] : streams_) {
    const auto was = before.find(key.leader);
    const auto is = brokers_.find(key.leader);
    if (is == brokers_.end()) continue;
    if (was == before.end() || !(was->second == is->second)) stream->Reopen();
  }
}

void ReplicationReceiver::Begin(const Replica& replica, int leader_shard) {
  executor_.CheckCurrent();
  LeaderStream& stream =
      StreamTo({replica.following(), leader_shard, replica.metadata().is_future});
  LeaderStream* const before = std::exchange(followed_[replica.id()], &stream);
  if (before != nullptr && before != &stream) before->End(replica.id());
  stream.Begin(replica.id());
}

void ReplicationReceiver::End(const PartitionId& id) {
  executor_.CheckCurrent();
  if (LeaderStream** stream = followed_.Find(id)) (*stream)->End(id);
  followed_.Erase(id);
}

void ReplicationReceiver::Truncated(const Replica& replica, const absl::Status& result) {
  executor_.CheckCurrent();
  if (LeaderStream** stream = followed_.Find(replica.id())) (*stream)->Truncated(replica, result);
}

void ReplicationReceiver::Offer(const Replica& replica) {
  executor_.CheckCurrent();
  if (LeaderStream** stream = followed_.Find(replica.id())) (*stream)->QueueAck(replica.id());
}

void ReplicationReceiver::Flush() {
  executor_.CheckCurrent();
  for (const auto& [leader, stream] : streams_) stream->Flush();
}

void ReplicationReceiver::Tick() {
  executor_.CheckCurrent();
  for (const auto& [leader, stream] : streams_) stream->Tick();
}

std::map<BrokerId, absl::Status> ReplicationReceiver::UnreachableLeaders() const {
  std::map<BrokerId, absl::Status> unreachable;
  for (const auto& [key, stream] : streams_) {
    if (absl::Status failure = stream->failure(); !failure.ok() && !key.is_future)
      unreachable[key.leader] = failure;
  }
  return unreachable;
}

std::map<PartitionId, absl::Status> ReplicationReceiver::Failures() const {
  std::map<PartitionId, absl::Status> failures;
  for (const auto& [key, stream] : streams_) {
    if (!key.is_future) stream->AddFailures(failures);
  }
  return failures;
}

uint64_t ReplicationReceiver::MessagesFrom(BrokerId leader) const {
  uint64_t messages = 0;
  for (const auto& [key, stream] : streams_) {
    if (key.leader == leader) messages += stream->messages();
  }
  return messages;
}

uint64_t ReplicationReceiver::BytesFrom(BrokerId leader) const {
  for (const auto& [key, stream] : streams_) {
    if (key.leader != leader) continue;
    if (const uint64_t bytes = stream->ReceivedBytes(); bytes > 0) return bytes;
  }
  return 0;
}

}  // namespace conclave::broker
