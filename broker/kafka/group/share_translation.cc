#include "broker/kafka/group/share_translation.h"

#include <map>
#include <set>
#include <string>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/group/group_errors.h"
#include "broker/kafka/group/group_strings.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::kafka {
namespace {

using AskedShareGroup = DescribeShareGroupOffsetsRequest::Group;
using DescribedShareTopic = DescribeShareGroupOffsetsResponse::Topic;
using DescribedSharePartition = DescribeShareGroupOffsetsResponse::Partition;

template <class Part>
void SetShareError(const v1::Error& error, Part& out) {
  out.error_code = GroupErrorOf(error.code());
  // The feature level is too low. Kafka gives this answer if share groups are switched off.
  if (error.code() == v1::UNSUPPORTED_VERSION) out.error_code = ErrorCode::kUnsupportedVersion;
  if (error.code() == v1::INCONSISTENT_GROUP_PROTOCOL) out.error_code = ErrorCode::kGroupIdNotFound;
  out.error_message = NullIfEmpty(error.message());
}

std::vector<const AskedShareGroup*> DistinctShareGroups(
    const DescribeShareGroupOffsetsRequest& request) {
  std::vector<const AskedShareGroup*> groups;
  std::set<std::string> named;
  for (const AskedShareGroup& group : request.groups) {
    if (named.insert(NativeString(group.group_id)).second) groups.push_back(&group);
  }
  return groups;
}

DescribedSharePartition SharePartitionOf(const v1::SharePartitionDescription& in) {
  DescribedSharePartition out{.partition_index = in.partition(), .start_offset = -1};
  if (!in.has_start_offset()) {
    // For Kafka, an unknown partition is one without an offset.
    if (in.error().code() != v1::UNKNOWN_TOPIC_OR_PARTITION) SetShareError(in.error(), out);
    return out;
  }
  out.start_offset = in.start_offset();
  out.leader_epoch = in.leader_epoch();
  // If the leader has not answered, only the lag is unknown.
  if (!in.has_error()) out.lag = in.waiting() + in.locked() + in.delayed() + in.archiving();
  // Kafka's protocol has no field for these records, but a link must not take them for waiting
  // jobs. Kafka's clients ignore a message without an error code.
  if (in.archiving() > 0)
    out.error_message = "the lag includes records that wait for their dead letters";
  return out;
}

// The native partitions are sorted by topic.
std::vector<DescribedShareTopic> AllShareTopics(const v1::DescribeShareOffsetsResponse& described) {
  std::vector<DescribedShareTopic> topics;
  for (const v1::SharePartitionDescription& partition : described.partitions()) {
    const TopicId id = TopicIdOf(partition.topic_id());
    if (topics.empty() || topics.back().topic_id != id) topics.push_back({partition.topic(), id});
    topics.back().partitions.push_back(SharePartitionOf(partition));
  }
  return topics;
}

std::vector<DescribedShareTopic> NamedShareTopics(
    const AskedShareGroup& group, const v1::DescribeShareOffsetsResponse& described) {
  std::map<std::string, std::map<int32_t, const v1::SharePartitionDescription*>> by_topic;
  for (const auto& partition : described.partitions())
    by_topic[partition.topic()][partition.partition()] = &partition;
  std::vector<DescribedShareTopic> topics;
  for (const auto& topic : *group.topics) {
    DescribedShareTopic& out = topics.emplace_back(DescribedShareTopic{topic.topic_name});
    const auto& partitions = by_topic[NativeTopicName(topic.topic_name)];
    for (const int32_t number : topic.partitions) {
      const auto found = partitions.find(number);
      if (found == partitions.end()) continue;
      if (out.topic_id.IsNone()) out.topic_id = TopicIdOf(found->second->topic_id());
      out.partitions.push_back(SharePartitionOf(*found->second));
    }
  }
  return topics;
}

}  // namespace

absl::StatusOr<v1::ShareHeartbeatRequest> ToNative(const ShareGroupHeartbeatRequest& request,
                                                   int16_t) {
  if (request.group_id.empty() || request.rack_id == "")
    return MakeError(v1::INVALID_REQUEST, "the ids of the group and the rack must not be empty");
  v1::ShareHeartbeatRequest heartbeat;
  heartbeat.set_group(NativeString(request.group_id));
  heartbeat.set_member_id(NativeString(request.member_id));
  heartbeat.set_member_epoch(request.member_epoch);
  if (request.rack_id) heartbeat.set_rack_id(NativeString(request.rack_id));
  if (!request.subscribed_topic_names) return heartbeat;
  auto& topics = *heartbeat.mutable_topics();
  for (const std::string& name : *request.subscribed_topic_names)
    topics.add_names(NativeString(name));
  return heartbeat;
}

