#include "broker/server/coordinator/coordinator_driver.h"

#include <glog/logging.h>

#include <functional>
#include <string>

#include "broker/partition/replica/replica.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/record_view.h"

namespace conclave::broker {

CoordinatorDriver::CoordinatorDriver(const coordinator::Kind& kind,
                                     std::unique_ptr<Leadership> leadership,
                                     const MetadataImage& image, Executor& executor,
                                     CoordinatorMemory& memory)
    : kind_(kind),
      leadership_(std::move(leadership)),
      image_(image),
      executor_(executor),
      epoch_start_(CHECK_NOTNULL(leadership_->Find())->reader().end()),
      tracker_(memory, [this](const std::string& key) { return SizeOf(key); }) {
  leadership_->SetOnChange([this] { ReportHighWatermark(); });
}

CoordinatorDriver::~CoordinatorDriver() {
  if (timer_) executor_.Cancel(*timer_);
}

coordinator::Now CoordinatorDriver::Now() const {
  return {executor_.clock().Now(), executor_.clock().WallNow()};
}

absl::Status CoordinatorDriver::NotCoordinator() const {
  return MakeError(v1::NOT_COORDINATOR, "this broker is not the coordinator of the ", kind_.subject,
                   " any more");
}

bool CoordinatorDriver::BeginLoad(const LogReplayer& replayer) {
  if (loaded_ || HasEnded()) return false;
  if (!replayer.failure().ok()) Events()->LoadFailed(replayer.failure());
  loaded_ = replayer.failure().ok() && replayer.position() >= epoch_start_;
  return loaded_;
}

// --- Actions of the coordinator

void CoordinatorDriver::ReportHighWatermark() {
  const Replica* replica = leadership_->Find();
  if (replica == nullptr || !loaded_) return;
  Events()->HighWatermark(replica->high_watermark(), Now());
}

void CoordinatorDriver::RunActions() {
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

void CoordinatorDriver::MeasureState() {
  ListKeys(tracker_);
  tracker_.MeasureAll();
}

void CoordinatorDriver::Log(const coordinator::LogLine& line) { LOG(INFO) << Printable(line.text); }

bool CoordinatorDriver::Append(coordinator::Append append) {
  unappended_.push_back(std::move(append));
  const uint64_t failures_before = failures_;
  AppendBatches();
  return failures_ == failures_before;
}

void CoordinatorDriver::AppendBatches() {
  while (!unappended_.empty() && !waits_for_log_) {
    if (const absl::Status begun = AppendFirst(); !begun.ok()) OnAppended(begun);
  }
}

absl::Status CoordinatorDriver::AppendFirst() {
  if (HasEnded()) return NotCoordinator();
  ASSIGN_OR_RETURN(const auto batch, BatchOf(unappended_.front()));
  ASSIGN_OR_RETURN(const auto header, CheckBatch(batch));
  const auto on_committed = [this](const absl::Status& status) {
    if (!status.ok()) Events()->OutcomeUnknown(status);
  };
  waits_for_log_ = leadership_->Append(
      {batch, header}, std::bind_front(&CoordinatorDriver::OnAppended, this), on_committed);
  return absl::OkStatus();
}

void CoordinatorDriver::OnAppended(const absl::StatusOr<AppendedBatch>& appended) {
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

absl::StatusOr<Buffer> CoordinatorDriver::BatchOf(const coordinator::Append& append) const {
  BatchBuilder builder;
  for (coordinator::Record record : append.records) {
    RETURN_IF_ERROR(Admit(record, image_.feature_level()));
    RecordView view;
    view.timestamp_ms = executor_.clock().WallNow().unix_millis();
    view.key = record.key;
    if (record.value) view.value = *record.value;
    builder.Add(view);
  }
  return builder.Finish();
}

void CoordinatorDriver::ConfirmLeadership(coordinator::ReadRound round) {
  if (HasEnded()) return state_machine().LeadershipNotConfirmed(round, NotCoordinator());
  leadership_->Confirm([this, round](const absl::Status& status) {
    const auto coordinator = Events();
    if (status.ok()) return coordinator->LeadershipConfirmed(round);
    // Every other error means that this broker is not the leader any more. For the clients of a
    // coordinator, that is NOT_COORDINATOR.
    const bool is_leader = ErrorCodeOf(status) == v1::NOT_ENOUGH_REPLICAS;
    coordinator->LeadershipNotConfirmed(
        round, is_leader ? status : MakeError(v1::NOT_COORDINATOR, std::string(status.message())));
  });
}

void CoordinatorDriver::ArmTimer() {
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
