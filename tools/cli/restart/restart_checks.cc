#include "tools/cli/restart/restart_checks.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tools/cli/cluster/health_text.h"

namespace conclave::tools {
namespace {

bool LacksInIsr(const v1::PartitionDescription& partition, int32_t id) {
  const auto has = [id](const auto& brokers) { return std::ranges::count(brokers, id) > 0; };
  return std::ranges::count(partition.replicas(), id, &v1::Replica::broker_id) > 0 &&
         !has(partition.isr()) && !has(partition.adding()) && !has(partition.removing());
}

}  // namespace

std::string WhyBrokerIsNotBack(const v1::DescribeClusterResponse& cluster, int32_t id,
                               int64_t old_epoch) {
  const auto broker = std::ranges::find(cluster.brokers(), id, &v1::BrokerDescription::broker_id);
  if (broker == cluster.brokers().end()) return "it is no longer registered";
  const bool is_active = broker->state() == v1::BROKER_LIFECYCLE_ACTIVE;
  if (broker->broker_epoch() > old_epoch) return is_active ? "" : "it is not active yet";
  return is_active ? "it still has its old broker epoch, so it has not restarted"
                   : "it has not registered again";
}

std::string WhyBrokerIsNotReachable(const v1::GetHealthResponse& health, int32_t id) {
  for (const v1::HealthFinding& finding : health.findings()) {
    const bool is_away = finding.problem() == v1::HEALTH_PROBLEM_BROKER_UNREACHABLE ||
                         finding.problem() == v1::HEALTH_PROBLEM_BROKER_DOWN;
    if (is_away && finding.has_broker_id() && finding.broker_id() == id)
      return absl::StrCat(finding.what(), " (", finding.cause(), "). ", finding.next_step());
  }
  return "";
}

std::string WhyBrokerIsNotInSync(const v1::DescribeTopicsResponse& topics, int32_t id) {
  v1::HealthFinding behind;
  for (const v1::TopicDescription& topic : topics.topics()) {
    v1::TopicPartitions partitions;
    partitions.set_topic(topic.name());
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      if (LacksInIsr(partition, id)) partitions.add_partitions(partition.partition());
    }
    if (!partitions.partitions().empty()) *behind.add_partitions() = partitions;
  }
  return behind.partitions().empty() ? "" : "it is not in sync for " + PartitionsText(behind);
}

std::string WhyControllerIsNotInSync(const v1::DescribeQuorumResponse& quorum, int32_t id,
                                     Duration running_for) {
  if (quorum.leader_id() < 0) return "the controllers have no leader";
  for (const auto* members : {&quorum.voters(), &quorum.observers()}) {
    const auto member = std::ranges::find(*members, id, &v1::QuorumMember::node_id);
    if (member == members->end()) continue;
    if (!member->has_last_contact_ms() || member->last_contact_ms() >= running_for.milliseconds()) {
      return "it has not answered the active controller yet";
    }
    return member->state() == v1::QUORUM_MEMBER_STATE_IN_SYNC ? "" : "it is not in sync yet";
  }
  return "the active controller does not list it";
}

}  // namespace conclave::tools
