#include "broker/kafka/group/offset_translation.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "broker/group/types.h"
#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/group/group_errors.h"
#include "broker/kafka/group/group_strings.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::kafka {
namespace {

using FetchedGroup = OffsetFetchRequest::Group;

bool IsPossibleOffset(int64_t offset) { return offset <= group::kMaxCommittedOffset; }

template <class Topic, class Native>
void SetTopicOf(const Topic& topic, Native& out) {
  if (topic.topic_id.IsNone()) {
    out.set_topic(NativeTopicName(topic.name));
  } else {
    out.set_topic_id(topic.topic_id.ToBytes());
  }
}

ErrorCode CommitErrorOf(v1::ErrorCode code, int16_t version) {
  if (code == v1::GROUP_ID_NOT_FOUND && version < 9) return ErrorCode::kIllegalGeneration;
  return code == v1::FENCED_MEMBER_EPOCH ? ErrorCode::kStaleMemberEpoch : GroupErrorOf(code);
}

std::vector<FetchedGroup> GroupsOf(const OffsetFetchRequest& request, int16_t version) {
  if (version < 8) return {{.group_id = request.group_id, .topics = request.topics}};
  // A group is answered once, because each answer can be large. Names with different invalid
  // bytes can mean the same group.
  std::vector<FetchedGroup> groups;
  std::set<std::string> named;
  for (const FetchedGroup& group : request.groups) {
    if (named.insert(NativeString(group.group_id)).second) groups.push_back(group);
  }
  return groups;
}

OffsetFetchResponse::Partition FetchedPartition(const v1::CommittedOffset& offset) {
  if (offset.error().code() == v1::UNSTABLE_OFFSET_COMMIT) {
    return {.partition_index = offset.partition(),
            .committed_offset = -1,
            .error_code = ErrorCode::kUnstableOffsetCommit};
  }
  if (!offset.has_offset()) return {.partition_index = offset.partition(), .committed_offset = -1};
  return {offset.partition(), offset.offset(), offset.leader_epoch(), offset.metadata()};
}

// The native offsets are sorted by topic.
std::vector<OffsetFetchResponse::Topic> AllFetchedTopics(const v1::FetchOffsetsResponse& fetched) {
  std::vector<OffsetFetchResponse::Topic> topics;
  for (const v1::CommittedOffset& offset : fetched.offsets()) {
    const TopicId id = TopicIdOf(offset.topic_id());
    if (topics.empty() || topics.back().topic_id != id) topics.push_back({offset.topic(), id});
    topics.back().partitions.push_back(FetchedPartition(offset));
  }
  return topics;
}

OffsetFetchResponse::Group FetchResultOf(const FetchedGroup& group, int16_t version,
                                         const absl::StatusOr<v1::FetchOffsetsResponse>& result) {
  OffsetFetchResponse::Group out{.group_id = group.group_id,
                                 .error_code = GroupErrorOf(result.status())};
  // Java's consumer before version 3.9 does not retry after COORDINATOR_NOT_AVAILABLE here.
  if (out.error_code == ErrorCode::kCoordinatorNotAvailable)
    out.error_code = ErrorCode::kNotCoordinator;
  // Version 1 can report an error only for each partition.
  if (!result.ok() && version > 1) return out;
  if (!group.topics) {
    if (result.ok()) out.topics = AllFetchedTopics(*result);
    return out;
  }
  int index = 0;
  for (const auto& topic : *group.topics) {
    auto& partitions =
        out.topics.emplace_back(OffsetFetchResponse::Topic{topic.name, topic.topic_id}).partitions;
    for (const int32_t partition : topic.partition_indexes) {
      if (!result.ok()) {
        partitions.push_back(
            {.partition_index = partition, .committed_offset = -1, .error_code = out.error_code});
        continue;
      }
      // For Kafka, an unknown name is a topic without offsets, but an unknown id is an error.
      const v1::CommittedOffset& offset = result->offsets(index++);
      partitions.push_back(FetchedPartition(offset));
      if (offset.error().code() == v1::TOPIC_AUTHORIZATION_FAILED) {
        partitions.back().error_code = ErrorCode::kTopicAuthorizationFailed;
      } else if (offset.error().code() == v1::LOGIN_EXPIRED) {
        // Without an error, the client would believe that the group has no offset.
        partitions.back().error_code = out.error_code = ErrorCode::kNotCoordinator;
      } else if (version >= 10 && (offset.topic().empty() || topic.topic_id.IsNone())) {
        partitions.back().error_code = ErrorCode::kUnknownTopicId;
      }
    }
  }
  return out;
}

}  // namespace

