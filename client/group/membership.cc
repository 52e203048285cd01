#include "client/group/membership.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/types/uuid.h"
#include "common/network/rpc/group_methods.h"

namespace conclave::client {
namespace {

constexpr int32_t kLeavesEpoch = -1;
constexpr int32_t kLeavesTemporarilyEpoch = -2;

bool IsLoss(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return code == v1::UNKNOWN_MEMBER_ID || code == v1::FENCED_MEMBER_EPOCH;
}

// Returns true if a retry would certainly fail in the same way.
bool IsFinal(const absl::Status& status) {
  return !IsRetriable(status) && HasNoEffect(ErrorCodeOf(status));
}

}  // namespace

Membership::Membership(Options options, CoordinatorCaller& caller, Transport& transport,
                       Executor& executor, const Random& random, Owner& owner)
    : options_(std::move(options)),
      caller_(caller),
      executor_(executor),
      random_(random.Fork("membership")),
      owner_(owner),
      stream_(group_methods::kMember,
              {.longest_pause = Duration::Seconds(1), .message_resets_pause = false}, transport,
              executor, random.Fork("member stream"), *this) {
  BeginIncarnation();
}

Membership::~Membership() {
  executor_.Cancel(heartbeat_timer_);
  executor_.Cancel(contact_timer_);
  executor_.Cancel(leave_timer_);
}

void Membership::BeginIncarnation() {
  instance_refused_at_.reset();
  executor_.Cancel(contact_timer_);
  const uint64_t high = random_.Next();
  member_id_ = Uuid<struct MemberIdTag>::FromRandom(high, random_.Next()).ToString();
  member_epoch_ = 0;
  may_be_known_ = false;
  owned_.clear();
}

// --- Public methods

void Membership::Subscribe(std::vector<std::string> topics) {
  CHECK(state_ != State::kLeaving);
  topics_ = std::move(topics);
  if (state_ == State::kOut) {
    state_ = State::kMember;
    return Connect();
  }
  if (!stream_.is_open()) return;
  v1::MemberMessage message;
  message.set_member_epoch(member_epoch_);
  Fill(*message.mutable_subscription());
  if (stream_accepted_) return stream_.Send(message);
  // The coordinator has not answered on this stream yet, so the member does not know its epoch. It
  // opens a new stream, whose first message contains the new subscription.
  stream_.ReconnectLater();
}

void Membership::ReportOwned(const GroupPartitions& owned) {
  owned_ = owned;
  if (!stream_.is_open() || !stream_accepted_ || state_ != State::kMember) return;
  v1::MemberMessage message;
  message.set_member_epoch(member_epoch_);
  Fill(*message.mutable_owned());
  stream_.Send(message);
}

void Membership::Lost(const absl::Status& why) {
  if (state_ != State::kMember) return;
  VLOG(1) << "group " << caller_.group() << ": " << Describe(why);
  stream_.ReconnectLater();
  BeginIncarnation();
  owner_.OnLost(why);
}

void Membership::Leave(MonotonicTime deadline, absl::AnyInvocable<void(absl::Status)> done) {
  CHECK(state_ != State::kLeaving);
  state_ = State::kLeaving;
  leave_done_ = std::move(done);
  if (!may_be_known_) {
    executor_.Post(lifetime_.Guard([this] { FinishLeaving(absl::OkStatus()); }));
    return;
  }
  leave_timer_ = executor_.PostAt(deadline, lifetime_.Guard([this] {
    FinishLeaving(
        MakeError(v1::REQUEST_TIMED_OUT, "the coordinator of group ", caller_.group(),
                  " could not be notified that member ", member_id_,
                  " leaves; it reassigns the partitions when the member's session times out"));
  }));
  if (!stream_.is_open()) return Connect();
  v1::MemberMessage message;
  message.set_member_epoch(LeavingEpoch());
  stream_.Send(message);
}

void Membership::FinishLeaving(absl::Status status) {
  if (state_ != State::kLeaving) return;
  state_ = State::kOut;
  stream_.Close();
  executor_.Cancel(leave_timer_);
  executor_.Cancel(heartbeat_timer_);
  BeginIncarnation();
  auto done = std::move(leave_done_);
  done(std::move(status));
}

int32_t Membership::LeavingEpoch() const {
  return options_.instance_id.empty() ? kLeavesEpoch : kLeavesTemporarilyEpoch;
}

// --- The stream

void Membership::OnMayOpen() { Connect(); }

void Membership::Connect() {
  if (stream_.is_open() || state_ == State::kOut || std::exchange(finding_, true)) return;
  caller_.Find(MonotonicTime::Never(),
               lifetime_.Guard([this](absl::StatusOr<std::string> endpoint) {
                 finding_ = false;
                 if (state_ == State::kOut || stream_.is_open()) return;
                 if (!endpoint.ok()) return Ended(endpoint.status());
                 Open(*endpoint);
               }));
}

void Membership::Open(const std::string& endpoint) {
  stream_accepted_ = false;
  last_message_at_ = executor_.clock().Now();
  stream_.Open(endpoint);
  v1::MemberMessage message;
  message.set_group(caller_.group());
  message.set_member_id(member_id_);
  message.set_instance_id(options_.instance_id);
  message.set_client_id(options_.client_id);
  if (state_ == State::kLeaving) {
    message.set_member_epoch(LeavingEpoch());
  } else {
    message.set_member_epoch(member_epoch_);
    Fill(*message.mutable_subscription());
    if (member_epoch_ > 0) Fill(*message.mutable_owned());
    may_be_known_ = true;
  }
  stream_.Send(message);
  ArmHeartbeat();
}

void Membership::OnMessage(v1::CoordinatorMessage message) {
  last_message_at_ = executor_.clock().Now();
  // A negative epoch means that the coordinator ends the session. The stream ends next, and its
  // status contains the reason.
  if (message.member_epoch() < 0 || state_ != State::kMember) return;
  stream_.ResetPause();
  member_epoch_ = message.member_epoch();
  if (message.heartbeat_interval_ms() > 0) {
    heartbeat_interval_ = Duration::Milliseconds(message.heartbeat_interval_ms());
  }
  if (!std::exchange(stream_accepted_, true)) ArmHeartbeat();
  RenewContact();
  if (!message.has_assignment()) return;
  GroupPartitions partitions;
  for (const v1::GroupTopicPartitions& topic : message.assignment().topics()) {
    const auto id = TopicId::FromBytes(topic.topic_id());
    // A topic without a name was deleted. The coordinator will remove it from the assignment.
    if (!id || topic.topic().empty()) continue;
    for (const int32_t partition : topic.partitions()) {
      partitions[{topic.topic(), PartitionIndex(partition)}] = *id;
    }
  }
  owner_.OnAssigned(std::move(partitions), message.reason());
}

// The member stops a little before its session timeout ends. The coordinator's timer starts with
// the heartbeat, and so earlier than this one.
void Membership::RenewContact() {
  executor_.Cancel(contact_timer_);
  auto expire = [this] {
    if (state_ != State::kMember) return;
    has_lost_contact_ = true;
    owner_.OnContact(MakeError(v1::REQUEST_TIMED_OUT, "the coordinator of group ", caller_.group(),
                               " does not answer, and may give the partitions to other members; "
                               "this member returns no records until it answers"));
  };
  contact_timer_ = executor_.PostAfter(options_.session_timeout / 10 * 9, lifetime_.Guard(expire));
  if (std::exchange(has_lost_contact_, false)) owner_.OnContact(absl::OkStatus());
}

void Membership::OnClosed(absl::Status status) { Ended(status); }

bool Membership::WaitsForInstance(const absl::Status& status) {
  if (ErrorCodeOf(status) != v1::UNRELEASED_INSTANCE_ID) return false;
  const MonotonicTime now = executor_.clock().Now();
  if (!instance_refused_at_) instance_refused_at_ = now;
  return now < *instance_refused_at_ + options_.session_timeout / 2 * 3;
}

void Membership::Ended(const absl::Status& status) {
  VLOG(1) << "member stream of group " << caller_.group() << " at " << stream_.endpoint() << ": "
          << Describe(status);
  executor_.Cancel(heartbeat_timer_);
  if (state_ == State::kLeaving) {
    if (status.ok() || IsLoss(status)) return FinishLeaving(absl::OkStatus());
    if (IsFinal(status)) return FinishLeaving(status);
  } else if (IsLoss(status)) {
    return Lost(status);
  } else if (IsFinal(status) && !WaitsForInstance(status)) {
    state_ = State::kOut;
    stream_.Close();
    BeginIncarnation();
    return owner_.OnRefused(status);
  }
  caller_.Failed(
      stream_.endpoint(),
      status.ok() ? MakeError(v1::NETWORK_EXCEPTION, "the coordinator ended the stream") : status);
  stream_.ReconnectLater();
}

void Membership::ArmHeartbeat() {
  executor_.Cancel(heartbeat_timer_);
  heartbeat_timer_ =
      executor_.PostAfter(heartbeat_interval_, lifetime_.Guard([this] { SendHeartbeat(); }));
}

// The coordinator answers every heartbeat. If nothing arrives for half of the session timeout or
// for five seconds, and at least for three heartbeats, the member looks for the coordinator again.
void Membership::SendHeartbeat() {
  if (!stream_.is_open()) return;
  const Duration silence = executor_.clock().Now() - last_message_at_;
  const Duration patience = std::min(options_.session_timeout / 2, Duration::Seconds(5));
  if (silence >= std::max(patience, heartbeat_interval_ * 3)) {
    stream_.Close();
    return Ended(MakeError(v1::NETWORK_EXCEPTION, stream_.endpoint(), " has sent nothing for ",
                           silence.milliseconds(), " ms"));
  }
  if (stream_accepted_ && state_ == State::kMember) {
    v1::MemberMessage message;
    message.set_member_epoch(member_epoch_);
    stream_.Send(message);
  }
  ArmHeartbeat();
}

void Membership::Fill(v1::MemberSubscription& subscription) const {
  for (const std::string& topic : topics_) subscription.add_topics(topic);
  subscription.set_assignor(options_.assignor);
  subscription.set_session_timeout_ms(
      static_cast<int32_t>(options_.session_timeout.milliseconds()));
  subscription.set_rebalance_timeout_ms(
      static_cast<int32_t>(options_.rebalance_timeout.milliseconds()));
}

void Membership::Fill(v1::OwnedPartitions& owned) const {
  for (const auto& [partition, id] : owned_) {
    v1::GroupTopicPartitions* topic =
        owned.topics_size() == 0 ? nullptr : owned.mutable_topics(owned.topics_size() - 1);
    if (topic == nullptr || topic->topic_id() != id.ToBytes()) {
      topic = owned.add_topics();
      topic->set_topic(partition.topic);
      topic->set_topic_id(id.ToBytes());
    }
    topic->add_partitions(partition.partition.value());
  }
}

}  // namespace conclave::client
