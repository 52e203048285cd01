#include "broker/server/groups/group_host.h"

#include <utility>
#include <variant>
#include <vector>

#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

GroupHost::GroupHost(PartitionId id, group::CoordinatorConfig config, const Random& random,
                     Outputs outputs, ReplicaSet& replicas, PeerCaller& peers,
                     CoordinatorMemory& memory)
    : CoordinatorHost(group::kGroups, id, replicas, peers.executor(), memory),
      outputs_(std::move(outputs)),
      peers_(peers),
      coordinator_(config, random) {
  coordinator_.SetClassicMembership(classic_);
  coordinator_.SetAdmitPartitions([this](const std::string& name, group::NewPartitions count) {
    return ledger().Admit(name, /*user=*/"", GroupSize::GrowthByTopics(count));
  });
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

GroupSize GroupHost::SizeOfGroup(const std::string& name) const {
  const auto classic = classic_.groups().find(name);
  return {name, coordinator_.speculative().Find(name),
          classic == classic_.groups().end() ? nullptr : &classic->second, coordinator_.topics()};
}

void GroupHost::ListKeys(StateLedger& ledger) {
  // The measurement counts only the patterns of present members.
  coordinator_.ForgetUnusedPatterns();
  const group::GroupImage& image = coordinator_.speculative();
  for (const auto& [name, stored] : image.groups()) ledger.Add(name, image.OwnerOf(name));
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
