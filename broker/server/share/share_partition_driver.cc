#include "broker/server/share/share_partition_driver.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "broker/server/share/progress_claim.h"
#include "broker/server/share/share_record_reader.h"
#include "broker/share/progress_protos.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/release.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

absl::Status RecordNotHeld() {
  return MakeError(v1::INVALID_RECORD_STATE,
                   "the member does not hold the record: its lock has ended, or the partition has "
                   "a new leader. The record may be delivered again");
}

absl::Status StatusOfOutcome(share::AcknowledgementResult::Outcome outcome,
                             const absl::Status& why_closed) {
  using enum share::AcknowledgementResult::Outcome;
  if (outcome == kConfirmed) return absl::OkStatus();
  if (outcome == kNotHeld) return RecordNotHeld();
  if (outcome == kInvalidRequest)
    return MakeError(v1::INVALID_REQUEST,
                     "the ranges of an acknowledgement must ascend, and must not overlap");
  if (outcome == kTimedOut) {
    return MakeError(v1::REQUEST_TIMED_OUT,
                     "the group's coordinator has not stored the acknowledgement in time, so the "
                     "records may be delivered again");
  }
  return MakeError(v1::LEADER_CHANGED_AFTER_APPEND,
                   "the acknowledgement is not confirmed, so the records may be delivered again: ",
                   why_closed.message());
}

}  // namespace

absl::Status LocksUnknown(bool is_worker) {
  return is_worker
             ? MakeError(v1::NOT_READY,
                         "the leader has not loaded the locks of the partition yet; try again")
             : RecordNotHeld();
}

SharePartitionDriver::SharePartitionDriver(ShareContext& context, ShareProgressSender& sender,
                                           std::string group,
                                           std::unique_ptr<Leadership> leadership,
                                           bool starts_at_earliest, std::function<void()> on_closed)
    : context_(context),
      sender_(sender),
      group_(std::move(group)),
      leadership_(std::move(leadership)),
      on_closed_(std::move(on_closed)),
      settings_(context.image.ConfigsOfGroup(group_)),
      config_(ResolveShareGroupConfig(settings_)),
      claim_(ClaimAtCoordinator(context, group_, id_,
                                config_.start.value_or(ShareGroupConfig::Start{
                                    starts_at_earliest ? ShareGroupConfig::Start::kEarliest
                                                       : ShareGroupConfig::Start::kLatest}))) {
  leadership_->SetOnChange([this] { Schedule(); });
  if (!claim_.is_ready()) claim_.OnReady([this] { Schedule(); });
}

SharePartitionDriver::~SharePartitionDriver() {
  if (timer_at_ != MonotonicTime::Never()) context_.executor().Cancel(timer_);
}

void SharePartitionDriver::Wake(share::SessionId session) {
  if (state_) state_->NoteRequest(session, context_.Now());
  const Replica* replica = leadership_->Find();
  if (replica == nullptr ||
      members_.Wake(session, replica->reader().end(), context_.executor().clock().Now()))
    Schedule();
}

void SharePartitionDriver::Acknowledge(share::SessionId session,
                                       std::vector<share::Acknowledgement> acknowledgements,
                                       bool ignores_finished, Done done) {
  constexpr size_t kMaxEarlyRequests = 2000;
  const SharePartitionMembers::Member* member = members_.Find(session);
  const bool is_worker = member != nullptr && member->name.is_worker;
  if (!state_ && failure_.ok() && is_worker && acknowledgements.size() == 1 &&
      early_requests_.size() < kMaxEarlyRequests) {
    return early_requests_.push_back(std::bind_front(&SharePartitionDriver::Acknowledge, this,
                                                     session, acknowledgements, ignores_finished,
                                                     done));
  }
  if (!state_ || hand_over_until_ != MonotonicTime::Never()) return done(LocksUnknown(is_worker));
  for (share::Acknowledgement& each : acknowledgements) {
    if (each.type == share::Acknowledgement::Type::kRenew && !config_.allows_renewal)
      return done(MakeError(is_worker ? v1::POLICY_VIOLATION : v1::INVALID_RECORD_STATE,
                            "the group does not allow renewals, because it has "
                            "share.renew.acknowledge.enable=false"));
    // The records are finished for good only below the start offset that is stored.
    if (ignores_finished) each.offsets.begin = std::max(each.offsets.begin, stored_start_);
  }
  std::erase_if(acknowledgements, [](const auto& each) { return each.offsets.empty(); });
  requests_.emplace(++last_request_, std::move(done));
  state_->Acknowledge(last_request_, session, acknowledgements, context_.Now());
  Schedule();
}

