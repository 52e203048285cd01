#include "broker/server/groups/group_host.h"

#include <utility>
#include <variant>
#include <vector>

#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

GroupHost::GroupHost(PartitionId id, group::CoordinatorConfig config, const Random& random,
                     Outputs outputs, ReplicaSet& replicas, PeerCaller& peers)
    : CoordinatorHost(group::kGroups, id, replicas, peers.executor()),
      outputs_(std::move(outputs)),
      peers_(peers),
      coordinator_(config, random) {
  coordinator_.SetClassicMembership(classic_);
  coordinator_.SetIsTopicDeleted([&replicas](TopicId topic_id) {
    const Topic* topic = replicas.image().FindTopic(topic_id);
    return topic != nullptr && topic->deletion.has_value();
  });
  coordinator_.SetLinks(replicas.image().links());
  coordinator_.SetRestoredEnds([&replicas](const PartitionId& partition) {
    return replicas.image().bucket().RestoredEndOf(partition);
  });
  std::vector<group::GroupCoordinator::TopicChange> topics;
  for (const auto& [topic_id, topic] : replicas.image().topics()) {
    if (topic->deletion) continue;
    topics.push_back(
        {topic->name, group::TopicInfo{topic_id, static_cast<int32_t>(topic->partitions.size())}});
  }
  const auto& purged = replicas.image().purged_topics().in_order();
  coordinator_.TopicsChanged(topics, {purged.begin(), purged.end()}, Now());
}

void GroupHost::Measure(MemberMemory::Usage& usage) const {
  for (const auto& [name, stored] : coordinator_.speculative().groups())
    MemberMemory::Count(stored, usage);
  for (const auto& [name, active] : classic_.groups())
    MemberMemory::Count(active.generation(), usage);
}

void GroupHost::Verify(group::VerifyTransaction action) {
  peers_.Verify(std::move(action.verify),
                lifetime().Guard([this, request = action.request](const auto& result) {
                  Coordinator()->TransactionVerified(request, result, Now());
                }));
}

bool GroupHost::ExecuteActions() {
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
