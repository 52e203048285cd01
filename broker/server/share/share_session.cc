#include "broker/server/share/share_session.h"

#include <algorithm>

#include "broker/server/share/session_requests.h"
#include "broker/server/share/share_partition_members.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/network/rpc/method_rule.h"
#include "common/network/rpc/permissions.h"
#include "common/security/access/topic_permission.h"

namespace conclave::broker {
namespace {

constexpr int32_t kLongestPollMs = 300'000;
constexpr int32_t kPollAfterErrorMs = 20;
// The estimated memory of a session, and of each of its partitions.
constexpr size_t kSessionBytes = 4 << 10;
constexpr size_t kAttachmentBytes = 1 << 10;

const MethodRule& DeliveryRule() {
  static const auto* const kRule =
      new MethodRule(MethodRule::AnyUser("ShareSession", v1::QUOTA_KIND_FETCH));
  return *kRule;
}

}  // namespace

ShareSession::ShareSession(SharePartitionManager& drivers, Gate& gate,
                           std::unique_ptr<Stream> stream, std::function<void()> on_closed)
    : drivers_(drivers),
      context_(drivers.context()),
      stream_(std::move(stream)),
      on_closed_(std::move(on_closed)),
      is_part_(stream_->context().share_credit != nullptr),
      credit_(is_part_ ? stream_->context().share_credit : std::make_shared<ShareCredit>()),
      quota_(gate.GuardOf(DeliveryRule(), stream_->context())),
      memory_(gate.session_memory(), stream_->context()) {}

// --- Requests of the member

void ShareSession::OnMessage(v1::ShareSessionRequest request) {
  if (is_part_) --credit_->queued_requests;
  if (has_ended_) return;
  if (const absl::Status admitted = Admit(request); !admitted.ok()) return End(admitted);
  // The partitions run in later tasks, so they see the whole request. Waking them first keeps the
  // acknowledged partition from always taking the new credit.
  if (request.credit() > 0) Grant(request);
  for (const v1::ShareSessionPartition& partition : request.added()) {
    if (const absl::Status added = Add(partition); !added.ok())
      AddError(partition.topic_id(), partition.partition(), added);
  }
  // A worker warns at its start if its group discards records. Only a leader certainly has the
  // settings.
  if (request.open().is_worker() && !partitions_.empty()) {
    response_.message.set_discards_records(
        settings_.Get(context_.image, options_->group()).dead_letter_topic.empty());
    ScheduleFlush();
  }
  for (const v1::ShareAcknowledgements& each : request.acknowledgements()) {
    ++missing_results_;
    if (const absl::Status begun = Acknowledge(each); !begun.ok()) AddResult(each.id(), begun);
  }
  for (const v1::ShareSessionPartition& partition : request.removed()) {
    const auto found = partitions_.find(PartitionOfItem(partition));
    if (found != partitions_.end())
      found->second.driver->EditMembers().Pause(found->second.session);
  }
  // The router's request may cross the end of a poll, and must not get a second answer.
  if (request.ends_credit() && (!is_part_ || credit_state_ != CreditState::kNone)) EndCredit();
}

absl::Status ShareSession::Admit(const v1::ShareSessionRequest& request) {
  RETURN_IF_ERROR(
      CheckSessionRequest(request, !options_, poll_ || credit_state_ == CreditState::kEnding));
  if (!options_) options_ = request.open();
  RETURN_IF_ERROR(stream_->context().guard->Check(v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_GROUP,
                                                  options_->group()));
  const absl::Status room = memory_.Resize(kSessionBytes);
  return room.ok() ? room : MakeError(v1::SHARE_SESSION_LIMIT_REACHED, std::string(room.message()));
}

absl::Status ShareSession::CheckAccess(const PartitionId& id) {
  Permissions& user = *stream_->context().guard;
  RETURN_IF_ERROR(user.Check(v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_GROUP, options_->group()));
  RETURN_IF_ERROR(
      security::CheckNamedTopic(context_.image, "", id.topic.ToBytes(),
                                [&](const std::string& topic) { return user.CheckItem(topic); }));
  // A member chooses which records become dead letters, so it writes to that topic.
  const std::string& dead_letters =
      settings_.Get(context_.image, options_->group()).dead_letter_topic;
  if (dead_letters.empty()) return absl::OkStatus();
  const absl::Status allowed =
      user.Check(v1::ACL_OPERATION_WRITE, v1::RESOURCE_TYPE_TOPIC, dead_letters);
  if (allowed.ok()) return allowed;
  return MakeError(ErrorCodeOf(allowed),
                   "the members of a share group write its dead letters, but ", allowed.message());
}

absl::Status ShareSession::Add(const v1::ShareSessionPartition& partition) {
  const PartitionId id = PartitionOfItem(partition);
  if (!partitions_.contains(id)) {
    RETURN_IF_ERROR(CheckAccess(id));
    ASSIGN_OR_RETURN(const auto held, ParseHeld(partition));
    ASSIGN_OR_RETURN(const auto memory, memory_.Reserve(kAttachmentBytes));
    ASSIGN_OR_RETURN(SharePartitionDriver* const driver, drivers_.Open(*options_, id, memory_));
    const SharePartitionMembers::Name name{stream_->context().login.principal,
                                           options_->member_id(), options_->is_worker()};
    partitions_.emplace(id, Attachment{driver, driver->EditMembers().Attach(
                                                   name, *this, held, context_.Now(), memory)});
  }
  const Attachment& attachment = partitions_.at(id);
  attachment.driver->EditMembers().Resume(attachment.session);
  attachment.driver->Wake(attachment.session);
  return absl::OkStatus();
}

absl::Status ShareSession::Acknowledge(const v1::ShareAcknowledgements& request) {
  const PartitionId id = PartitionOfItem(request);
  RETURN_IF_ERROR(CheckAccess(id));
  ASSIGN_OR_RETURN(auto acknowledgements, ParseAcknowledgements(request, options_->kafka_rules()));
  RETURN_IF_ERROR(context_.Leader(id).status());
  const auto found = partitions_.find(id);
  if (found == partitions_.end()) return LocksUnknown(options_->is_worker());
  found->second.driver->Acknowledge(
      found->second.session, std::move(acknowledgements), options_->kafka_rules(),
      lifetime_.Guard(std::bind_front(&ShareSession::AddResult, this, request.id())));
  return absl::OkStatus();
}

// --- Credit

void ShareSession::Grant(const v1::ShareSessionRequest& request) {
  if (!is_part_) credit_->Grant(request, context_.executor().clock().Now());
  credit_state_ = CreditState::kGranted;
  WakePartitions();
  if (!request.has_poll()) return;
  poll_ = request.poll();
  ++polls_;
  is_poll_served_ = false;
  StartPollTimer();
}

void ShareSession::StartPollTimer() {
  CancelPollTimer();
  poll_timer_ = context_.executor().PostAfter(
      Duration::Milliseconds(std::clamp(poll_->max_wait_ms(), 1, kLongestPollMs)),
      [this] { EndCredit(); });
}

void ShareSession::EndCredit() {
  CancelPollTimer();
  poll_.reset();
  credit_state_ = CreditState::kEnding;
  ScheduleFlush();
}

void ShareSession::CancelPollTimer() {
  if (poll_timer_) context_.executor().Cancel(*std::exchange(poll_timer_, std::nullopt));
}

void ShareSession::WakePartitions() {
  auto next = partitions_.upper_bound(last_served_);
  for (size_t i = 0; i < partitions_.size(); ++i, ++next) {
    if (next == partitions_.end()) next = partitions_.begin();
    next->second.driver->Wake(next->second.session);
  }
}

void ShareSession::WakeAfter(Duration delay) {
  if (std::exchange(has_wake_timer_, true)) return;
  context_.executor().PostAfter(delay, lifetime_.Guard([this] {
    has_wake_timer_ = false;
    WakePartitions();
  }));
}

// --- Events of the partitions

std::optional<ShareDeliveryTarget::Demand> ShareSession::DemandFor(const PartitionId& id,
                                                                   int64_t waiting_records) {
  Attachment& attachment = partitions_.at(id);
  const int64_t credit = credit_->Left();
  if (credit_state_ != CreditState::kGranted || is_closing_ || credit == 0) {
    attachment.has_lost_turn |= std::exchange(attachment.awaits_read, false);
    return std::nullopt;
  }
  if (poll_ && attachment.served_poll == polls_) return std::nullopt;
  const Duration throttle = quota_->ThrottleTime();
  if (throttle > Duration() || credit_->IsReservedForOther(id, context_.executor().clock().Now())) {
    WakeAfter(std::clamp(throttle, Duration::Milliseconds(2), Duration::Milliseconds(500)));
    return std::nullopt;
  }
  // Kafka's response also waits for the results of its acknowledgements. Unless there is a backlog,
  // another member can take the records sooner, or this one can take more of them afterwards.
  const bool is_too_early = poll_ && missing_results_ > 0 && waiting_records < credit;
  if (is_too_early || stream_->pending_bytes() > 0 ||
      unconfirmed_bytes_ + response_bytes_ >= kMaxUnsentShareBytes / 4) {
    must_wake_ = true;
    return std::nullopt;
  }
  return Demand{*credit_, !options_->kafka_rules(), !poll_ || !poll_->completes_batches(),
                poll_.has_value()};
}

// Otherwise the partitions with records in memory could take all credit for ever.
void ShareSession::OnReadPending(const PartitionId& id) {
  Attachment& attachment = partitions_.at(id);
  attachment.awaits_read = true;
  if (std::exchange(attachment.has_lost_turn, false))
    credit_->Reserve(id, context_.executor().clock().Now());
}

void ShareSession::OnLocked(const PartitionId& id, uint64_t round, Locked locked) {
  locked.delivery.set_topic_id(id.topic.ToBytes());
  locked.delivery.set_partition(id.index.value());
  quota_->Charge(locked.bytes);
  // No delivery may count as empty, because the session waits until all bytes are confirmed.
  unconfirmed_bytes_ += ++locked.bytes;
  Attachment& attachment = partitions_.at(id);
  attachment.unconfirmed.emplace_back(round, std::move(locked));
  attachment.served_poll = polls_;
  attachment.awaits_read = attachment.has_lost_turn = false;
  credit_->EndReservation(id);
  last_served_ = id;
  is_poll_served_ = true;
  if (poll_) ScheduleFlush();
}

void ShareSession::OnConfirmed(const PartitionId& id, uint64_t round) {
  auto& unconfirmed = partitions_.at(id).unconfirmed;
  auto next = unconfirmed.begin();
  for (; next != unconfirmed.end() && next->first <= round; ++next) {
    Locked& locked = next->second;
    unconfirmed_bytes_ -= locked.bytes;
    response_bytes_ += locked.bytes;
    *response_.message.add_deliveries() = std::move(locked.delivery);
    response_.payloads.push_back(std::move(locked.batches));
  }
  unconfirmed.erase(unconfirmed.begin(), next);
  ScheduleFlush();
}

void ShareSession::OnDetached(const PartitionId& id, const absl::Status& why) {
  for (const auto& [round, locked] : partitions_.at(id).unconfirmed) {
    unconfirmed_bytes_ -= locked.bytes;
    credit_->Refund(locked.records);
    must_wake_ = true;
  }
  partitions_.erase(id);
  if (!why.ok()) AddError(id.topic.ToBytes(), id.index.value(), why);
  ScheduleFlush();
}

// --- Responses

void ShareSession::AddResult(int64_t id, const absl::Status& status) {
  --missing_results_;
  v1::ShareAcknowledgementResult& result = *response_.message.add_results();
  result.set_id(id);
  if (!status.ok()) *result.mutable_error() = ErrorFromStatus(status);
  ScheduleFlush();
}

void ShareSession::AddError(const std::string& topic_id, int32_t partition,
                            const absl::Status& why) {
  v1::ShareDelivery& delivery = *response_.message.add_deliveries();
  delivery.set_topic_id(topic_id);
  delivery.set_partition(partition);
  *delivery.mutable_error() = ErrorFromStatus(why);
  response_.payloads.emplace_back();
  ScheduleFlush();
  // The other partitions get a moment, so that one failing partition does not stop them.
  if (!poll_ || poll_->max_wait_ms() <= kPollAfterErrorMs) return;
  poll_->set_max_wait_ms(kPollAfterErrorMs);
  StartPollTimer();
}

void ShareSession::ScheduleFlush() {
  if (!std::exchange(is_flush_scheduled_, true))
    context_.executor().Post(lifetime_.Guard([this] { Flush(); }));
}

void ShareSession::Flush() {
  if (poll_ && is_poll_served_) EndCredit();
  is_flush_scheduled_ = false;
  if (has_ended_) return;
  v1::ShareSessionResponse& message = response_.message;
  if (credit_state_ == CreditState::kEnding && unconfirmed_bytes_ == 0) {
    credit_state_ = CreditState::kNone;
    if (!is_part_) credit_->End();
    message.set_credit_has_ended(true);
  }
  if (message.credit_has_ended() || message.discards_records() || !message.results().empty() ||
      !message.deliveries().empty()) {
    const ShareGroupConfig& config = settings_.Get(context_.image, options_->group());
    message.set_lock_duration_ms(static_cast<int32_t>(config.lock_duration.milliseconds()));
    response_bytes_ = 0;
    stream_->Send(std::exchange(response_, {}));
  }
  if (is_closing_ && missing_results_ == 0) return End(absl::OkStatus());
  const size_t unsent = stream_->pending_bytes();
  stream_->SetReading(unsent < kMaxUnsentShareBytes);
  if (unsent == 0 && std::exchange(must_wake_, false)) WakePartitions();
}

// --- The end of the session

void ShareSession::OnAclsChanged() {
  for (auto next = partitions_.begin(); next != partitions_.end();) {
    const auto& [id, attachment] = *next++;
    const absl::Status allowed = CheckAccess(id);
    if (!allowed.ok() && !IsRetriable(allowed))
      attachment.driver->EditMembers().Expel(attachment.session, allowed, context_.Now());
  }
}

void ShareSession::OnHalfClose() {
  is_closing_ = true;
  ScheduleFlush();
}

void ShareSession::OnClosed(absl::Status) {
  Disconnect(absl::CancelledError());
  std::exchange(on_closed_, nullptr)();
}

void ShareSession::Disconnect(const absl::Status& why) {
  has_ended_ = true;
  for (const auto& [id, attachment] : std::exchange(partitions_, {})) {
    const bool may_reconnect = !why.ok() && !options_->kafka_rules();
    attachment.driver->EditMembers().Disconnect(
        attachment.session,
        context_.Now().mono + (may_reconnect ? SharePartitionMembers::kReconnectTime : Duration()));
  }
}

void ShareSession::End(const absl::Status& why) {
  Disconnect(why);
  stream_->Finish(why);
}

}  // namespace conclave::broker
