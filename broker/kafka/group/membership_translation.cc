#include "broker/kafka/group/membership_translation.h"

#include <string>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/group/group_errors.h"
#include "broker/kafka/group/group_strings.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::kafka {

v1::JoinGroupRequest ToNative(const JoinGroupRequest& request, int16_t version) {
  v1::JoinGroupRequest join;
  join.set_group(NativeString(request.group_id));
  join.set_member_id(NativeString(request.member_id));
  join.set_instance_id(NativeString(request.group_instance_id));
  join.set_session_timeout_ms(request.session_timeout_ms);
  join.set_rebalance_timeout_ms(request.rebalance_timeout_ms);
  join.set_protocol_type(NativeString(request.protocol_type));
  for (const auto& protocol : request.protocols) {
    v1::ClassicProtocol& out = *join.add_protocols();
    out.set_name(NativeString(protocol.name));
    out.set_metadata(protocol.metadata);
  }
  join.set_require_member_id(version >= 4);
  join.set_can_skip_assignment(version >= 9);
  join.set_reason(NativeString(request.reason));
  return join;
}

JoinGroupResponse ToKafka(const JoinGroupRequest& request, int16_t,
                          const absl::StatusOr<v1::JoinGroupResponse>& result) {
  JoinGroupResponse response;
  response.error_code =
      result.ok() ? GroupErrorOf(result->error().code()) : GroupErrorOf(result.status());
  response.member_id = result.ok() ? result->member_id() : request.member_id;
  response.protocol_name.reset();
  if (response.error_code != ErrorCode::kNone) return response;
  response.generation_id = result->generation();
  response.protocol_type = result->protocol_type();
  response.protocol_name = result->protocol();
  response.leader = result->leader();
  response.skip_assignment = result->skip_assignment();
  for (const auto& member : result->members()) {
    response.members.push_back(
        {member.member_id(), NullIfEmpty(member.instance_id()), member.metadata()});
  }
  return response;
}

v1::SyncGroupRequest ToNative(const SyncGroupRequest& request, int16_t) {
  v1::SyncGroupRequest sync;
  sync.set_group(NativeString(request.group_id));
  sync.set_member_id(NativeString(request.member_id));
  sync.set_instance_id(NativeString(request.group_instance_id));
  sync.set_generation(request.generation_id);
  if (request.protocol_type) sync.set_protocol_type(NativeString(request.protocol_type));
  if (request.protocol_name) sync.set_protocol(NativeString(request.protocol_name));
  for (const auto& assignment : request.assignments) {
    v1::SyncGroupRequest::Assignment& out = *sync.add_assignments();
    out.set_member_id(NativeString(assignment.member_id));
    out.set_assignment(assignment.assignment);
  }
  return sync;
}

SyncGroupResponse ToKafka(const SyncGroupRequest&, int16_t,
                          const absl::StatusOr<v1::SyncGroupResponse>& result) {
  SyncGroupResponse response;
  response.error_code = GroupErrorOf(result.status());
  // Clients do not expect this error here. Kafka also makes them join again.
  if (response.error_code == ErrorCode::kCoordinatorLoadInProgress)
    response.error_code = ErrorCode::kRebalanceInProgress;
  if (!result.ok()) return response;
  response.protocol_type = result->protocol_type();
  response.protocol_name = result->protocol();
  response.assignment = result->assignment();
  return response;
}

v1::ClassicHeartbeatRequest ToNative(const HeartbeatRequest& request, int16_t) {
  v1::ClassicHeartbeatRequest heartbeat;
  heartbeat.set_group(NativeString(request.group_id));
  heartbeat.set_member_id(NativeString(request.member_id));
  heartbeat.set_instance_id(NativeString(request.group_instance_id));
  heartbeat.set_generation(request.generation_id);
  return heartbeat;
}

HeartbeatResponse ToKafka(const HeartbeatRequest&, int16_t,
                          const absl::StatusOr<v1::ClassicHeartbeatResponse>& result) {
  HeartbeatResponse response;
  // A loading coordinator reports success, as in Kafka. It gives every member a new session.
  if (ErrorCodeOf(result.status()) != v1::COORDINATOR_LOAD_IN_PROGRESS)
    response.error_code = GroupErrorOf(result.status());
  return response;
}

