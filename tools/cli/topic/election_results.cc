#include "tools/cli/topic/election_results.h"

#include <iostream>

#include "absl/strings/str_cat.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {
namespace {

// Returns the broker id, or -1 if the partition was added after the topic was described.
int32_t PreferredLeader(const v1::TopicDescription& topic, int32_t partition) {
  if (partition >= topic.partitions_size()) return -1;
  const v1::PartitionDescription& described = topic.partitions(partition);
  return described.replicas().empty() ? -1 : described.replicas(0).broker_id();
}

std::string BrokerText(int32_t broker) { return broker < 0 ? "none" : std::to_string(broker); }

// Returns a short text for the usual error, because a stopped broker causes it in many partitions.
std::string ResultText(int32_t preferred, const v1::Error& error) {
  if (error.code() == v1::NONE) return "yes";
  if (error.code() != v1::ELIGIBLE_LEADERS_NOT_AVAILABLE || preferred < 0) {
    return "no: " + error.message();
  }
  return absl::StrCat("no: broker ", preferred, " cannot lead now");
}

}  // namespace

void ElectionResults::Add(const v1::TopicDescription& topic,
                          const v1::ElectLeadersResponse& response) {
  for (const v1::ElectLeaderResult& result : response.partitions()) {
    if (result.error().code() == v1::ELECTION_NOT_NEEDED) {
      ++not_needed_;
    } else {
      Add(topic.name(), PreferredLeader(topic, result.partition()), result);
    }
  }
}

void ElectionResults::Add(const std::string& topic, int32_t preferred,
                          const v1::ElectLeaderResult& result) {
  const bool elected = result.error().code() == v1::NONE;
  ++(elected ? elected_ : failed_);
  partitions_.Add({{"topic", topic},
                   {"partition", result.partition()},
                   {"preferred", preferred},
                   {"leader", result.leader()},
                   {"leader_epoch", result.leader_epoch()},
                   {"elected", elected},
                   {"reason", elected ? Json() : Json(result.error().message())}});
  rows_.push_back({topic, std::to_string(result.partition()), BrokerText(preferred),
                   BrokerText(result.leader()), ResultText(preferred, result.error())});
}

Json ElectionResults::ToJson() const {
  return {{"partitions", partitions_},
          {"elected", elected_},
          {"failed", failed_},
          {"not_needed", not_needed_}};
}

void ElectionResults::Print() const {
  if (!rows_.empty()) {
    PrintTable({"TOPIC", "PARTITION", "PREFERRED", "LEADER", "ELECTED NOW"}, rows_);
    std::cout << '\n';
  }
  std::cout << "leaders elected: " << elected_ << ", failed: " << failed_
            << ", not needed: " << not_needed_ << '\n';
  if (failed_ > 0) std::cout << "'conclave cluster health' shows why brokers cannot lead\n";
  std::cout.flush();
}

}  // namespace conclave::tools
