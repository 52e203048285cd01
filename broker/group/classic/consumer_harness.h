#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_CONSUMER_HARNESS_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_CONSUMER_HARNESS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "broker/group/classic/classic_harness.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/consumer_protocol.h"

// Helps tests to act like Kafka's consumers of the topic "t", in both protocols.
namespace conclave::group {

using Indexes = std::set<int32_t>;

inline std::string SubscriptionOwning(const Indexes& owned) {
  kafka::ConsumerProtocolSubscription subscription;
  subscription.topics = {"t"};
  subscription.owned_partitions = {{"t", {owned.begin(), owned.end()}}};
  return kafka::WriteEmbedded(3, subscription);
}

inline std::string AssignmentWith(const Indexes& partitions,
                                  std::optional<std::string> user_data = std::nullopt) {
  return kafka::WriteEmbedded(
      0, kafka::ConsumerProtocolAssignment{{{"t", {partitions.begin(), partitions.end()}}},
                                           std::move(user_data)});
}

template <class Topics>
Indexes IndexesIn(const Topics& topics) {
  Indexes indexes;
  for (const auto& topic : topics) indexes.insert(topic.partitions.begin(), topic.partitions.end());
  return indexes;
}

inline Indexes IndexesOfAssignment(const std::string& bytes) {
  kafka::ConsumerProtocolAssignment assignment;
  EXPECT_TRUE(bytes.empty() || kafka::ReadEmbedded(bytes, assignment).ok());
  return IndexesIn(assignment.assigned_partitions);
}

inline Indexes IndexesOfAssignment(const v1::OwnedPartitions& assignment) {
  Indexes indexes;
  for (const auto& topic : assignment.topics())
    indexes.insert(topic.partitions().begin(), topic.partitions().end());
  return indexes;
}

// Returns a heartbeat of KIP-848 with all fields.
inline v1::ConsumerHeartbeatRequest FullHeartbeat(const std::string& id,
                                                  const std::string& instance, int32_t epoch,
                                                  const Indexes& owned) {
  v1::ConsumerHeartbeatRequest heartbeat;
  heartbeat.set_group("g");
  heartbeat.set_member_id(id);
  heartbeat.set_instance_id(instance);
  heartbeat.set_member_epoch(epoch);
  heartbeat.set_rebalance_timeout_ms(30'000);
  heartbeat.mutable_topics()->add_names("t");
  heartbeat.mutable_owned();
  for (const int32_t index : owned) {
    v1::GroupTopicPartitions& topic = *heartbeat.mutable_owned()->add_topics();
    topic.set_topic("t");
    topic.add_partitions(index);
  }
  return heartbeat;
}

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_CONSUMER_HARNESS_H_