v1::CommitOffsetsRequest ToNative(const OffsetCommitRequest& request, int16_t) {
  v1::CommitOffsetsRequest commit;
  commit.set_group(NativeString(request.group_id));
  commit.set_member_id(NativeString(request.member_id));
  commit.set_member_epoch(request.generation_id_or_member_epoch);
  commit.set_instance_id(NativeString(request.group_instance_id));
  commit.set_kafka_rules(true);
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      if (!IsPossibleOffset(partition.committed_offset)) continue;
      v1::OffsetCommit& out = *commit.add_offsets();
      SetTopicOf(topic, out);
      out.set_partition(partition.partition_index);
      out.set_offset(partition.committed_offset);
      out.set_leader_epoch(std::max(partition.committed_leader_epoch, -1));
      out.set_metadata(NativeString(partition.committed_metadata));
    }
  }
  return commit;
}

OffsetCommitResponse ToKafka(const OffsetCommitRequest& request, int16_t version,
                             const absl::StatusOr<v1::CommitOffsetsResponse>& result) {
  OffsetCommitResponse response;
  int index = 0;
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name, topic.topic_id});
    for (const auto& partition : topic.partitions) {
      v1::ErrorCode code = ErrorCodeOf(result.status());
      if (result.ok()) {
        code = IsPossibleOffset(partition.committed_offset)
                   ? result->offsets(index++).error().code()
                   : v1::OFFSET_OUT_OF_RANGE;
      }
      response.topics.back().partitions.push_back(
          {partition.partition_index, CommitErrorOf(code, version)});
    }
  }
  return response;
}

std::vector<v1::FetchOffsetsRequest> ToNative(const OffsetFetchRequest& request, int16_t version) {
  std::vector<v1::FetchOffsetsRequest> fetches;
  for (const FetchedGroup& group : GroupsOf(request, version)) {
    v1::FetchOffsetsRequest& fetch = fetches.emplace_back();
    fetch.set_group(NativeString(group.group_id));
    if (group.member_epoch >= 0) fetch.set_member_id(NativeString(group.member_id));
    fetch.set_member_epoch(group.member_epoch);
    fetch.set_require_stable(request.require_stable);
    if (!group.topics) continue;
    // A native request without topics would ask for all of them.
    if (group.topics->empty()) fetch.add_topics();
    for (const auto& topic : *group.topics) {
      v1::GroupTopicPartitions& out = *fetch.add_topics();
      SetTopicOf(topic, out);
      out.mutable_partitions()->Add(topic.partition_indexes.begin(), topic.partition_indexes.end());
    }
  }
  return fetches;
}

OffsetFetchResponse ToKafka(const OffsetFetchRequest& request, int16_t version,
                            const std::vector<absl::StatusOr<v1::FetchOffsetsResponse>>& results) {
  OffsetFetchResponse response;
  for (const FetchedGroup& group : GroupsOf(request, version)) {
    response.groups.push_back(FetchResultOf(group, version, results.at(response.groups.size())));
  }
  if (version >= 8) return response;
  return {.topics = std::move(response.groups[0].topics),
          .error_code = response.groups[0].error_code};
}

v1::DeleteOffsetsRequest ToNative(const OffsetDeleteRequest& request, int16_t) {
  v1::DeleteOffsetsRequest deletion;
  deletion.set_group(NativeString(request.group_id));
  deletion.set_allow_partial(true);
  for (const auto& topic : request.topics) {
    // In a native request, a topic without partitions would stand for all of them.
    if (topic.partitions.empty()) continue;
    v1::GroupTopicPartitions& out = *deletion.add_topics();
    out.set_topic(NativeTopicName(topic.name));
    for (const auto& partition : topic.partitions) out.add_partitions(partition.partition_index);
  }
  return deletion;
}

OffsetDeleteResponse ToKafka(const OffsetDeleteRequest& request, int16_t,
                             const absl::StatusOr<v1::DeleteOffsetsResponse>& result) {
  OffsetDeleteResponse response{.error_code = GroupErrorOf(result.status())};
  if (!result.ok()) return response;
  std::map<std::pair<std::string, int32_t>, ErrorCode> errors;
  for (const v1::OffsetCommitResult& refused : result->refused()) {
    errors[{refused.topic(), refused.partition()}] = GroupErrorOf(refused.error().code());
  }
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name});
    for (const auto& partition : topic.partitions) {
      response.topics.back().partitions.push_back(
          {partition.partition_index,
           errors[{NativeTopicName(topic.name), partition.partition_index}]});
    }
  }
  return response;
}

}  // namespace conclave::kafka