ShareGroupHeartbeatResponse ToKafka(const ShareGroupHeartbeatRequest& request, int16_t,
                                    const absl::StatusOr<v1::ShareHeartbeatResponse>& result) {
  ShareGroupHeartbeatResponse response;
  SetShareError(ErrorFromStatus(result.status()), response);
  if (!result.ok()) return response;
  response.member_id = request.member_id;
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

std::vector<v1::DescribeShareOffsetsRequest> ToNative(
    const DescribeShareGroupOffsetsRequest& request, int16_t) {
  std::vector<v1::DescribeShareOffsetsRequest> requests;
  for (const AskedShareGroup* group : DistinctShareGroups(request)) {
    v1::DescribeShareOffsetsRequest& describe = requests.emplace_back();
    describe.set_group(NativeString(group->group_id));
    if (!group->topics) continue;
    for (const auto& topic : *group->topics) {
      // In a native request, a topic without partitions would stand for all of them.
      if (topic.partitions.empty()) continue;
      v1::GroupTopicPartitions& out = *describe.add_topics();
      out.set_topic(NativeTopicName(topic.topic_name));
      out.mutable_partitions()->Add(topic.partitions.begin(), topic.partitions.end());
    }
  }
  return requests;
}

DescribeShareGroupOffsetsResponse ToKafka(
    const DescribeShareGroupOffsetsRequest& request, int16_t,
    const std::vector<absl::StatusOr<v1::DescribeShareOffsetsResponse>>& results) {
  DescribeShareGroupOffsetsResponse response;
  for (const AskedShareGroup* group : DistinctShareGroups(request)) {
    const auto& result = results.at(response.groups.size());
    auto& out = response.groups.emplace_back();
    out.group_id = group->group_id;
    // For Kafka, an unknown group is one without offsets.
    if (ErrorCodeOf(result.status()) == v1::GROUP_ID_NOT_FOUND) continue;
    SetShareError(ErrorFromStatus(result.status()), out);
    if (result.ok())
      out.topics = group->topics ? NamedShareTopics(*group, *result) : AllShareTopics(*result);
  }
  return response;
}

v1::ResetShareOffsetsRequest ToNative(const AlterShareGroupOffsetsRequest& request, int16_t) {
  v1::ResetShareOffsetsRequest reset;
  reset.set_group(NativeString(request.group_id));
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      v1::OffsetCommit& out = *reset.add_offsets();
      out.set_topic(NativeTopicName(topic.topic_name));
      out.set_partition(partition.partition_index);
      out.set_offset(partition.start_offset);
    }
  }
  return reset;
}

AlterShareGroupOffsetsResponse ToKafka(
    const AlterShareGroupOffsetsRequest& request, int16_t,
    const absl::StatusOr<v1::ResetShareOffsetsResponse>& result) {
  AlterShareGroupOffsetsResponse response;
  SetShareError(ErrorFromStatus(result.status()), response);
  if (!result.ok()) return response;
  int index = 0;
  for (const auto& topic : request.topics) {
    auto& out = response.responses.emplace_back();
    out.topic_name = topic.topic_name;
    for (const auto& partition : topic.partitions) {
      const v1::OffsetCommitResult& reset = result->offsets(index++);
      if (out.topic_id.IsNone()) out.topic_id = TopicIdOf(reset.topic_id());
      out.partitions.push_back({partition.partition_index});
      SetShareError(reset.error(), out.partitions.back());
    }
  }
  return response;
}

v1::DeleteShareOffsetsRequest ToNative(const DeleteShareGroupOffsetsRequest& request, int16_t) {
  v1::DeleteShareOffsetsRequest deletion;
  deletion.set_group(NativeString(request.group_id));
  for (const auto& topic : request.topics) deletion.add_topics(NativeTopicName(topic.topic_name));
  return deletion;
}

DeleteShareGroupOffsetsResponse ToKafka(
    const DeleteShareGroupOffsetsRequest& request, int16_t,
    const absl::StatusOr<v1::DeleteShareOffsetsResponse>& result) {
  DeleteShareGroupOffsetsResponse response;
  SetShareError(ErrorFromStatus(result.status()), response);
  if (!result.ok()) return response;
  for (int index = 0; const auto& topic : request.topics) {
    const v1::OffsetCommitResult& deleted = result->topics(index++);
    response.responses.push_back({topic.topic_name, TopicIdOf(deleted.topic_id())});
    SetShareError(deleted.error(), response.responses.back());
  }
  return response;
}

}  // namespace conclave::kafka
