#include "broker/server/coordinators/coordinator_host.h"

#include <glog/logging.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "common/bytes/printable.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/record/batch_builder.h"
#include "common/record/batch_check.h"

namespace conclave::broker {

CoordinatorHost::CoordinatorHost(const coordinator::Kind& kind, PartitionId id,
                                 ReplicaSet& replicas, Executor& executor)
    : kind_(kind), id_(id), replicas_(replicas), executor_(executor) {
  const Replica& replica = *replicas_.Find(id_);
  epoch_ = replica.leader()->leader_epoch();
  epoch_start_ = replica.log().log_end();
  watch_ = replica.Watch(this);
}

CoordinatorHost::~CoordinatorHost() {
  if (timer_) executor_.Cancel(*timer_);
  if (const Replica* replica = replicas_.Find(id_)) replica->Unwatch(watch_);
}

coordinator::Now CoordinatorHost::Now() const {
  return {executor_.clock().Now(), executor_.clock().WallNow()};
}

const Replica* CoordinatorHost::Leader() const {
  const Replica* replica = replicas_.Find(id_);
  if (replica == nullptr || replica->leader() == nullptr ||
      replica->leader()->leader_epoch() != epoch_) {
    return nullptr;
  }
  return replica;
}

ReplicaHandle CoordinatorHost::LeaderForUpdate() {
  return Leader() == nullptr ? ReplicaHandle() : replicas_.FindForUpdate(id_);
}

absl::Status CoordinatorHost::NotCoordinator() const {
  return MakeError(v1::NOT_COORDINATOR, absl::StrCat("this broker is not the coordinator of the ",
                                                     kind_.subject, " any more"));
}

bool CoordinatorHost::BeginLoad(const Replayer& replayer) {
  if (loaded_ || Leader() == nullptr) return false;
  if (!replayer.failure().ok()) Events()->LoadFailed(replayer.failure());
  loaded_ = replayer.failure().ok() && replayer.position() >= epoch_start_;
  return loaded_;
}

// --- Actions of the coordinator

void CoordinatorHost::OnReplicaChanged(const PartitionId&) {
  const Replica* replica = Leader();
  if (replica == nullptr || !loaded_) return;
  Events()->HighWatermark(replica->high_watermark(), Now());
}

void CoordinatorHost::RunActions() {
  while (ExecuteActions()) {
  }
  ArmTimer();
}

void CoordinatorHost::Log(const coordinator::LogLine& line) { LOG(INFO) << Printable(line.text); }

bool CoordinatorHost::Append(coordinator::Append append) {
  unappended_.push_back(std::move(append));
  return AppendBatches();
}

bool CoordinatorHost::AppendBatches() {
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

void CoordinatorHost::OnLogReady(const absl::Status& status) {
  waits_for_log_ = false;
  if (status.ok()) {
    AppendBatches();
  } else {
    FailAppends(ErrorCodeOf(status) == v1::NOT_LEADER_OR_FOLLOWER ? NotCoordinator() : status);
  }
  RunActions();
}

void CoordinatorHost::FailAppends(const absl::Status& why) {
  state_machine().AppendFailed(std::exchange(unappended_, {}).front().ticket, why, Now());
}

absl::StatusOr<bool> CoordinatorHost::TryAppend(const coordinator::Append& append) {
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
    self->Events()->OutcomeUnknown(status);
  });
  state_machine().Appended(append.ticket, appended.next_offset);
  return true;
}

absl::StatusOr<Buffer> CoordinatorHost::BatchOf(const coordinator::Append& append) const {
  BatchBuilder builder;
  for (coordinator::Record record : append.records) {
    RETURN_IF_ERROR(Admit(record, replicas_.image().feature_level()));
    RecordView view;
    view.timestamp_ms = executor_.clock().WallNow().unix_millis();
    view.key = record.key;
    if (record.value) view.value = *record.value;
    builder.Add(view);
  }
  return builder.Finish();
}

void CoordinatorHost::ConfirmLeadership(coordinator::ReadRound round) {
  const ReplicaHandle replica = LeaderForUpdate();
  if (!replica) return state_machine().LeadershipNotConfirmed(round, NotCoordinator());
  replica->ConfirmLeadership([weak = weak_from_this(), round](const absl::Status& status) {
    const auto self = weak.lock();
    if (self == nullptr) return;
    const auto coordinator = self->Events();
    if (status.ok()) return coordinator->LeadershipConfirmed(round);
    // Every other error means that this broker is not the leader any more. For the clients of a
    // coordinator, that is NOT_COORDINATOR.
    const bool is_leader = ErrorCodeOf(status) == v1::NOT_ENOUGH_REPLICAS;
    coordinator->LeadershipNotConfirmed(
        round, is_leader ? status : MakeError(v1::NOT_COORDINATOR, std::string(status.message())));
  });
}

void CoordinatorHost::ArmTimer() {
  const MonotonicTime at = state_machine().NextDeadline();
  if (timer_ && timer_at_ <= at) return;  // The timer fires early enough, and is armed again then.
  if (timer_) executor_.Cancel(*timer_);
  timer_.reset();
  if (at == MonotonicTime::Never()) return;
  timer_at_ = at;
  timer_ = executor_.PostAt(at, [this] {
    timer_.reset();
    Events()->Tick(Now());
  });
}

}  // namespace conclave::broker