v1::LeaveGroupRequest ToNative(const LeaveGroupRequest& request, int16_t version) {
  v1::LeaveGroupRequest leave;
  leave.set_group(NativeString(request.group_id));
  if (version < 3) leave.add_members()->set_member_id(NativeString(request.member_id));
  for (const auto& member : request.members) {
    v1::LeaveGroupRequest::Member& out = *leave.add_members();
    out.set_member_id(NativeString(member.member_id));
    out.set_instance_id(NativeString(member.group_instance_id));
    out.set_reason(NativeString(member.reason));
  }
  return leave;
}

LeaveGroupResponse ToKafka(const LeaveGroupRequest& request, int16_t version,
                           const absl::StatusOr<v1::LeaveGroupResponse>& result) {
  LeaveGroupResponse response;
  // If the group does not exist, each member gets the error.
  if (!result.ok() && (version < 3 || ErrorCodeOf(result.status()) != v1::UNKNOWN_MEMBER_ID)) {
    response.error_code = GroupErrorOf(result.status());
    return response;
  }
  const auto error_of = [&](int i) {
    return result.ok() ? GroupErrorOf(result->errors(i).code()) : GroupErrorOf(result.status());
  };
  if (version < 3) response.error_code = error_of(0);
  int index = 0;
  for (const auto& member : request.members)
    response.members.push_back({member.member_id, member.group_instance_id, error_of(index++)});
  return response;
}

absl::StatusOr<v1::ConsumerHeartbeatRequest> ToNative(const ConsumerGroupHeartbeatRequest& request,
                                                      int16_t version) {
  if (version >= 1 && request.member_id.empty()) {
    return MakeError(v1::INVALID_REQUEST, "from version 1 on, a member must choose its own id");
  }
  if (request.group_id.empty() || request.instance_id == "" || request.rack_id == "") {
    return MakeError(v1::INVALID_REQUEST,
                     "the ids of the group, the instance and the rack must not be empty");
  }
  if (request.member_epoch == 0 && request.rebalance_timeout_ms == -1)
    return MakeError(v1::INVALID_REQUEST, "a member must send its rebalance timeout when it joins");
  v1::ConsumerHeartbeatRequest heartbeat;
  heartbeat.set_group(NativeString(request.group_id));
  heartbeat.set_member_id(NativeString(request.member_id));
  heartbeat.set_member_epoch(request.member_epoch);
  heartbeat.set_instance_id(NativeString(request.instance_id));
  if (request.rack_id) heartbeat.set_rack_id(NativeString(request.rack_id));
  if (request.rebalance_timeout_ms != -1)
    heartbeat.set_rebalance_timeout_ms(request.rebalance_timeout_ms);
  if (request.subscribed_topic_regex)
    heartbeat.set_topic_pattern(NativeString(request.subscribed_topic_regex));
  if (request.server_assignor) heartbeat.set_assignor(NativeString(request.server_assignor));
  if (request.subscribed_topic_names) {
    auto& topics = *heartbeat.mutable_topics();
    for (const std::string& name : *request.subscribed_topic_names)
      topics.add_names(NativeString(name));
  }
  if (!request.topic_partitions) return heartbeat;
  v1::OwnedPartitions& owned = *heartbeat.mutable_owned();
  for (const auto& topic : *request.topic_partitions) {
    v1::GroupTopicPartitions& out = *owned.add_topics();
    out.set_topic_id(topic.topic_id.ToBytes());
    out.mutable_partitions()->Add(topic.partitions.begin(), topic.partitions.end());
  }
  return heartbeat;
}

ConsumerGroupHeartbeatResponse ToKafka(
    const ConsumerGroupHeartbeatRequest&, int16_t,
    const absl::StatusOr<v1::ConsumerHeartbeatResponse>& result) {
  ConsumerGroupHeartbeatResponse response;
  if (!result.ok()) {
    // Kafka gives this error to a member that wants to join a classic group and cannot convert it.
    response.error_code = ErrorCodeOf(result.status()) == v1::INCONSISTENT_GROUP_PROTOCOL
                              ? ErrorCode::kGroupIdNotFound
                              : GroupErrorOf(result.status());
    response.error_message = std::string(result.status().message());
    return response;
  }
  response.member_id = result->member_id();
  response.member_epoch = result->member_epoch();
  response.heartbeat_interval_ms = result->heartbeat_interval_ms();
  if (!result->has_assignment()) return response;
  auto& topics = response.assignment.emplace().topic_partitions;
  for (const v1::GroupTopicPartitions& topic : result->assignment().topics()) {
    topics.push_back(
        {TopicIdOf(topic.topic_id()), {topic.partitions().begin(), topic.partitions().end()}});
  }
  return response;
}

}  // namespace conclave::kafka