void SharePartitionDriver::OnMetadata() {
  const ConfigMap& settings = context_.image.ConfigsOfGroup(group_);
  if (settings == settings_) return;
  settings_ = settings;
  const ShareGroupConfig before = std::exchange(config_, ResolveShareGroupConfig(settings));
  if (before.read_committed != config_.read_committed)
    return Fail(MakeError(v1::FENCED_STATE_EPOCH, "the isolation level of the group has changed"));
  EditMembers().ExpelUnauthorized(context_.Now());
  if (state_) state_->SetConfig(RulesConfig(), context_.Now());
}

void SharePartitionDriver::EverySecond(int64_t max_unfinished) {
  constexpr int kIdleSeconds = 3;
  constexpr int kSecondsBetweenClaimChecks = 60;
  max_unfinished_ = max_unfinished;
  seconds_without_members_ = members_.size() == 0 ? seconds_without_members_ + 1 : 0;
  const bool has_work = is_scheduled_ || is_storing_ || (state_ && state_->counts().archiving > 0);
  if (seconds_without_members_ >= kIdleSeconds && !has_work)
    return Fail(
        MakeError(v1::FENCED_STATE_EPOCH, "no member was reading the partition; try again"));
  // No event reports that the log start has moved, or that the ISR has grown.
  Schedule();
  if (!state_) return;
  // Dead letters that cannot be written must not keep the driver of a deleted group alive.
  if ((seconds_without_members_ + 1) % kSecondsBetweenClaimChecks == 0) state_->CheckClaim();
  state_->SetConfig(RulesConfig(), context_.Now());
  dispatcher_->DropUnusedRuns();
}

void SharePartitionDriver::Inspect(share::ClaimId claim, int max_locks,
                                   v1::SharePartitionDescription& description) const {
  if (!state_ || state_->claim() != claim) return;
  // A link skips to the end of the log if a stopped group has no lag. While this state may know an
  // old end, the coordinator therefore counts from the stored progress instead.
  const auto leader = context_.Leader(id_);
  if (!leader.ok() || !(*leader)->leader()->IsHighWatermarkCurrent() ||
      (is_scheduled_ && members_.size() == 0))
    return;
  const share::SharePartition::Counts counts = state_->counts();
  description.set_start_offset(state_->start_offset().value());
  description.set_leader_epoch(leadership_->epoch().value());
  // The records behind an open transaction wait, too.
  const Offset limit = std::max((*leader)->ReadLimit(config_.read_committed), state_->end_offset());
  description.set_waiting(counts.waiting +
                          share::OffsetRange{limit, (*leader)->high_watermark()}.size());
  description.set_locked(counts.locked);
  description.set_delayed(counts.delayed);
  description.set_archiving(counts.archiving);
  *description.mutable_totals() = share::ToProto(state_->totals());
  description.set_dead_letter_problem(dead_letters_->problem());
  description.set_read_problem(dispatcher_->problem());
  description.set_is_full(state_->is_full());
  for (auto range = state_->FindLock(Offset()); range && description.locks_size() < max_locks;
       range = state_->FindLock(range->offsets.end)) {
    v1::ShareLock& lock = *description.add_locks();
    lock.set_member_id(members_.Find(range->state.holder)->name.member_id);
    lock.set_first_offset(range->offsets.begin.value());
    lock.set_last_offset(range->offsets.end.value() - 1);
    lock.set_delivery_count(range->state.delivery_count);
    lock.set_is_suspect(range->state.failures.is_suspect());
  }
}

void SharePartitionDriver::Schedule() {
  context_.executor().CheckCurrent();
  if (!std::exchange(is_scheduled_, true))
    context_.executor().Post(lifetime_.Guard([this] { RunOrClose(); }));
}

void SharePartitionDriver::Fail(const absl::Status& why) {
  failure_.Update(why);
  Schedule();
}

void SharePartitionDriver::RunOrClose() {
  is_scheduled_ = false;
  const absl::Status result = Run();
  if (result.ok()) return;
  failure_ = result;
  if (state_) {
    if (HandOver()) return;
    state_->Close();
    ReportResults();
  }
  for (const auto& request : std::exchange(early_requests_, {})) request();
  members_.Close(failure_);
  std::exchange(on_closed_, nullptr)();
}

