#include "broker/group/classic/classic_description.h"

#include <algorithm>

#include "broker/group/classic/consumer_format.h"
#include "common/base/bytes/utf8.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/consumer_protocol.h"

namespace conclave::group {
namespace {

// A description takes far more memory than the bytes that a member has sent. So the end of a long
// list shows only topics that exist, and each of them once.
bool IsWorthListing(const std::string& topic, int listed, const TopicView& topics,
                    std::set<std::string>& seen) {
  constexpr int kAlwaysListed = 100;
  return listed < kAlwaysListed || (topics.Find(topic) != nullptr && seen.insert(topic).second);
}

void DescribeConsumer(const TopicView& topics, v1::MemberDescription& out) {
  kafka::ConsumerProtocolSubscription subscription;
  if (kafka::ReadEmbedded(out.classic_metadata(), subscription).ok()) {
    std::set<std::string> seen;
    for (const std::string& topic : subscription.topics) {
      if (IsWorthListing(topic, out.topics_size(), topics, seen))
        out.add_topics(ToValidUtf8(topic));
    }
    out.set_rack_id(ToValidUtf8(subscription.rack_id.value_or("")));
  }
  kafka::ConsumerProtocolAssignment assignment;
  if (!kafka::ReadEmbedded(out.classic_assignment(), assignment).ok()) return;
  std::set<std::string> seen;
  for (const auto& assigned : assignment.assigned_partitions) {
    if (!IsWorthListing(assigned.topic, out.assignment_size(), topics, seen)) continue;
    v1::GroupTopicPartitions& topic = *out.add_assignment();
    topic.set_topic(ToValidUtf8(assigned.topic));
    if (const TopicInfo* known = topics.Find(assigned.topic))
      topic.set_topic_id(known->id.ToBytes());
    topic.mutable_partitions()->Add(assigned.partitions.begin(), assigned.partitions.end());
  }
}

}  // namespace

std::optional<std::set<std::string>> TopicsOfConsumers(const ClassicGeneration& group) {
  if (group.protocol_type != kConsumerProtocolType) return std::nullopt;
  std::set<std::string> topics;
  for (const auto& [id, member] : group.members) {
    auto own = TopicsOfConsumer(group, member);
    if (!own) return std::nullopt;
    topics.merge(*own);
  }
  return topics;
}

std::optional<std::set<std::string>> TopicsOfConsumer(const ClassicGeneration& group,
                                                      const ClassicMember& member) {
  if (group.protocol_type != kConsumerProtocolType) return std::nullopt;
  std::set<std::string> topics;
  // In a rebalance, any protocol of a member may be selected next.
  for (const MemberProtocol& protocol : member.protocols) {
    kafka::ConsumerProtocolSubscription subscription;
    if (!kafka::ReadEmbedded(protocol.metadata, subscription).ok()) return std::nullopt;
    topics.insert(subscription.topics.begin(), subscription.topics.end());
  }
  return topics;
}

std::set<std::string> TopicsWithNewPartitions(const ClassicGeneration& group,
                                              const TopicView& topics) {
  std::set<std::string> open = TopicsOfConsumers(group).value_or(std::set<std::string>());
  std::erase_if(open, [&](const std::string& name) { return topics.Find(name) == nullptr; });
  for (const auto& [id, member] : group.members) {
    if (open.empty() || member.assignment.empty()) continue;
    kafka::ConsumerProtocolAssignment assignment;
    if (!kafka::ReadEmbedded(member.assignment, assignment).ok()) return {};
    for (const auto& assigned : assignment.assigned_partitions) {
      const TopicInfo* topic = topics.Find(assigned.topic);
      if (topic != nullptr && std::ranges::count(assigned.partitions, topic->partitions - 1) > 0)
        open.erase(assigned.topic);
    }
  }
  return open;
}

void DescribeClassicMembers(const ClassicGeneration& group, bool is_stable, const TopicView& topics,
                            v1::GroupDescription& out) {
  for (const auto& [id, member] : group.members) {
    v1::MemberDescription& described = *out.add_members();
    described.set_member_id(id);
    described.set_instance_id(member.instance_id);
    described.set_client_id(member.client_id);
    described.set_client_host(member.client_host);
    described.set_member_epoch(member.own_generation.value_or(group.number));
    described.set_is_classic(true);
    if (!is_stable) continue;
    if (const MemberProtocol* protocol = member.Find(group.protocol))
      described.set_classic_metadata(protocol->metadata);
    described.set_classic_assignment(member.assignment);
    if (group.protocol_type == kConsumerProtocolType) DescribeConsumer(topics, described);
  }
}

}  // namespace conclave::group
