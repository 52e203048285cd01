#include "controller/core/placement/kafka_throttle.h"

#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/kafka_only_settings.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/placement/moves.h"

namespace conclave::controller {

namespace {

absl::Status CheckIsThrottleRate(const std::string& key) {
  if (IsThrottleRate(key)) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "only topic settings can be changed while the cluster is running. Broker "
                   "settings are in the broker's settings file and need a restart");
}

v1::MetadataRecord BrokerConfigRecord(const std::string& broker, const std::string& key) {
  v1::MetadataRecord record;
  record.mutable_config()->set_resource(v1::CONFIG_RESOURCE_BROKER);
  record.mutable_config()->set_resource_name(broker);
  record.mutable_config()->set_key(key);
  return record;
}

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

absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterBrokerConfigs(
    const MetadataImage& image, const v1::AlterConfigsRequest& request, Now now) {
  const std::string& name = request.name();
  const auto stored = image.broker_configs().find(name);
  BatchBuilder builder(now.wall);
  for (const std::string& key : request.unset()) {
    RETURN_IF_ERROR(CheckIsThrottleRate(key));
    if (stored != image.broker_configs().end() && stored->second.contains(key))
      builder.Add(BrokerConfigRecord(name, key));
  }
  for (const auto& [key, value] : ConfigMap(request.set().begin(), request.set().end())) {
    RETURN_IF_ERROR(CheckIsThrottleRate(key));
    RETURN_IF_ERROR(CheckBalanceLevel(image, "a limit for moves"));
    int32_t id = 0;
    if (!absl::SimpleAtoi(name, &id) || absl::StrCat(id) != name ||
        image.FindBroker(BrokerId(id)) == nullptr) {
      return MakeError(v1::INVALID_REQUEST,
                       absl::StrCat(key, " needs the id of a registered broker"));
    }
    int64_t rate = 0;
    if (!absl::SimpleAtoi(value, &rate) || rate < 1) {
      return MakeError(v1::INVALID_CONFIG,
                       absl::StrCat(key, " must be 1 or more bytes per second"));
    }
    v1::MetadataRecord record = BrokerConfigRecord(name, key);
    record.mutable_config()->set_value(absl::StrCat(rate));
    builder.Add(std::move(record));
  }
  return Change<v1::AlterConfigsResponse>{request.validate_only() ? Batches() : builder.Take(), {}};
}

uint64_t KafkaThrottleOf(const MetadataImage& image, const PartitionId& id,
                         const Partition& moving) {
  uint64_t rate = RateOf(image, id, moving.leader, "leader");
  for (const BrokerId broker : moving.adding)
    rate = std::min(rate, RateOf(image, id, broker, "follower"));
  return rate == UINT64_MAX ? 0 : rate;
}

}  // namespace conclave::controller
