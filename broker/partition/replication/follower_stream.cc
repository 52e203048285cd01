#include "broker/partition/replication/follower_stream.h"

#include <glog/logging.h>

#include <algorithm>

#include "broker/partition/replica/remembered_producers.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/demotion.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_filter.h"

namespace conclave::broker {

using replication::FetchSession;
using replication::LeaderReplica;

namespace {

// The maximum size of the answers to the follower's positions in one message. The last answer may
// exceed it, because an answer can contain the state of many producers.
constexpr size_t kMaxAnswerBytes = size_t{1} << 20;
constexpr Duration kSessionCheckInterval = Duration::Seconds(5);

v1::LeaderPartition& AddPartitionTo(replication_methods::LeaderMessage& message) {
  message.payloads.emplace_back();
  return *message.message.add_partitions();
}

SendPosition SentTo(const LeaderReplica::Feed& feed, const RemovedOffsets& removed) {
  return {feed.next, feed.sent_high_watermark, removed, feed.sent_round};
}

SendPosition PositionOf(const Replica& replica) {
  const LeaderReplica& leader = *replica.leader();
  const PartitionReader log = replica.reader();
  return {leader.log_end(),
          leader.high_watermark(),
          {log.start(), log.tombstones_removed_below()},
          leader.round()};
}

void SetPartition(const PartitionId& id, const LeaderReplica& leader, FetchSession session,
                  v1::LeaderPartition& partition) {
  partition.set_topic_id(id.topic.ToBytes());
  partition.set_partition(id.index.value());
  partition.set_session(session.value());
  partition.set_leader_epoch(leader.leader_epoch().value());
}

// Tells the follower which records the leader's log no longer has.
void SetRemovedOffsets(const Replica& replica, v1::LeaderPartition& partition) {
  partition.set_log_start_offset(replica.reader().start().value());
  partition.set_tombstones_removed_below(replica.reader().tombstones_removed_below().value());
}

}  // namespace

FollowerStream::FollowerStream(const Context& context, Events events,
                               std::unique_ptr<Stream> stream)
    : context_(context),
      events_(std::move(events)),
      stream_(std::move(stream)),
      last_received_(Now()),
      catch_up_(context.options.catch_up_bytes),
      limits_(context.image),
      in_sync_reads_(context.reads, {stream_->context().peer, /*is_urgent=*/true},
                     [this](const PartitionId& id) { OnReadReady(id); }),
      // These are urgent, too. A follower joins the ISR only when it has reached the high
      // watermark, so it never would if its reads always took longer than those of the in-sync
      // followers.
      catch_up_reads_(context.reads, {stream_->context().peer + " catching up", /*is_urgent=*/true},
                      [this](const PartitionId& id) { OnReadReady(id); }) {}

FollowerStream::~FollowerStream() {
  if (flush_timer_) context_.executor.Cancel(*flush_timer_);
  if (throttle_timer_) context_.executor.Cancel(*throttle_timer_);
  if (high_watermark_timer_) context_.executor.Cancel(*high_watermark_timer_);
}

// --- Receiving

void FollowerStream::OnMessage(v1::FollowerMessage message) {
  last_received_ = Now();
  if (closing_) return;
  if (!follower_) {
    if (const absl::Status identified = Identify(message); !identified.ok()) {
      return Close(identified);
    }
  }
  scheduler_.SetHasReaders(message.has_readers());
  for (const v1::FollowerPosition& position : message.positions()) HandlePosition(position);
  for (const v1::FollowerAck& ack : message.acks()) HandleAcknowledgement(ack);
  if (message.is_receiving()) ReportReceiving();
  if (message.producers_are_delayed() && last_copy_ &&
      Now() - *last_copy_ < CatchUpRateController::kPeriod)
    context_.pace.ReceiverIsDelayed(Now());
  Flush();
}

void FollowerStream::ReportReceiving() {
  for (const PartitionId& id : sessions_.Ids()) {
    const ReplicaHandle replica(context_.pending, context_.partitions.FindReplica(id));
    if (replica && replica->leader() != nullptr) replica->leader()->Receiving(*follower_, Now());
  }
}

void FollowerStream::OnClosed(absl::Status status) {
  if (follower_) {
    VLOG(1) << "the stream of follower " << *follower_ << " has ended: " << Describe(status);
  }
  EndSessions();
  events_.on_closed();
}

void FollowerStream::Close(const absl::Status& why) {
  if (std::exchange(closing_, true)) return;
  EndSessions();
  answers_.clear();
  stream_->Finish(why);
}

absl::Status FollowerStream::Identify(const v1::FollowerMessage& message) {
  if (!message.has_hello()) {
    return MakeError(v1::INVALID_REQUEST, "a replication stream must begin with a hello message");
  }
  const v1::FollowerHello& hello = message.hello();
  const Options& options = context_.options;
  if (hello.cluster_id() != options.cluster_id.ToBytes()) {
    return MakeError(v1::INCONSISTENT_CLUSTER_ID,
                     "the follower belongs to another cluster; this broker belongs "
                     "to cluster ",
                     options.cluster_id.ToString());
  }
  if (hello.leader_id() != options.self.value()) {
    return MakeError(v1::INVALID_REQUEST, "the follower wants to reach broker ", hello.leader_id(),
                     ", but this is broker ", options.self.value(),
                     ". Check whether two brokers are configured with the same endpoint");
  }
  const BrokerId follower(hello.broker_id());
  const BrokerEpoch epoch(hello.broker_epoch());
  RETURN_IF_ERROR(CheckRegistration(follower, epoch));
  follower_ = hello.is_future() ? FutureIdOf(follower) : follower;
  epoch_ = epoch;
  shard_ = hello.shard();
  events_.on_identified();
  return absl::OkStatus();
}

// Checks that the follower has the current registration of its broker (KIP-903). A process with an
// old registration must not replace the stream of the current process.
absl::Status FollowerStream::CheckRegistration(BrokerId follower, BrokerEpoch epoch) const {
  const Broker* broker = context_.image.FindBroker(follower);
  if (broker != nullptr && broker->epoch == epoch) return absl::OkStatus();
  if (broker != nullptr && broker->epoch > epoch) {
    return MakeError(v1::STALE_BROKER_EPOCH, "broker ", follower.value(),
                     " has registered again since epoch ", epoch.value());
  }
  return MakeError(v1::METADATA_BEHIND, "this broker does not know broker ", follower.value(),
                   " with epoch ", epoch.value(), " yet; try again");
}

void FollowerStream::HandlePosition(const v1::FollowerPosition& position) {
  const auto topic = TopicId::FromBytes(position.topic_id());
  if (!topic) return Close(MakeError(v1::INVALID_REQUEST, "a topic id must have 16 bytes"));
  const PartitionId id{*topic, PartitionIndex(position.partition())};
  Answer(id, position, CheckPosition(position, id));
}

LeaderReplica::Answer FollowerStream::CheckPosition(const v1::FollowerPosition& proto,
                                                    const PartitionId& id) {
  if (proto.log_end_offset() < 0 || proto.durable_offset() < 0 ||
      proto.durable_offset() > proto.log_end_offset()) {
    return MakeError(v1::INVALID_REQUEST, "the follower's durable offset ", proto.durable_offset(),
                     " and log end offset ", proto.log_end_offset(), " contradict each other");
  }
  const ReplicaHandle replica(context_.pending, context_.partitions.FindReplica(id));
  if (!replica || replica->leader() == nullptr) {
    return MakeError(v1::NOT_LEADER_OR_FOLLOWER, "broker ", context_.options.self.value(),
                     " is not the leader of the partition in leader epoch ", proto.leader_epoch());
  }
  LeaderReplica::Position position;
  position.follower = *follower_;
  position.broker_epoch = epoch_;
  position.session = FetchSession(proto.session());
  position.leader_epoch = LeaderEpoch(proto.leader_epoch());
  position.log = {Offset(proto.log_end_offset()), Offset(proto.durable_offset())};
  position.last_epoch = LeaderEpoch(proto.last_epoch());
  position.log_start = Offset(proto.log_start_offset());
  position.needs_full_copy = proto.needs_full_copy();
  return replica->leader()->Positioned(position, Now());
}

void FollowerStream::Answer(const PartitionId& id, const v1::FollowerPosition& position,
                            const LeaderReplica::Answer& answer) {
  if (std::holds_alternative<LeaderReplica::Agreed>(answer)) {
    events_.on_session(id);
    if (timed_ && timed_->id == id) timed_.reset();
    sessions_[id] = {FetchSession(position.session()), RemovedOffsets()};
    catch_up_.Forget(id);
    throttle_.Forget(id);
    paced_.Forget(id);
    ForgetReads(id);
    return scheduler_.Start(id);
  }
  EndSession(id);
  v1::LeaderPartition partition;
  partition.set_topic_id(position.topic_id());
  partition.set_partition(position.partition());
  partition.set_session(position.session());
  partition.set_leader_epoch(position.leader_epoch());
  if (const auto* end = std::get_if<replication::EpochEnd>(&answer)) {
    partition.mutable_divergence()->set_leader_epoch(end->epoch.value());
    partition.mutable_divergence()->set_end_offset(end->end.value());
  } else if (const auto* begin = std::get_if<LeaderReplica::BeginAt>(&answer)) {
    partition.set_begin_at(begin->offset.value());
    const Replica& replica = *context_.partitions.FindReplica(id);
    SetRemovedOffsets(replica, partition);
    *partition.mutable_producers() =
        ProducersToProto(replica.log().producers().Below(begin->offset));
    // If the follower becomes the leader, it compares the other logs by this epoch.
    const auto epoch = replica.reader().EpochOf(begin->offset - 1);
    if (epoch && replica.metadata().tier.HasRecords())
      partition.set_epoch_before_begin(epoch->value());
  } else {
    *partition.mutable_error() = ErrorFromStatus(std::get<absl::Status>(answer));
  }
  answers_.push_back(std::move(partition));
}

void FollowerStream::HandleAcknowledgement(const v1::FollowerAck& ack) {
  const auto topic = TopicId::FromBytes(ack.topic_id());
  if (!topic) return Close(MakeError(v1::INVALID_REQUEST, "a topic id must have 16 bytes"));
  const PartitionId id{*topic, PartitionIndex(ack.partition())};
  const ReplicaHandle replica(context_.pending, context_.partitions.FindReplica(id));
  if (!replica || replica->leader() == nullptr) return;
  const FetchSession session(ack.session());
  const LeaderEpoch leader_epoch(ack.leader_epoch());
  const SessionState* session_state = sessions_.Find(id);
  if (session_state != nullptr && session_state->session == session) {
    catch_up_.Synced(id, Offset(ack.durable_offset()));
    FinishTiming(*replica, ack);
  }
  LeaderReplica& leader = *replica->leader();
  leader.LogStartMoved(
      *follower_, epoch_, session, leader_epoch, Offset(ack.log_start_offset()),
      ack.has_kept_start_offset() ? std::optional(Offset(ack.kept_start_offset())) : std::nullopt);
  leader.TombstonesExpired(*follower_, epoch_, session, leader_epoch,
                           Offset(ack.tombstones_expired_below()));
  leader.Acknowledged(*follower_, epoch_, session, leader_epoch,
                      {Offset(ack.log_end_offset()), Offset(ack.durable_offset())},
                      replication::Round(ack.round()), Now());
}

void FollowerStream::EndSession(const PartitionId& id) {
  sessions_.Erase(id);
  scheduler_.Stop(id);
  catch_up_.Forget(id);
  throttle_.Forget(id);
  paced_.Forget(id);
  ForgetReads(id);
}

void FollowerStream::EndSessions() {
  for (const PartitionId& id : sessions_.Ids()) {
    ForgetReads(id);
    const ReplicaHandle replica(context_.pending, context_.partitions.FindReplica(id));
    if (!replica || replica->leader() == nullptr) continue;
    replica->leader()->StreamClosed(*follower_, epoch_, sessions_[id].session);
  }
  sessions_.Clear();
  scheduler_.Clear();
}

// No message ends a fetch session when its partition is deleted, is moved, or gets another leader.
// The bytes that the follower has not acknowledged would then stay in the catch-up window, and
// could stop all other copies on this stream.
void FollowerStream::EndAbandonedSessions() {
  next_session_check_ = Now() + kSessionCheckInterval;
  const bool was_full = !catch_up_.HasRoom();
  for (const PartitionId& id : sessions_.Ids()) {
    const Replica* replica = context_.partitions.FindReplica(id);
    if (replica == nullptr || replica->leader() == nullptr ||
        !replica->leader()->FeedOf(*follower_))
      EndSession(id);
  }
  if (was_full) Flush();
}

// --- Sending

void FollowerStream::Flush() {
  for (const PartitionId& id : catch_up_.TakeWaiting()) scheduler_.Offer(id);
  while (!closing_ && (!answers_.empty() || scheduler_.HasWork(Now())) &&
         stream_->pending_bytes() == 0) {
    LeaderMessage message;
    AddAnswers(message);
    AddNews(message);
    if (message.payloads.empty()) break;
    last_sent_ = Now();
    scheduler_.MessageSent(last_sent_);
    stream_->Send(message);
  }
  ArmHighWatermarkTimer();
}

void FollowerStream::AddAnswers(LeaderMessage& message) {
  size_t bytes = 0;
  auto answer = answers_.begin();
  for (; answer != answers_.end() && bytes < kMaxAnswerBytes; ++answer) {
    bytes += answer->ByteSizeLong();
    AddPartitionTo(message) = std::move(*answer);
  }
  answers_.erase(answers_.begin(), answer);
}

void FollowerStream::AddNews(LeaderMessage& message) {
  size_t free_bytes = context_.options.message_bytes;
  catch_up_left_ = context_.options.catch_up_message_bytes;
  scheduler_.StartMessage();
  while (free_bytes > 0) {
    const auto id = scheduler_.Next();
    if (!id) break;
    free_bytes -= std::min(free_bytes, AddPartition(*id, free_bytes, message));
  }
  for (const PartitionId& id : scheduler_.TakeHighWatermarks(message.payloads.empty(), Now())) {
    AddHighWatermark(id, message);
  }
}

size_t FollowerStream::AddPartition(const PartitionId& id, size_t max_bytes,
                                    LeaderMessage& message) {
  Replica* replica = context_.partitions.FindReplica(id);
  LeaderReplica* leader = replica == nullptr ? nullptr : replica->leader();
  SessionState* session = sessions_.Find(id);
  const auto feed = leader == nullptr ? std::nullopt : leader->FeedOf(*follower_);
  if (!feed || session == nullptr || feed->session != session->session) {
    ForgetReads(id);
    return 0;
  }
  const SendPosition current = PositionOf(*replica);
  const News news = NewsSince(SentTo(*feed, session->sent_removed), current);
  if (news == News::kHighWatermark) scheduler_.OfferHighWatermark(id);
  if (news != News::kRecords) ForgetReads(id);
  if (news == News::kNone || news == News::kHighWatermark) return 0;

  log::LogRead read{Buffer(), feed->next};
  if (news == News::kRecords) {
    auto found = ReadRecords(*replica, feed->next, max_bytes);
    if (!found.ok()) AddReadError(id, *feed, *replica, found.status(), message);
    if (!found.ok() || !*found) return 0;
    // Compaction may have merged batches that the follower has with some that it lacks.
    read = {CutEmptyBatch(std::move((*found)->batches), feed->next), (*found)->next_offset};
  }
  v1::LeaderPartition& partition = AddPartitionTo(message);
  SetPartition(id, *leader, feed->session, partition);
  partition.set_high_watermark(current.high_watermark.value());
  partition.set_round(current.leadership_check.value());
  SetRemovedOffsets(*replica, partition);
  session->sent_removed = current.removed;
  const size_t bytes = read.batches.size();
  if (bytes > 0 && !leader->InIsr(*follower_)) {
    // The limit on unsynced bytes does not apply to a demoted replica. Its syncs are slow, so it
    // would never catch up.
    const Partition* state = context_.image.FindPartition(id);
    if (state == nullptr || !IsDemoted(context_.image, *state, *follower_))
      catch_up_.Sent(id, read.next_offset, bytes, replica->traffic().appended_bytes);
    last_copy_ = Now();
    if (IsPaced(*leader)) paced_.Sent(id, bytes, replica->traffic().appended_bytes, *last_copy_);
    throttle_.Sent(id, bytes);
    catch_up_left_ -= std::min(catch_up_left_, bytes);
  }
  if (bytes > 0) StartTiming(id, read.next_offset);
  message.payloads.back() = std::move(read.batches);
  leader->Sent(*follower_, feed->session, read.next_offset, current.high_watermark,
               current.leadership_check);
  if (read.next_offset < current.end) scheduler_.Offer(id);
  return bytes;
}

absl::StatusOr<std::optional<log::LogRead>> FollowerStream::ReadRecords(const Replica& replica,
                                                                        Offset next,
                                                                        size_t max_bytes) {
  const PartitionReader log = replica.reader();
  // The log may start in the middle of a batch. The follower gets that whole batch.
  const Offset from =
      next < log.local_start() && next == log.first_local_batch() ? log.local_start() : next;
  const Offset end = replica.leader()->log_end();
  if (replica.leader()->InIsr(*follower_)) {
    catch_up_reads_.Forget(replica.id());
    catch_up_.Forget(replica.id());
    return in_sync_reads_.Read(replica, from, max_bytes, end);
  }
  in_sync_reads_.Forget(replica.id());
  if (!catch_up_.HasRoom() || catch_up_left_ == 0) {
    catch_up_.Wait(replica.id());
    return std::nullopt;
  }
  const size_t allowance = AllowanceOfCopy(replica);
  if (allowance == 0) return std::nullopt;
  return catch_up_reads_.Read(replica, from, std::min({max_bytes, catch_up_left_, allowance}), end);
}

size_t FollowerStream::AllowanceOfCopy(const Replica& replica) {
  // Producers already wait for a replica that is about to join the ISR (KAFKA-6937).
  if (replica.leader()->IsAwaited(*follower_)) {
    throttle_.Forget(replica.id());
    return SIZE_MAX;
  }
  size_t allowance = AllowanceOfMove(replica);
  if (IsPaced(*replica.leader()))
    allowance = std::min(allowance,
                         paced_.Allowance(replica.id(), replica.traffic().appended_bytes, Now()));
  if (allowance > 0) return allowance;
  throttle_.Wait(replica.id());
  if (throttle_timer_) return 0;
  throttle_timer_ = context_.executor.PostAfter(ReassignmentThrottle::kInterval, [this] {
    throttle_timer_.reset();
    for (const PartitionId& id : throttle_.TakeWaiting()) Offer(id);
    Flush();
  });
  return 0;
}

size_t FollowerStream::AllowanceOfMove(const Replica& replica) {
  if (const auto rate = limits_.RateOf(replica.id(), *follower_))
    return throttle_.Allowance(replica.id(), *rate, replica.traffic().appended_bytes, Now());
  throttle_.Forget(replica.id());
  return SIZE_MAX;
}

bool FollowerStream::IsPaced(const LeaderReplica& leader) const {
  // A partition with too few in-sync replicas refuses records, so its copy must not be slowed down.
  return leader.HasMinimumIsr() && !leader.IsAwaited(*follower_);
}

void FollowerStream::StartTiming(const PartitionId& id, Offset end) {
  if (timed_) return;
  const Partition* partition = context_.image.FindPartition(id);
  if (partition != nullptr &&
      (partition->InIsr(*follower_) || IsDemoted(context_.image, *partition, *follower_)))
    timed_ = {id, end, partition->DirectoryOn(*follower_), Now()};
}

void FollowerStream::FinishTiming(const Replica& replica, const v1::FollowerAck& ack) {
  if (!timed_ || timed_->id != replica.id()) return;
  const bool without_sync = replica.config().acknowledge_unsynced;
  if (Offset(without_sync ? ack.log_end_offset() : ack.durable_offset()) < timed_->end) return;
  context_.delays.AddAcknowledgement({timed_->directory, without_sync}, Now() - timed_->sent_at);
  timed_.reset();
}

void FollowerStream::OnReadReady(const PartitionId& id) {
  Offer(id);
  if (flush_timer_) return;
  flush_timer_ = context_.executor.PostAt(Now(), [this] {
    flush_timer_.reset();
    Flush();
  });
}

void FollowerStream::ForgetReads(const PartitionId& id) {
  in_sync_reads_.Forget(id);
  catch_up_reads_.Forget(id);
}

void FollowerStream::AddHighWatermark(const PartitionId& id, LeaderMessage& message) {
  Replica* replica = context_.partitions.FindReplica(id);
  LeaderReplica* leader = replica == nullptr ? nullptr : replica->leader();
  const SessionState* session = sessions_.Find(id);
  if (leader == nullptr || session == nullptr) return;
  const auto feed = leader->FeedOf(*follower_);
  if (!feed || feed->session != session->session) return;
  const SendPosition current = PositionOf(*replica);
  const News news = NewsSince(SentTo(*feed, session->sent_removed), current);
  // Not only the high watermark has changed. The next message will contain all changes.
  if (news > News::kHighWatermark) return scheduler_.Offer(id);
  if (news == News::kNone) return;
  v1::LeaderPartition& partition = AddPartitionTo(message);
  SetPartition(id, *leader, feed->session, partition);
  partition.set_high_watermark(current.high_watermark.value());
  partition.set_round(current.leadership_check.value());
  SetRemovedOffsets(*replica, partition);
  leader->Sent(*follower_, feed->session, feed->next, current.high_watermark,
               current.leadership_check);
}

// Sends the error of a read to the follower, which tries again later. OFFSET_OUT_OF_RANGE is
// normal: the records have just been deleted, and the follower continues at the new log start.
void FollowerStream::AddReadError(const PartitionId& id, const LeaderReplica::Feed& feed,
                                  Replica& replica, const absl::Status& why,
                                  LeaderMessage& message) {
  if (ErrorCodeOf(why) != v1::OFFSET_OUT_OF_RANGE) {
    LOG(ERROR) << replica.name() << ": cannot send records to broker " << BrokerOf(*follower_)
               << ": " << Describe(why);
  }
  v1::LeaderPartition& partition = AddPartitionTo(message);
  SetPartition(id, *replica.leader(), feed.session, partition);
  *partition.mutable_error() = ErrorFromStatus(why);
  replica.leader()->StreamClosed(*follower_, epoch_, feed.session);
  EndSession(id);
}

void FollowerStream::ArmHighWatermarkTimer() {
  const MonotonicTime due = scheduler_.HighWatermarksDueAt();
  if (high_watermark_timer_ || due == MonotonicTime::Never() || closing_) return;
  // No timer is needed now: OnDrained() calls Flush() when the stream has sent its waiting data.
  if (stream_->pending_bytes() > 0) return;
  high_watermark_timer_ = context_.executor.PostAt(due, [this] {
    high_watermark_timer_.reset();
    Flush();
  });
}

void FollowerStream::Tick() {
  if (closing_) return;
  // No acknowledgement comes if the partition has got another leader.
  if (timed_ && Now() - timed_->sent_at > context_.options.peer_timeout * 2) timed_.reset();
  if (Now() - last_received_ >= context_.options.peer_timeout) {
    return Close(MakeError(v1::NETWORK_EXCEPTION, "the follower has sent nothing for too long"));
  }
  if (Now() >= next_session_check_) EndAbandonedSessions();
  if (Now() - last_sent_ < context_.options.keepalive_interval || stream_->pending_bytes() > 0) {
    return;
  }
  LeaderMessage ping;
  ping.message.set_ping(true);
  last_sent_ = Now();
  stream_->Send(ping);
}

}  // namespace conclave::broker
