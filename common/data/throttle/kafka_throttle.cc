#include "common/data/throttle/kafka_throttle.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace conclave {
namespace {

uint64_t StricterLimit(uint64_t a, uint64_t b) {
  return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

std::set<std::string> ThrottledEntries(const Topic& topic, const std::string& side) {
  const auto list = topic.configs.find(side + ".replication.throttled.replicas");
  if (list == topic.configs.end()) return {};
  return absl::StrSplit(list->second, absl::ByAnyChar(", "));
}

}  // namespace

uint64_t KafkaThrottle::LimitOfCopy(const PartitionId& id, const Partition& moving,
                                    BrokerId receiver) {
  if (moving.future() != nullptr)
    return RateOfBroker(receiver, "replica.alter.log.dirs.io.max.bytes.per.second");
  return StricterLimit(RateOfReplica(id, moving.leader, "leader"),
                       RateOfReplica(id, receiver, "follower"));
}

uint64_t KafkaThrottle::LowestLimit(const PartitionId& id, const Partition& moving) {
  uint64_t limit = 0;
  for (const PartitionReplica& copy : moving.Copies())
    limit = StricterLimit(limit, LimitOfCopy(id, moving, copy.broker));
  return limit;
}

uint64_t KafkaThrottle::RateOfBroker(BrokerId broker, const std::string& key) const {
  const auto settings = metadata_.broker_configs.find(ToString(broker));
  if (settings == metadata_.broker_configs.end()) return 0;
  const auto text = settings->second.find(key);
  uint64_t rate = 0;
  return text != settings->second.end() && absl::SimpleAtoi(text->second, &rate) ? rate : 0;
}

uint64_t KafkaThrottle::RateOfReplica(const PartitionId& id, BrokerId broker,
                                      const std::string& side) {
  const auto [list, is_new] = lists_.try_emplace({id.topic, side});
  if (is_new) list->second = ThrottledEntries(*metadata_.topics->at(id.topic), side);
  const bool is_listed = list->second.contains("*") ||
                         list->second.contains(absl::StrCat(id.index.value(), ":", broker.value()));
  return is_listed ? RateOfBroker(broker, side + ".replication.throttled.rate") : 0;
}

}  // namespace conclave
