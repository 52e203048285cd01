#include "broker/group/consumer_heartbeat_adapter.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

absl::Status CheckHeartbeatFields(const v1::ConsumerHeartbeatRequest& heartbeat) {
  const auto invalid = [](const char* why) { return MakeError(v1::INVALID_REQUEST, why); };
  if (heartbeat.member_epoch() == kTemporaryLeaveEpoch && heartbeat.instance_id().empty()) {
    return invalid("only a static member can leave with epoch -2; it must send its instance id");
  }
  if (heartbeat.member_epoch() != kJoinEpoch) {
    return heartbeat.member_id().empty() ? invalid("a member must send its id after it has joined")
                                         : absl::OkStatus();
  }

  if (!heartbeat.has_topics() && !heartbeat.has_topic_pattern()) {
    return invalid("a member must send its topics or a topic pattern when it joins");
  }
  if (!heartbeat.owned().topics().empty())
    return invalid("a member must not own partitions when it joins");
  return absl::OkStatus();
}

bool HasSubscriptionFields(const v1::ConsumerHeartbeatRequest& heartbeat) {
  return heartbeat.has_topics() || heartbeat.has_topic_pattern() || heartbeat.has_assignor() ||
         heartbeat.has_rebalance_timeout_ms() || heartbeat.has_rack_id();
}

}  // namespace

void ConsumerHeartbeatAdapter::Heartbeat(RequestId request,
                                         const v1::ConsumerHeartbeatRequest& heartbeat, Now now) {
  if (!coordinator_.AcceptRequest(request, now)) return;
  const auto message = ToMessage(heartbeat);
  if (!message.ok()) return coordinator_.Answer({request, message.status(), {}});
  const StreamId stream = next_stream_;
  ++next_stream_;
  calls_[stream] = {request, heartbeat.group(), heartbeat.member_id(), heartbeat.member_epoch(),
                    HasSubscriptionFields(heartbeat) && heartbeat.has_owned()};
  coordinator_.HandleMemberMessage(stream, *message, now);
}

absl::Status ConsumerHeartbeatAdapter::CheckInstance(
    const v1::ConsumerHeartbeatRequest& heartbeat) const {
  if (heartbeat.member_epoch() == kJoinEpoch || heartbeat.instance_id().empty())
    return absl::OkStatus();
  const GroupImage& image = coordinator_.speculative();
  const Member* member = image.FindMember(heartbeat.group(), heartbeat.member_id());
  if (member != nullptr && member->description->instance_id == heartbeat.instance_id())
    return absl::OkStatus();
  const Group* group = image.Find(heartbeat.group());
  const std::string* owner =
      group == nullptr ? nullptr : group->FindInstance(heartbeat.instance_id());
  if (owner == nullptr) return absl::OkStatus();
  return MakeError(v1::FENCED_INSTANCE_ID, "instance ", heartbeat.instance_id(), " of group ",
                   heartbeat.group(), " now belongs to member ", *owner,
                   "; give each process its own instance id");
}

absl::StatusOr<v1::MemberMessage> ConsumerHeartbeatAdapter::ToMessage(
    const v1::ConsumerHeartbeatRequest& heartbeat) const {
  RETURN_IF_ERROR(CheckHeartbeatFields(heartbeat));
  RETURN_IF_ERROR(CheckInstance(heartbeat));
  v1::MemberMessage message;
  message.set_group(heartbeat.group());
  message.set_member_id(heartbeat.member_id());
  message.set_member_epoch(heartbeat.member_epoch());
  message.set_instance_id(heartbeat.instance_id());
  message.set_client_id(heartbeat.client_id());
  message.set_client_host(heartbeat.client_host());
  if (heartbeat.has_owned()) *message.mutable_owned() = heartbeat.owned();
  if (HasSubscriptionFields(heartbeat)) *message.mutable_subscription() = SubscriptionOf(heartbeat);
  return message;
}

