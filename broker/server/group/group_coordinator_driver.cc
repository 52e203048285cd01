#include "broker/server/group/group_coordinator_driver.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "broker/group/lost_groups.h"
#include "broker/group/new_partitions.h"
#include "broker/group/runtime_types.h"
#include "broker/group/topic_view.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"

namespace conclave::broker {
namespace {

std::optional<group::TopicView::CleanEpochs> CleanEpochsOf(const MetadataImage& image,
                                                           const PartitionId& id) {
  const Partition* partition = image.FindPartition(id);
  if (partition == nullptr || image.feature_level() < kPartitionHistoryLevel) return std::nullopt;
  return group::TopicView::CleanEpochs{partition->unclean_epoch, partition->leader_epoch};
}

}  // namespace

GroupCoordinatorDriver::GroupCoordinatorDriver(std::unique_ptr<Leadership> leadership,
                                               group::CoordinatorConfig config,
                                               const Random& random, Outputs outputs,
                                               const MetadataImage& image, InterBrokerClient& peers,
                                               CoordinatorMemory& memory)
    : CoordinatorDriver(group::kGroups, std::move(leadership), image, peers.executor(), memory),
      outputs_(std::move(outputs)),
      peers_(peers),
      coordinator_(config, random) {
  coordinator_.SetClassicMembership(classic_);
  coordinator_.part<group::TopicChangeHandler>().SetAdmitPartitions(
      [this](const std::string& name, group::NewPartitions count) {
        return tracker().Admit(name, /*user=*/"", GroupSizeEstimator::GrowthByTopics(count));
      });
  coordinator_.part<group::TopicView>().SetIsDeleted([&image](TopicId topic_id) {
    const Topic* topic = image.FindTopicIncludingDeleted(topic_id);
    return topic != nullptr && topic->deletion.has_value();
  });
  coordinator_.part<group::TopicView>().SetHasDeadLetters([&image](TopicId topic_id) {
    const Topic* topic = image.FindTopicIncludingDeleted(topic_id);
    return topic != nullptr && AcceptsDeadLetters(topic->configs);
  });
  coordinator_.part<group::TopicView>().SetLinks(image.links());
  coordinator_.part<group::TopicView>().SetRestoredEnds(
      [&image](const PartitionId& id, const std::string& group) {
        return image.bucket().RestoredEndOf(id, group);
      });
  coordinator_.part<group::TopicView>().SetFirstEpochs([&image](const PartitionId& id) {
    const Partition* found = image.FindPartition(id);
    return found == nullptr ? LeaderEpoch(0) : found->first_epoch;
  });
  coordinator_.SetLostGroups(group::OffsetsOfLostGroups(image, partition()));
  coordinator_.part<group::TopicView>().SetCleanEpochs(
      [&image](const PartitionId& id) { return CleanEpochsOf(image, id); });
  std::vector<group::TopicChange> topics;
  for (const auto& [topic_id, topic] : image.topics_including_deleted()) {
    if (topic->deletion) continue;
    topics.push_back(
        {topic->name, group::TopicInfo{topic_id, static_cast<int32_t>(topic->partitions.size())}});
  }
  const auto& purged = image.purged_topics().in_order();
  coordinator_.TopicsChanged(topics, {purged.begin(), purged.end()}, Now());
}

GroupSizeEstimator GroupCoordinatorDriver::SizeOfGroup(const std::string& name) const {
  const auto classic = classic_.groups().find(name);
  return {name, coordinator_.speculative().Find(name),
          classic == classic_.groups().end() ? nullptr : &classic->second, coordinator_.topics()};
}

void GroupCoordinatorDriver::ListKeys(StateMemoryTracker& tracker) {
  // The measurement counts only the patterns of present members.
  coordinator_.ForgetUnusedPatterns();
  const group::GroupImage& image = coordinator_.speculative();
  for (const auto& [name, stored] : image.groups()) tracker.Add(name, image.OwnerOf(name));
}

void GroupCoordinatorDriver::Verify(group::VerifyTransaction action) {
  peers_.Verify(std::move(action.verify),
                lifetime().Guard([this, request = action.request](const auto& result) {
                  Coordinator<group::OffsetCommitHandler>()->TransactionVerified(request, result,
                                                                                 Now());
                }));
}

bool GroupCoordinatorDriver::ExecuteActions() {
  return ExecuteAll(adapter_.TakeActions(), [this](group::Action& action) {
    if (const auto* send = std::get_if<group::Send>(&action)) {
      outputs_.send(send->stream, send->message);
    } else if (const auto* end = std::get_if<group::EndStream>(&action)) {
      outputs_.end(end->stream, end->status);
    } else if (auto* verify = std::get_if<group::VerifyTransaction>(&action)) {
      Verify(std::move(*verify));
    } else {
      outputs_.reply(std::get<group::Reply>(std::move(action)));
    }
  });
}

}  // namespace conclave::broker
