#include "broker/server/coordinators/coordinator_host.h"

#include <glog/logging.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"

namespace conclave::broker {

CoordinatorHost::CoordinatorHost(const coordinator::Kind& kind, PartitionId id,
                                 ReplicaSet& replicas, Executor& executor,
                                 CoordinatorMemory& memory)
    : kind_(kind),
      id_(id),
      replicas_(replicas),
      executor_(executor),
      ledger_(memory, [this](const std::string& key) { return SizeOf(key); }) {
  const Replica& replica = *replicas_.Find(id_);
  epoch_ = CHECK_NOTNULL(replica.leader())->leader_epoch();
  epoch_start_ = replica.reader().end();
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
  executor_.CheckCurrent();
  while (ExecuteActions()) {
  }
  ArmTimer();
  // Any event can change the size of the state, such as the end of a session.
  constexpr Duration kMeasurementDelay = Duration::Seconds(5);
  if (std::exchange(is_measurement_scheduled_, true)) return;
  executor_.PostAfter(kMeasurementDelay, lifetime_.Guard([this] {
    is_measurement_scheduled_ = false;
    MeasureState();
  }));
}

void CoordinatorHost::MeasureState() {
  ListKeys(ledger_);
  ledger_.MeasureAll();
}

void CoordinatorHost::Log(const coordinator::LogLine& line) { LOG(INFO) << Printable(line.text); }

bool CoordinatorHost::Append(coordinator::Append append) {
  unappended_.push_back(std::move(append));
  const uint64_t failures_before = failures_;
  AppendBatches();
  return failures_ == failures_before;
}

void CoordinatorHost::AppendBatches() {
  while (!unappended_.empty() && !waits_for_log_) {
    if (const absl::Status begun = AppendFirst(); !begun.ok()) OnAppended(begun);
  }
}

absl::Status CoordinatorHost::AppendFirst() {
  const ReplicaHandle replica = LeaderForUpdate();
  if (!replica) return NotCoordinator();
  ASSIGN_OR_RETURN(const auto batch, BatchOf(unappended_.front()));
  ASSIGN_OR_RETURN(const auto header, CheckBatch(batch));
  // The next host may have the same leader epoch, and would not replay a late batch of this one.
  const auto prepare = [host = lifetime_.Watch(),
                        batch](const Replica&) -> absl::StatusOr<PreparedAppend> {
    if (host.expired()) return absl::CancelledError();
    return batch;
  };
  const auto on_committed = [this](const absl::Status& status) {
    if (!status.ok()) Events()->OutcomeUnknown(status);
  };
  waits_for_log_ =
      AppendAndAwait(*replica, header, v1::ACKS_ALL, prepare,
                     lifetime_.Guard(std::bind_front(&CoordinatorHost::OnAppended, this)),
                     lifetime_.Guard(on_committed));
  return absl::OkStatus();
}

void CoordinatorHost::OnAppended(const absl::StatusOr<AppendedBatch>& appended) {
  const coordinator::AppendTicket ticket = unappended_.front().ticket;
  if (appended.ok()) {
    unappended_.pop_front();
    state_machine().Appended(ticket, appended->offsets.next_offset);
  } else {
    ++failures_;
    unappended_.clear();
    const bool is_deposed = ErrorCodeOf(appended.status()) == v1::NOT_LEADER_OR_FOLLOWER;
    state_machine().AppendFailed(ticket, is_deposed ? NotCoordinator() : appended.status(), Now());
  }
  if (!std::exchange(waits_for_log_, false)) return;
  const auto runs_actions_at_end = Events();
  AppendBatches();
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
  replica->ConfirmLeadership(lifetime_.Guard([this, round](const absl::Status& status) {
    const auto coordinator = Events();
    if (status.ok()) return coordinator->LeadershipConfirmed(round);
    // Every other error means that this broker is not the leader any more. For the clients of a
    // coordinator, that is NOT_COORDINATOR.
    const bool is_leader = ErrorCodeOf(status) == v1::NOT_ENOUGH_REPLICAS;
    coordinator->LeadershipNotConfirmed(
        round, is_leader ? status : MakeError(v1::NOT_COORDINATOR, std::string(status.message())));
  }));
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