// The next leader claims the progress when the first member arrives, so the members wait here.
bool SharePartitionDriver::HandOver() {
  const share::Now now = context_.Now();
  hand_over_until_ = std::min(hand_over_until_, now.mono + Duration::Milliseconds(150));
  state_->StoreLocks();
  SendUpdate(now);
  if (!is_storing_ || now.mono >= hand_over_until_) return false;
  ArmTimer(hand_over_until_);
  return true;
}

absl::Status SharePartitionDriver::Run() {
  // The members get the same error as any other client, for example with the address of the leader.
  RETURN_IF_ERROR(context_.Leader(id_).status());
  ASSIGN_OR_RETURN(const Replica* const leader, leadership_->Get());
  RETURN_IF_ERROR(failure_);
  const share::Now now = context_.Now();
  members_.Tick(now);
  if (!state_) {
    if (!claim_.is_ready()) return absl::OkStatus();
    ASSIGN_OR_RETURN(const share::Progress progress, claim_.Take());
    Load(*leader, progress);
  }
  state_->SetReadable(PositionInLog(*leader, leader->reader().start()),
                      leader->ReadLimit(config_.read_committed), leader->log().compaction().end);
  state_->Tick(now);
  for (const auto& request : std::exchange(early_requests_, {})) request();
  dispatcher_->Dispatch(*leader, now);
  if (dead_letters_->NeedsApproval() && members_.HasAuthorizedMember()) dead_letters_->Approve();
  dead_letters_->Advance(*leader);
  SendUpdate(now);
  ReportResults();
  ArmTimer(std::min(state_->NextDeadline(), members_.NextDeadline()));
  return absl::OkStatus();
}

void SharePartitionDriver::Load(const Replica& leader, const share::Progress& progress) {
  CHECK(!state_) << "the progress is loaded twice";
  state_.emplace(RulesConfig(), progress, context_.Now());
  const share::LogPosition common = LastCommonPosition(leader, progress.end);
  LOG_IF(WARNING, common.offset != progress.end.offset)
      << leader.name() << ": the share group " << Printable(group_) << " was at offset "
      << progress.end.offset
      << ", but the log does not have these records. The group continues at offset "
      << common.offset;
  state_->LogTruncated(common);
  stored_start_ = std::min(progress.start_offset(), common.offset);
  members_.OpenSessions(context_.Now());
  const auto on_change = [this] { Schedule(); };
  dispatcher_.emplace(
      context_, *leadership_,
      ShareRecordReader::Options{
          .id = id_, .group = group_, .from = {}, .read_committed = config_.read_committed},
      *state_, members_,
      RecordDispatcher::Events{on_change, std::bind_front(&SharePartitionDriver::Fail, this)});
  dead_letters_.emplace(context_, group_, config_, *state_, on_change);
}

share::ShareConfig SharePartitionDriver::RulesConfig() const {
  return {.lock_duration = config_.lock_duration,
          .delivery_limit = config_.delivery_limit,
          .retry_delay = config_.retry_delay,
          .max_retry_delay = config_.max_retry_delay,
          .max_locks = config_.max_locks,
          .max_unfinished = std::min(config_.max_unfinished, max_unfinished_),
          .has_fair_shares = config_.has_fair_shares,
          .has_dead_letters = !config_.dead_letter_topic.empty(),
          .allows_renewal = config_.allows_renewal,
          .stores_locks = context_.image.feature_level() >= kShareLockLevel};
}

void SharePartitionDriver::SendUpdate(share::Now now) {
  const std::optional<share::ProgressUpdate> update = state_->TakeUpdate(now);
  if (!update) return;
  CHECK(!std::exchange(is_storing_, true)) << "two updates of the progress are under way";
  sender_.Send(
      group_, id_, *update, lifetime_,
      [this, number = update->number, start = state_->start_offset()](const absl::Status& stored) {
        is_storing_ = false;
        if (!stored.ok()) return Fail(stored);
        stored_start_ = start;
        state_->UpdateStored(number);
        Schedule();
      });
}

void SharePartitionDriver::ReportResults() {
  for (const share::AcknowledgementResult& result : state_->TakeResults()) {
    // Nobody waits for the rejections of the dispatcher.
    if (const auto request = requests_.extract(result.request))
      request.mapped()(StatusOfOutcome(result.outcome, failure_));
  }
}

void SharePartitionDriver::ArmTimer(MonotonicTime at) {
  if (timer_at_ <= at) return;
  if (std::exchange(timer_at_, at) != MonotonicTime::Never()) context_.executor().Cancel(timer_);
  timer_ = context_.executor().PostAt(at, [this] {
    timer_at_ = MonotonicTime::Never();
    Schedule();
  });
}

}  // namespace conclave::broker