// Takes the fields that are absent in the heartbeat from the stored member.
v1::MemberSubscription ConsumerHeartbeatAdapter::SubscriptionOf(
    const v1::ConsumerHeartbeatRequest& heartbeat) const {
  const Member* member =
      coordinator_.speculative().FindMember(heartbeat.group(), heartbeat.member_id());
  const MemberDescription none;
  const MemberDescription& before =
      member == nullptr || heartbeat.member_epoch() == kJoinEpoch ? none : *member->description;
  v1::MemberSubscription out;
  if (heartbeat.has_topics()) {
    *out.mutable_topics() = heartbeat.topics().names();
  } else {
    for (const std::string& topic : before.topics) out.add_topics(topic);
  }
  out.set_topic_pattern(heartbeat.has_topic_pattern() ? heartbeat.topic_pattern()
                                                      : before.topic_pattern);
  out.set_assignor(heartbeat.has_assignor() ? heartbeat.assignor() : AssignorName(before.assignor));
  out.set_rack_id(heartbeat.has_rack_id() ? heartbeat.rack_id() : before.rack_id);
  // Kafka's clients send max.poll.interval.ms, for which Kafka has no limit.
  const CoordinatorConfig& config = coordinator_.config();
  const Duration rebalance_timeout = heartbeat.has_rebalance_timeout_ms()
                                         ? Duration::Milliseconds(heartbeat.rebalance_timeout_ms())
                                         : before.rebalance_timeout;
  out.set_rebalance_timeout_ms(static_cast<int32_t>(
      std::min(rebalance_timeout, config.rebalance_timeout_max).milliseconds()));
  const std::optional<Duration> of_group = config.session_timeout_of_group
                                               ? config.session_timeout_of_group(heartbeat.group())
                                               : std::nullopt;
  out.set_session_timeout_ms(
      static_cast<int32_t>(of_group.value_or(config.polling_session_timeout).milliseconds()));
  return out;
}

std::vector<Action> ConsumerHeartbeatAdapter::TakeActions() {
  std::vector<Action> others;
  // Respond() adds replies to the coordinator's actions.
  while (others.empty()) {
    std::vector<Action> actions = coordinator_.TakeActions();
    if (actions.empty()) break;
    for (Action& action : actions) {
      const auto* send = std::get_if<Send>(&action);
      const auto* end = std::get_if<EndStream>(&action);
      if (send != nullptr && send->stream >= kFirstPollStream) {
        Respond(send->stream, StatusFromError(send->message.error()), &send->message);
      } else if (end != nullptr && end->stream >= kFirstPollStream) {
        Respond(end->stream, end->status, nullptr);
      } else {
        others.push_back(std::move(action));
      }
    }
  }
  return others;
}

void ConsumerHeartbeatAdapter::Respond(StreamId stream, const absl::Status& status,
                                       const v1::CoordinatorMessage* message) {
  const auto entry = calls_.extract(stream);
  if (entry.empty()) return;
  const Call& call = entry.mapped();
  if (!status.ok()) return coordinator_.Answer({call.request, status, {}});
  v1::ConsumerHeartbeatResponse response;
  if (message == nullptr || call.member_epoch < 0) {
    response.set_member_id(call.member_id);
    response.set_member_epoch(call.member_epoch);
  } else {
    response.set_member_id(message->member_id());
    response.set_member_epoch(message->member_epoch());
    response.set_heartbeat_interval_ms(
        static_cast<int32_t>(IntervalOf(call.group, message->member_id()).milliseconds()));
    if (call.is_complete || coordinator_.config().repeats_assignments ||
        message->member_epoch() != call.member_epoch) {
      *response.mutable_assignment() = message->assignment();
    }
  }
  coordinator_.Answer({call.request, absl::OkStatus(), std::move(response)});
}

Duration ConsumerHeartbeatAdapter::IntervalOf(const std::string& group,
                                              const std::string& member_id) const {
  const Member* member = coordinator_.committed().FindMember(group, member_id);
  const Duration interval = coordinator_.config().polling_interval;
  return member != nullptr ? std::min(interval, member->description->session_timeout / 3)
                           : interval;
}

}  // namespace conclave::group
