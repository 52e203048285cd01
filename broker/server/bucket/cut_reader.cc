#include "broker/server/bucket/cut_reader.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/future.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/replication_methods.h"

namespace conclave::broker {
namespace {

absl::Status CheckAllGroupsAreListed(const MetadataImage& image,
                                     const v1::ListGroupPositionsResponse& positions) {
  const Topic* topic = image.FindTopic(kConsumerOffsetsTopic);
  for (int32_t i = 0; topic != nullptr && i < static_cast<int32_t>(topic->partitions.size()); ++i) {
    if (std::ranges::count(positions.partitions(), i) != 1)
      return MakeError(v1::COORDINATOR_NOT_AVAILABLE, kConsumerOffsetsTopic, "-", i);
  }
  return absl::OkStatus();
}

// Returns the user who owns the group; empty if that is unknown.
std::string OwnerOfGroup(const v1::ListGroupPositionsResponse& positions,
                         const std::string& group) {
  const auto owner = positions.owners().find(group);
  return owner == positions.owners().end() ? "" : owner->second;
}

// Returns the groups in the order in which they get room in the cut. Users take turns by bytes, and
// each begins with its smallest groups. One user's groups thus cannot displace those of the others.
std::vector<std::string> InOrderOfAdmission(const std::map<std::string, size_t>& sizes,
                                            const v1::ListGroupPositionsResponse& positions) {
  std::set<std::pair<size_t, std::string>> by_size;
  for (const auto& [name, size] : sizes) by_size.emplace(size, name);
  std::map<std::string, size_t> bytes_of_user;
  std::set<std::pair<size_t, std::string>> by_turn;
  for (const auto& [size, name] : by_size)
    by_turn.emplace(bytes_of_user[OwnerOfGroup(positions, name)] += size, name);
  std::vector<std::string> names;
  for (const auto& [turn, name] : by_turn) names.push_back(name);
  return names;
}

// Leaves out groups until the others fit. A restore sends the cut in one request.
void LimitGroups(const v1::ListGroupPositionsResponse& positions, v1::BackupCut& cut) {
  constexpr size_t kMaxBytes = size_t{8} << 20;
  std::map<std::string, size_t> sizes;
  for (const auto& topic : cut.topics()) {
    for (const auto& group : topic.groups()) sizes[group.group()] += group.ByteSizeLong() + 4;
  }
  const std::vector<std::string> sorted = InOrderOfAdmission(sizes, positions);
  for (size_t bytes = 0; const std::string& name : sorted) {
    if (bytes += sizes.at(name); bytes > kMaxBytes) sizes.erase(name);
  }
  cut.set_omitted_groups(static_cast<int32_t>(sorted.size() - sizes.size()));
  if (cut.omitted_groups() > 0) {
    // The last group in `sorted` belongs to the user whose groups need the most room.
    const std::string owner = OwnerOfGroup(positions, sorted.back());
    LOG_EVERY_T(WARNING, 60) << "the backup has no room for the offsets of " << cut.omitted_groups()
                             << " groups. The groups of "
                             << (owner.empty() ? "an unknown user" : Printable(owner))
                             << " need the most room, for example " << Printable(sorted.back());
  }
  for (auto& topic : *cut.mutable_topics()) {
    for (auto& group : std::exchange(*topic.mutable_groups(), {})) {
      if (sizes.contains(group.group())) *topic.add_groups() = std::move(group);
    }
  }
}

}  // namespace

std::map<BrokerId, std::string> EndpointsOfActiveBrokers(const MetadataImage& image) {
  std::map<BrokerId, std::string> endpoints;
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker.fenced) endpoints[id] = broker.endpoint;
  }
  return endpoints;
}

absl::StatusOr<v1::BackupCut> AssembleCut(const BucketState& before, const MetadataImage& image,
                                          const v1::ListGroupPositionsResponse& positions,
                                          const v1::ListUploadEndsResponse& ends) {
  RETURN_IF_ERROR(CheckAllGroupsAreListed(image, positions));
  std::map<std::string, v1::BackupCut::Topic> groups;
  for (const auto& topic : positions.topics()) groups[topic.topic_id()].MergeFrom(topic);
  std::map<PartitionId, int64_t> known;
  for (const auto& end : ends.ends()) {
    const Partition* partition = image.FindPartition(PartitionIdIn(end));
    if (partition != nullptr && partition->leader_epoch == LeaderEpoch(end.leader_epoch()))
      known[PartitionIdIn(end)] = end.high_watermark();
  }
  v1::BackupCut cut;
  for (const auto& [topic_id, topic] : image.topics_including_deleted()) {
    v1::BackupCut::Topic& added = *cut.add_topics() = std::move(groups[topic_id.ToBytes()]);
    added.set_topic_id(topic_id.ToBytes());
    std::sort(added.mutable_groups()->pointer_begin(), added.mutable_groups()->pointer_end(),
              [](const auto* a, const auto* b) { return a->group() < b->group(); });
    const bool is_uploaded = TierModeOf(image, *topic) != TierMode::kNone;
    for (int32_t i = 0; i < static_cast<int32_t>(topic->partitions.size()); ++i) {
      const PartitionId id{topic_id, PartitionIndex(i)};
      added.add_starts(before.PointerOf(id).log_start());
      if (!is_uploaded) continue;
      added.add_ends(known.contains(id) ? known.at(id) : -1);
      added.add_leader_epochs(topic->partitions[static_cast<size_t>(i)].leader_epoch.value());
    }
  }
  LimitGroups(positions, cut);
  return cut;
}

template <class Request, class Response>
Future<Response> CutReader::AskAll(const Method<Request, Response>& method, Request request) {
  request.set_cluster_id(image_.cluster_id().ToBytes());
  auto calls = CallNodes(
      transport_, EndpointsOfActiveBrokers(image_), method,
      [&request](BrokerId) { return request; }, executor_.clock().Now() + Duration::Seconds(10),
      executor_);
  const auto answers = co_await calls;
  Response all;
  // AssembleCut() notices the partitions of a broker that has not answered.
  for (const auto& [id, answer] : answers) {
    if (answer.ok()) all.MergeFrom(*answer);
  }
  co_return all;
}

Future<absl::StatusOr<v1::BackupCut>> CutReader::Read(bool flushes) {
  const BucketState before = image_.bucket();
  const auto positions =
      co_await AskAll(replication_methods::kListGroupPositions, v1::ListGroupPositionsRequest());
  v1::ListUploadEndsRequest request;
  request.set_flushes(flushes);
  const auto ends = co_await AskAll(replication_methods::kListUploadEnds, request);
  // Applications may have written results to a topic that this broker does not know yet.
  const auto is_newer = [this](uint64_t index) {
    return LogIndex(index) > image_.position().index;
  };
  for (int waits = 0; std::ranges::any_of(ends.metadata_indexes(), is_newer); ++waits) {
    if (waits == 100) co_return MakeError(v1::METADATA_BEHIND, "the metadata of the first broker");
    co_await Delay(executor_, Duration::Milliseconds(50));
  }
  co_return AssembleCut(before, image_, positions, ends);
}

}  // namespace conclave::broker
