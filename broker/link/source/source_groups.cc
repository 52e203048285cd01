#include "broker/link/source/source_groups.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>

#include "broker/link/source/source_metadata.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/data/kafka/messages/list_groups.h"
#include "common/data/kafka/messages/offset_fetch.h"
#include "common/data/metadata/offsets_topic.h"

namespace conclave::link {
namespace {

constexpr size_t kMaxSourceGroups = 100'000;
constexpr size_t kMaxOffsetBytes = size_t{256} << 20;
constexpr size_t kGroupsAtOnce = 64;

// `bytes` is the memory that all groups have taken so far.
Future<absl::Status> ReadOffsets(SourceCluster& source, std::string coordinator, std::string name,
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
      bytes += 200 + topic.name.size() + metadata.size();
      if (bytes > kMaxOffsetBytes)
        co_return MakeError(v1::INVALID_CONFIG,
                            "the offsets of the source's groups take more than 256 MiB; select "
                            "fewer with --groups");
      group.offsets[{topic.name, partition.partition_index}] = {partition.committed_offset,
                                                                std::move(metadata)};
    }
  }
  co_return absl::OkStatus();
}

// No broker lists the groups of a partition of the offsets topic while that has no leader.
absl::Status CheckCoordinators(const SourceMetadata& metadata) {
  const auto topic = metadata.topics.find(kConsumerOffsetsTopic);
  const auto is_led = [&](const auto& partition) {
    return metadata.brokers.contains(partition.broker);
  };
  if (topic == metadata.topics.end() || std::ranges::all_of(topic->second.partitions, is_led))
    return absl::OkStatus();
  return MakeError(v1::NOT_READY, "some groups have no coordinator at the source");
}

}  // namespace

Future<absl::StatusOr<std::map<std::string, SourceGroup>>> ReadGroups(SourceCluster& source,
                                                                      GroupQuery query) {
  const std::shared_ptr<const SourceMetadata> metadata = source.metadata();
  CO_RETURN_IF_ERROR(CheckCoordinators(*metadata));
  std::map<std::string, SourceGroup> groups;
  size_t bytes = 0;
  std::deque<Future<absl::Status>> reads;
  for (const auto& broker : metadata->brokers) {
    CO_ASSIGN_OR_RETURN(const auto list,
                        co_await source.Call(broker.second, kafka::ListGroupsRequest(), 4, 5));
    CO_RETURN_IF_ERROR(SourceError(list.error_code, "list the groups", "Describe on the cluster"));
    for (const auto& listed : list.groups) {
      if (!IsValidUtf8(listed.group_id) || !query.selects_group(listed.group_id)) continue;
      bytes += listed.group_id.size();
      if (groups.size() >= kMaxSourceGroups || bytes > kMaxOffsetBytes)
        co_return MakeError(v1::INVALID_CONFIG,
                            "the source has too many groups; select at most 100000 with --groups");
      if (groups.contains(listed.group_id))
        co_return MakeError(v1::NOT_READY,
                            "a group is moving to another coordinator at the source");
      SourceGroup& group = groups[listed.group_id];
      group.has_members = listed.group_state != "Empty" && listed.group_state != "Dead";
      group.is_share_group = listed.protocol_type == "share";
      if (!group.is_share_group)
        reads.push_back(ReadOffsets(source, broker.second, listed.group_id, query, group, bytes));
      for (; reads.size() >= kGroupsAtOnce; reads.pop_front())
        CO_RETURN_IF_ERROR(co_await reads.front());
    }
  }
  for (auto& read : reads) CO_RETURN_IF_ERROR(co_await read);
  co_return groups;
}

}  // namespace conclave::link
