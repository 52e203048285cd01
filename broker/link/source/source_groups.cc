#include "broker/link/source/source_groups.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>

#include "absl/strings/match.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/data/kafka/messages/describe_share_group_offsets.h"
#include "common/data/kafka/messages/list_groups.h"
#include "common/data/kafka/messages/offset_fetch.h"
#include "common/data/metadata/offsets_topic.h"

namespace conclave::link {
namespace {

constexpr size_t kMaxSourceGroups = 100'000;
constexpr size_t kMaxOffsetBytes = size_t{256} << 20;
constexpr size_t kGroupsAtOnce = 64;

// `bytes` is the memory that all groups have taken so far.
absl::Status CountOffsetBytes(size_t text_bytes, size_t& bytes) {
  bytes += 200 + text_bytes;
  if (bytes <= kMaxOffsetBytes) return absl::OkStatus();
  return MakeError(
      v1::INVALID_CONFIG,
      "the offsets of the source's groups take more than 256 MiB; select fewer with --groups");
}

Future<absl::Status> ReadOffsets(SourceClient& source, std::string coordinator, std::string name,
                                 const GroupQuery& query, SourceGroup& group, size_t& bytes) {
  kafka::OffsetFetchRequest request;
  request.group_id = std::move(name);
  request.topics = std::nullopt;
  request.require_stable = query.requires_stable;
  CO_ASSIGN_OR_RETURN(const auto response,
                      co_await source.Call(coordinator, std::move(request), 7, 7));
  if (response.error_code == kafka::ErrorCode::kGroupIdNotFound) co_return absl::OkStatus();
  group.error =
      SourceError(response.error_code, "read the group's offsets", "Describe on the group");
  for (const auto& topic : response.topics) {
    if (!query.selects_topic(topic.name)) continue;
    for (const auto& partition : topic.partitions) {
      group.error.Update(
          SourceError(partition.error_code, "read the group's offsets", "Describe on its topics"));
      if (partition.error_code != kafka::ErrorCode::kNone || partition.committed_offset < 0)
        continue;
      std::string metadata = ToValidUtf8(partition.metadata.value_or(""));
      CO_RETURN_IF_ERROR(CountOffsetBytes(topic.name.size() + metadata.size(), bytes));
      group.offsets[{topic.name, partition.partition_index}] = {
          .offset = partition.committed_offset,
          .metadata = std::move(metadata),
          .leader_epoch = partition.committed_leader_epoch};
    }
  }
  co_return absl::OkStatus();
}

Future<absl::Status> ReadStartOffsets(SourceClient& source, std::string coordinator,
                                      std::string name, const GroupQuery& query, SourceGroup& group,
                                      size_t& bytes) {
  kafka::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({std::move(name), std::nullopt});
  const auto response = co_await source.Call(coordinator, std::move(request), 0, 1);
  // Kafka 4.0 can have share groups, but lacks this request. That must not stop the other groups.
  group.error = response.status();
  if (response.ok() && response->groups.size() != 1)
    group.error = MakeError(v1::UNKNOWN_SERVER_ERROR, "the source's answer lacks the group");
  if (!group.error.ok()) co_return absl::OkStatus();
  const auto& described = response->groups.front();
  if (described.error_code == kafka::ErrorCode::kGroupIdNotFound) co_return absl::OkStatus();
  group.error =
      SourceError(described.error_code, "read the group's offsets", "Describe on the group");
  for (const auto& topic : described.topics) {
    if (!query.selects_topic(topic.topic_name)) continue;
    for (const auto& partition : topic.partitions) {
      group.error.Update(
          SourceError(partition.error_code, "read the group's offsets", "Describe on its topics"));
      if (partition.error_code != kafka::ErrorCode::kNone) continue;
      CO_RETURN_IF_ERROR(CountOffsetBytes(topic.topic_name.size(), bytes));
      // Conclave adds a message if the lag includes records that only wait for their dead letters.
      // The number of unfinished records is then unknown.
      const bool has_message = !partition.error_message.value_or("").empty();
      const int64_t lag = has_message && partition.lag > 0 ? -1 : partition.lag;
      group.offsets[{topic.topic_name, partition.partition_index}] =
          partition.start_offset < 0
              ? SourceGroup::Commit{.metadata = "", .finished_after = 0, .is_unknown = true}
              : SourceGroup::Commit{partition.start_offset, "", lag};
    }
  }
  co_return absl::OkStatus();
}

}  // namespace

Future<absl::StatusOr<SourceGroups>> ReadGroups(SourceClient& source, GroupQuery query) {
  const std::shared_ptr<const SourceMetadata> metadata = source.metadata();
  // No broker lists the groups of a partition of the offsets topic while that has no leader.
  if (!metadata->HasAllLeaders(kConsumerOffsetsTopic))
    co_return MakeError(v1::NOT_READY, "some groups have no coordinator at the source");
  SourceGroups groups;
  size_t bytes = 0;
  std::deque<Future<absl::Status>> reads;
  for (const auto& broker : metadata->brokers) {
    CO_ASSIGN_OR_RETURN(const auto list,
                        co_await source.Call(broker.second, kafka::ListGroupsRequest(), 4, 5));
    CO_RETURN_IF_ERROR(SourceError(list.error_code, "list the groups", "Describe on the cluster"));
    for (const auto& listed : list.groups) {
      if (!IsValidUtf8(listed.group_id) || !query.selects_group(listed.group_id)) continue;
      if (query.selects_only_share_groups && listed.protocol_type != "share") continue;
      bytes += listed.group_id.size();
      if (groups.size() >= kMaxSourceGroups || bytes > kMaxOffsetBytes)
        co_return MakeError(v1::INVALID_CONFIG,
                            "the source has too many groups; select at most 100000 with --groups");
      if (groups.contains(listed.group_id))
        co_return MakeError(v1::NOT_READY,
                            "a group is moving to another coordinator at the source");
      SourceGroup& group = groups[listed.group_id];
      group.has_members = listed.group_state != "Empty" && listed.group_state != "Dead";
      group.has_only_offsets = listed.protocol_type.empty();
      group.is_share_group = listed.protocol_type == "share";
      group.can_have_settings =
          group.is_share_group || absl::EqualsIgnoreCase(listed.group_type, "consumer");
      const auto read = group.is_share_group ? ReadStartOffsets : ReadOffsets;
      reads.push_back(read(source, broker.second, listed.group_id, query, group, bytes));
      for (; reads.size() >= kGroupsAtOnce; reads.pop_front())
        CO_RETURN_IF_ERROR(co_await reads.front());
    }
  }
  for (auto& read : reads) CO_RETURN_IF_ERROR(co_await read);
  co_return groups;
}

}  // namespace conclave::link
