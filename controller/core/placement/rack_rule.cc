#include "controller/core/placement/rack_rule.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace conclave::controller {

std::map<BrokerId, size_t> NumberRacks(const std::map<BrokerId, Broker>& brokers) {
  std::map<BrokerId, size_t> numbers;
  std::map<std::string, size_t> named;
  size_t count = 0;
  for (const auto& [id, broker] : brokers) {
    numbers[id] = broker.rack.empty() ? count : named.try_emplace(broker.rack, count).first->second;
    if (numbers[id] == count) ++count;
  }
  return numbers;
}

RackRule::RackRule(const MetadataImage& image) : rack_of_(NumberRacks(image.brokers())) {
  for (const auto& [id, broker] : image.brokers()) {
    available_.resize(std::max(available_.size(), rack_of_[id] + 1));
    if (!broker.fenced && !image.balance().IsDecommissioned(id))
      available_[rack_of_[id]].push_back(id);
  }
}

int RackRule::CountInRackOf(BrokerId broker, const std::vector<BrokerId>& brokers) const {
  return static_cast<int>(std::ranges::count_if(
      brokers, [&](BrokerId other) { return rack_of_.at(other) == rack_of_.at(broker); }));
}

bool RackRule::IsBrokenBy(const Partition& partition) const {
  std::vector<size_t> racks;
  for (const PartitionReplica& replica : partition.Target())
    racks.push_back(rack_of_.at(replica.broker));
  ptrdiff_t most = 0;
  for (const size_t rack : racks) most = std::max(most, std::ranges::count(racks, rack));
  for (size_t rack = 0; most > 1 && rack < available_.size(); ++rack) {
    if (std::ranges::count(racks, rack) + 2 > most) continue;
    if (!std::ranges::all_of(available_[rack], [&](BrokerId id) { return partition.Stays(id); }))
      return true;
  }
  return false;
}

std::map<std::string, std::vector<int32_t>> FindRackViolations(const MetadataImage& image) {
  std::map<std::string, std::vector<int32_t>> violations;
  if (std::ranges::all_of(image.brokers(),
                          [](const auto& each) { return each.second.rack.empty(); }))
    return violations;
  const RackRule rule(image);
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    for (size_t i = 0; i < topic->partitions.size() && !topic->deletion; ++i) {
      if (rule.IsBrokenBy(topic->partitions[i]))
        violations[topic->name].push_back(static_cast<int32_t>(i));
    }
  }
  return violations;
}

std::vector<v1::HealthFinding> FindRackProblems(const MetadataImage& image) {
  v1::HealthFinding finding;
  size_t count = 0;
  for (const auto& [topic, indexes] : FindRackViolations(image)) {
    v1::TopicPartitions& partitions = *finding.add_partitions();
    partitions.set_topic(topic);
    partitions.mutable_partitions()->Add(indexes.begin(), indexes.end());
    count += indexes.size();
  }
  if (count == 0) return {};
  finding.set_problem(v1::HEALTH_PROBLEM_RACK_RULE);
  finding.set_is_warning(true);
  finding.set_what(absl::StrCat(count, count == 1 ? " partition has" : " partitions have",
                                " more replicas in one rack than necessary"));
  finding.set_cause("the replicas were placed by hand, or while another rack had no active broker");
  finding.set_next_step(
      "The balancer moves such replicas; see 'conclave balance status'. If you have placed them by "
      "hand, allow that with 'conclave topic reassign TOPIC --automatic'");
  return {finding};
}

}  // namespace conclave::controller
