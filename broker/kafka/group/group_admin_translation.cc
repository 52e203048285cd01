#include "broker/kafka/group/group_admin_translation.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/group/group_errors.h"
#include "broker/kafka/group/group_strings.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/consumer_protocol.h"

namespace conclave::kafka {
namespace {

constexpr char kConsumerGroupType[] = "consumer";
constexpr char kShareGroupType[] = "share";
constexpr int8_t kClassicMemberType = 0;
constexpr int8_t kConsumerMemberType = 1;

std::string KafkaStateOf(const std::string& state) {
  if (state == "empty") return "Empty";
  if (state == "stable") return "Stable";
  if (state == "joining") return "PreparingRebalance";
  return state == "assigning" ? "CompletingRebalance" : "Reconciling";
}

// Kafka shows addresses in the format of Java's InetAddress.
std::string KafkaHostOf(const v1::MemberDescription& member) { return "/" + member.client_host(); }

v1::DescribeGroupsRequest DescribeRequestFor(const std::vector<std::string>& groups) {
  v1::DescribeGroupsRequest describe;
  for (const std::string& group : groups) describe.add_groups(NativeString(group));
  return describe;
}

// GROUP_ID_NOT_FOUND has the same text as in Kafka, because tools print it and scripts look for it.
absl::Status StatusOfGroup(const absl::StatusOr<v1::DescribeGroupsResponse>& result, int index) {
  if (!result.ok()) return result.status();
  const v1::GroupDescription& group = result->groups(index);
  if (group.error().code() != v1::GROUP_ID_NOT_FOUND) return StatusFromError(group.error());
  return MakeError(v1::GROUP_ID_NOT_FOUND, "Group ", group.group(), " not found.");
}

// After this error, clients ask again with the API for another type of group.
absl::Status WrongGroupType(const v1::GroupDescription& group, const char* wanted_type) {
  return MakeError(v1::GROUP_ID_NOT_FOUND, "Group ", group.group(), " is not a ", wanted_type,
                   " group.");
}

// Returns the assignment of a member together with the partitions that it has not revoked yet.
std::vector<v1::GroupTopicPartitions> OwnedPartitions(const v1::MemberDescription& member) {
  std::vector<v1::GroupTopicPartitions> owned(member.assignment().begin(),
                                              member.assignment().end());
  std::map<std::string, size_t> places;
  for (size_t i = 0; i < owned.size(); ++i) places[owned[i].topic_id()] = i;
  for (const v1::GroupTopicPartitions& topic : member.revoking()) {
    const auto place = places.find(topic.topic_id());
    v1::GroupTopicPartitions& merged =
        place == places.end() ? owned.emplace_back() : owned[place->second];
    merged.MergeFrom(topic);
    std::sort(merged.mutable_partitions()->begin(), merged.mutable_partitions()->end());
  }
  return owned;
}

DescribeGroupsResponse::Member ClassicMemberOf(const v1::GroupDescription& group,
                                               const v1::MemberDescription& member) {
  DescribeGroupsResponse::Member out{member.member_id(),        NullIfEmpty(member.instance_id()),
                                     member.client_id(),        KafkaHostOf(member),
                                     member.classic_metadata(), member.classic_assignment()};
  if (group.type() != kConsumerGroupType) return out;
  ConsumerProtocolSubscription subscription;
  subscription.topics.assign(member.topics().begin(), member.topics().end());
  out.member_metadata = WriteEmbedded(0, subscription);
  ConsumerProtocolAssignment assignment;
  for (const v1::GroupTopicPartitions& topic : OwnedPartitions(member)) {
    assignment.assigned_partitions.push_back(
        {topic.topic(), {topic.partitions().begin(), topic.partitions().end()}});
  }
  out.member_assignment = WriteEmbedded(0, assignment);
  return out;
}

template <class Response = ConsumerGroupDescribeResponse, class Topics>
typename Response::Assignment DescribedAssignment(const Topics& topics) {
  typename Response::Assignment assignment;
  for (const v1::GroupTopicPartitions& topic : topics) {
    // A topic without a name has been deleted.
    if (topic.topic().empty()) continue;
    assignment.topic_partitions.push_back({TopicIdOf(topic.topic_id()),
                                           topic.topic(),
                                           {topic.partitions().begin(), topic.partitions().end()}});
  }
  return assignment;
}

ConsumerGroupDescribeResponse::Member ConsumerMemberOf(const v1::MemberDescription& member) {
  return {.member_id = member.member_id(),
          .instance_id = NullIfEmpty(member.instance_id()),
          .rack_id = NullIfEmpty(member.rack_id()),
          // In Kafka, a member stays behind the epoch of its group until it has revoked.
          .member_epoch = member.member_epoch() - (member.revoking().empty() ? 0 : 1),
          .client_id = member.client_id(),
          .client_host = KafkaHostOf(member),
          .subscribed_topic_names = {member.topics().begin(), member.topics().end()},
          .subscribed_topic_regex = member.topic_pattern(),
          .assignment = DescribedAssignment(OwnedPartitions(member)),
          .target_assignment = DescribedAssignment(member.target()),
          .member_type = member.is_classic() ? kClassicMemberType : kConsumerMemberType};
}

ShareGroupDescribeResponse::Member ShareMemberOf(const v1::MemberDescription& member) {
  return {.member_id = member.member_id(),
          .rack_id = NullIfEmpty(member.rack_id()),
          .member_epoch = member.member_epoch(),
          .client_id = member.client_id(),
          .client_host = KafkaHostOf(member),
          .subscribed_topic_names = {member.topics().begin(), member.topics().end()},
          .assignment = DescribedAssignment<ShareGroupDescribeResponse>(member.assignment())};
}

template <class Response, class MemberOf>
Response DescribeGroupsOfType(const char* type, const std::vector<std::string>& names,
                              const absl::StatusOr<v1::DescribeGroupsResponse>& result,
                              MemberOf member_of) {
  Response response;
  for (int i = 0; i < std::ssize(names); ++i) {
    auto& out = response.groups.emplace_back();
    out.group_id = names[static_cast<size_t>(i)];
    absl::Status status = StatusOfGroup(result, i);
    if (status.ok() && result->groups(i).type() != type)
      status = WrongGroupType(result->groups(i), type);
    if (!status.ok()) {
      out.error_code = GroupErrorOf(status);
      out.error_message = std::string(status.message());
      continue;
    }
    const v1::GroupDescription& group = result->groups(i);
    out.group_state = KafkaStateOf(group.state());
    out.group_epoch = group.epoch();
    out.assignment_epoch = group.epoch();
    out.assignor_name = group.protocol();
    for (const v1::MemberDescription& member : group.members())
      out.members.push_back(member_of(member));
  }
  return response;
}

bool PassesFilter(const std::vector<std::string>& filter, const std::string& value) {
  return filter.empty() || std::ranges::any_of(filter, [&](const std::string& wanted) {
           return absl::EqualsIgnoreCase(wanted, value);
         });
}

}  // namespace

v1::DescribeGroupsRequest ToNative(const DescribeGroupsRequest& request, int16_t) {
  return DescribeRequestFor(request.groups);
}

DescribeGroupsResponse ToKafka(const DescribeGroupsRequest& request, int16_t version,
                               const absl::StatusOr<v1::DescribeGroupsResponse>& result) {
  DescribeGroupsResponse response;
  for (int i = 0; i < std::ssize(request.groups); ++i) {
    auto& out = response.groups.emplace_back();
    out.group_id = request.groups[static_cast<size_t>(i)];
    absl::Status status = StatusOfGroup(result, i);
    if (status.ok() && result->groups(i).type() == kShareGroupType)
      status = WrongGroupType(result->groups(i), "classic");
    if (!status.ok()) {
      const bool is_missing = ErrorCodeOf(status) == v1::GROUP_ID_NOT_FOUND;
      if (is_missing) out.group_state = "Dead";
      // Before version 6, only the state shows that a group does not exist (KIP-1043).
      if (is_missing && version < 6) continue;
      out.error_code = GroupErrorOf(status);
      out.error_message = std::string(status.message());
      continue;
    }
    const v1::GroupDescription& group = result->groups(i);
    // The clients of this API know only the states of classic groups.
    out.group_state = KafkaStateOf(group.state() == "reconciling" ? "assigning" : group.state());
    out.protocol_type = group.protocol_type();
    out.protocol_data = group.protocol();
    for (const v1::MemberDescription& member : group.members())
      out.members.push_back(ClassicMemberOf(group, member));
  }
  return response;
}

v1::DescribeGroupsRequest ToNative(const ConsumerGroupDescribeRequest& request, int16_t) {
  return DescribeRequestFor(request.group_ids);
}

ConsumerGroupDescribeResponse ToKafka(const ConsumerGroupDescribeRequest& request, int16_t,
                                      const absl::StatusOr<v1::DescribeGroupsResponse>& result) {
  return DescribeGroupsOfType<ConsumerGroupDescribeResponse>(kConsumerGroupType, request.group_ids,
                                                             result, ConsumerMemberOf);
}

v1::DescribeGroupsRequest ToNative(const ShareGroupDescribeRequest& request, int16_t) {
  return DescribeRequestFor(request.group_ids);
}

ShareGroupDescribeResponse ToKafka(const ShareGroupDescribeRequest& request, int16_t,
                                   const absl::StatusOr<v1::DescribeGroupsResponse>& result) {
  return DescribeGroupsOfType<ShareGroupDescribeResponse>(kShareGroupType, request.group_ids,
                                                          result, ShareMemberOf);
}

v1::ListGroupsRequest ToNative(const ListGroupsRequest&, int16_t) { return {}; }

ListGroupsResponse ToKafka(const ListGroupsRequest& request, int16_t,
                           const absl::StatusOr<v1::ListGroupsResponse>& result) {
  ListGroupsResponse response{.error_code = GroupErrorOf(result.status())};
  // This request is for a broker and not for a group, so clients do not expect NOT_COORDINATOR.
  if (response.error_code == ErrorCode::kNotCoordinator)
    response.error_code = ErrorCode::kCoordinatorNotAvailable;
  if (!result.ok()) return response;
  for (const v1::GroupListing& group : result->groups()) {
    const std::string state = KafkaStateOf(group.state());
    const std::string type = group.type().empty() ? "classic" : group.type();
    if (PassesFilter(request.states_filter, state) && PassesFilter(request.types_filter, type)) {
      response.groups.push_back({group.group(), group.protocol_type(), state, type});
    }
  }
  return response;
}

std::vector<v1::DeleteGroupRequest> ToNative(const DeleteGroupsRequest& request, int16_t) {
  std::vector<v1::DeleteGroupRequest> deletions;
  for (const std::string& group : request.groups_names)
    deletions.emplace_back().set_group(NativeString(group));
  return deletions;
}

DeleteGroupsResponse ToKafka(const DeleteGroupsRequest& request, int16_t,
                             const std::vector<absl::StatusOr<v1::DeleteGroupResponse>>& results) {
  DeleteGroupsResponse response;
  for (const std::string& group : request.groups_names) {
    const absl::Status& status = results.at(response.results.size()).status();
    response.results.push_back(
        {group, GroupErrorOf(status), NullIfEmpty(std::string(status.message()))});
  }
  return response;
}

}  // namespace conclave::kafka
