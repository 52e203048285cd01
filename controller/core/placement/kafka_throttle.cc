#include "controller/core/placement/kafka_throttle.h"

#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace conclave::controller {

namespace {

// `side` is "leader" or "follower". Returns UINT64_MAX if the replica is not throttled.
uint64_t RateOf(const MetadataImage& image, const PartitionId& id, BrokerId broker,
                const char* side) {
  const ConfigMap& of_topic = image.FindTopic(id.topic)->configs;
  const auto listed = of_topic.find(absl::StrCat(side, ".replication.throttled.replicas"));
  const auto of_broker = image.broker_configs().find(ToString(broker));
  if (listed == of_topic.end() || of_broker == image.broker_configs().end()) return UINT64_MAX;
  const std::vector<std::string> entries = absl::StrSplit(listed->second, absl::ByAnyChar(", "));
  const std::string entry = absl::StrCat(id.index.value(), ":", broker.value());
  const auto text = of_broker->second.find(absl::StrCat(side, ".replication.throttled.rate"));
  uint64_t rate = 0;
  const bool applies = (listed->second == "*" || std::ranges::count(entries, entry) > 0) &&
                       text != of_broker->second.end() && absl::SimpleAtoi(text->second, &rate);
  return applies ? rate : UINT64_MAX;
}

}  // namespace

uint64_t KafkaThrottleOf(const MetadataImage& image, const PartitionId& id,
                         const Partition& moving) {
  uint64_t rate = RateOf(image, id, moving.leader, "leader");
  for (const BrokerId broker : moving.adding)
    rate = std::min(rate, RateOf(image, id, broker, "follower"));
  return rate == UINT64_MAX ? 0 : rate;
}

}  // namespace conclave::controller
