#include "broker/server/groups/group_host.h"

#include <glog/logging.h>

#include <variant>
#include <vector>

#include "common/bytes/printable.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/record/batch_builder.h"
#include "common/record/batch_check.h"

namespace conclave::broker {
namespace {

std::vector<group::GroupCoordinator::TopicChange> AllTopics(const MetadataImage& image) {
  std::vector<group::GroupCoordinator::TopicChange> topics;
  for (const auto& [id, topic] : image.topics()) {
    topics.push_back(
        {topic->name, group::TopicInfo{id, static_cast<int32_t>(topic->partitions.size())}});
  }
  return topics;
}

absl::Status NotCoordinator() {
  return MakeError(v1::NOT_COORDINATOR, "this broker is not the coordinator of the group any more");
}

}  // namespace

GroupHost::GroupHost(PartitionId id, group::CoordinatorConfig config, const Random& random,
                     Outputs outputs, ReplicaSet& replicas, Executor& executor)
    : id_(id),
      outputs_(std::move(outputs)),
      replicas_(replicas),
      executor_(executor),
      coordinator_(config, random) {
  coordinator_.SetClassicMembership(classic_);
  const Replica& replica = *replicas_.Find(id_);
  epoch_ = replica.leader()->leader_epoch();
  epoch_start_ = replica.log().log_end();
  watch_ = replica.Watch(this);
}

GroupHost::~GroupHost() {
  if (timer_) executor_.Cancel(*timer_);
  if (const Replica* replica = replicas_.Find(id_)) replica->Unwatch(watch_);
}

group::Now GroupHost::Now() const { return {executor_.clock().Now(), executor_.clock().WallNow()}; }

const Replica* GroupHost::Leader() const {
  const Replica* replica = replicas_.Find(id_);
  if (replica == nullptr || replica->leader() == nullptr ||
      replica->leader()->leader_epoch() != epoch_) {
    return nullptr;
  }
  return replica;
}

ReplicaHandle GroupHost::LeaderForUpdate() {
  return Leader() == nullptr ? ReplicaHandle() : replicas_.FindForUpdate(id_);
}

// --- Loading

void GroupHost::Start() {
  const auto& deleted = replicas_.image().deleted_topics().in_order();
  coordinator_.TopicsChanged(AllTopics(replicas_.image()), {deleted.begin(), deleted.end()}, Now());
}

void GroupHost::LoadFrom(const GroupReplayer& replayer) {
  if (loaded_) return;
  const Replica* replica = Leader();
  if (replica == nullptr) return;
  if (!replayer.failure().ok()) return Coordinator()->LoadFailed(replayer.failure());
  if (replayer.position() < epoch_start_) return;
  loaded_ = true;
  const CoordinatorHandle coordinator = Coordinator();
  coordinator->Load(replayer.image(), epoch_start_, Now());
  coordinator->HighWatermark(replica->high_watermark(), Now());
}

// --- Actions of the coordinator

void GroupHost::OnReplicaChanged(const PartitionId&) {
  const Replica* replica = Leader();
  if (replica == nullptr || !loaded_) return;
  Coordinator()->HighWatermark(replica->high_watermark(), Now());
}

void GroupHost::RunActions() {
  for (auto actions = adapter_.TakeActions(); !actions.empty(); actions = adapter_.TakeActions()) {
    bool failed = false;
    for (group::Action& action : actions) {
      if (auto* append = std::get_if<group::Append>(&action)) {
        // After a failed append, the coordinator undoes the later appends of this list, too, so
        // skip them.
        if (!failed) unappended_.push_back(std::move(*append));
        failed = failed || !AppendBatches();
      } else if (const auto* send = std::get_if<group::Send>(&action)) {
        outputs_.send(send->stream, send->message);
      } else if (const auto* end = std::get_if<group::EndStream>(&action)) {
        outputs_.end(end->stream, end->status);
      } else if (auto* reply = std::get_if<group::Reply>(&action)) {
        outputs_.reply(std::move(*reply));
      } else if (const auto* confirm = std::get_if<group::ConfirmLeadership>(&action)) {
        ConfirmLeadership(confirm->round);
      } else {
        LOG(INFO) << Printable(std::get<group::LogLine>(action).text);
      }
    }
  }
  ArmTimer();
}

bool GroupHost::AppendBatches() {
  while (!unappended_.empty() && !waits_for_log_) {
    const absl::StatusOr<bool> appended = TryAppend(unappended_.front());
    if (!appended.ok()) {
      FailAppends(appended.status());
      return false;
    }
    if (*appended) unappended_.pop_front();
    waits_for_log_ = !*appended;
  }
  return true;
}

void GroupHost::OnLogReady(const absl::Status& status) {
  waits_for_log_ = false;
  if (status.ok()) {
    AppendBatches();
  } else {
    FailAppends(ErrorCodeOf(status) == v1::NOT_LEADER_OR_FOLLOWER ? NotCoordinator() : status);
  }
  RunActions();
}

void GroupHost::FailAppends(const absl::Status& why) {
  coordinator_.AppendFailed(std::exchange(unappended_, {}).front().ticket, why, Now());
}

absl::StatusOr<bool> GroupHost::TryAppend(const group::Append& append) {
  const ReplicaHandle replica = LeaderForUpdate();
  if (!replica) return NotCoordinator();
  RETURN_IF_ERROR(replica->leader()->CheckAppendToAll());
  ASSIGN_OR_RETURN(const auto batch, BatchOf(append));
  ASSIGN_OR_RETURN(const auto header, CheckBatch(batch));
  if (!replica->CanAppend(header, batch.size())) {
    replica->AppendLater(header, batch.size(),
                         [weak = weak_from_this()](const absl::Status& status) {
                           if (const auto self = weak.lock()) self->OnLogReady(status);
                         });
    return false;
  }
  ASSIGN_OR_RETURN(const auto appended, replica->Append(batch, header));
  replica->AwaitCommit(appended.next_offset, [weak = weak_from_this()](const absl::Status& status) {
    const auto self = weak.lock();
    if (self == nullptr || status.ok()) return;
    self->Coordinator()->OutcomeUnknown(status);
  });
  coordinator_.Appended(append.ticket, appended.next_offset);
  return true;
}

absl::StatusOr<Buffer> GroupHost::BatchOf(const group::Append& append) const {
  BatchBuilder builder;
  for (group::GroupRecord record : append.records) {
    RETURN_IF_ERROR(group::AdmitRecord(record, replicas_.image().feature_level()));
    RecordView view;
    view.timestamp_ms = executor_.clock().WallNow().unix_millis();
    view.key = record.key;
    if (record.value) view.value = *record.value;
    builder.Add(view);
  }
  return builder.Finish();
}

void GroupHost::ConfirmLeadership(group::ReadRound round) {
  const ReplicaHandle replica = LeaderForUpdate();
  if (!replica) return coordinator_.LeadershipNotConfirmed(round, NotCoordinator());
  replica->ConfirmLeadership([weak = weak_from_this(), round](const absl::Status& status) {
    const auto self = weak.lock();
    if (self == nullptr) return;
    const CoordinatorHandle coordinator = self->Coordinator();
    if (status.ok()) return coordinator->LeadershipConfirmed(round);
    // Every other error means that this broker is not the leader any more. For the clients of a
    // group, that is NOT_COORDINATOR.
    const bool is_leader = ErrorCodeOf(status) == v1::NOT_ENOUGH_REPLICAS;
    coordinator->LeadershipNotConfirmed(
        round, is_leader ? status : MakeError(v1::NOT_COORDINATOR, std::string(status.message())));
  });
}

void GroupHost::ArmTimer() {
  const MonotonicTime at = coordinator_.NextDeadline();
  if (timer_ && timer_at_ <= at) return;  // The timer fires early enough, and is armed again then.
  if (timer_) executor_.Cancel(*timer_);
  timer_.reset();
  if (at == MonotonicTime::Never()) return;
  timer_at_ = at;
  timer_ = executor_.PostAt(at, [this] {
    timer_.reset();
    Coordinator()->Tick(Now());
  });
}

}  // namespace conclave::broker
