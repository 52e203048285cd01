#ifndef CONCLAVE_BROKER_GROUP_COORDINATOR_CONFIG_H_
#define CONCLAVE_BROKER_GROUP_COORDINATOR_CONFIG_H_

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/feature/release.h"

namespace conclave::group {

struct CoordinatorConfig {
  BrokerId self = kNoBroker;
  // Returns the current feature level of the cluster.
  std::function<FeatureLevel()> feature_level = [] { return kTestLevel; };
  Duration heartbeat_interval = Duration::Seconds(1);
  // Default and limits for the timeouts that members may request.
  Duration session_timeout = Duration::Seconds(10);
  Duration session_timeout_min = Duration::Seconds(1);
  Duration session_timeout_max = Duration::Seconds(30 * 60);
  Duration rebalance_timeout = Duration::Seconds(60);
  Duration rebalance_timeout_max = Duration::Seconds(60 * 60);
  // How long the stream of a dynamic member may be broken before the member is removed.
  Duration stream_grace = Duration::Milliseconds(200);
  // How long the committed offsets of an empty group are kept, and those of a topic that no member
  // reads (Kafka: offsets.retention.minutes).
  Duration offsets_retention = Duration::Seconds(7 * 24 * 60 * 60);
  // A call that is not finished after this time fails with REQUEST_TIMED_OUT; its outcome is then
  // unknown.
  Duration request_timeout = Duration::Seconds(10);
  size_t max_members_per_group = 1'000;
  size_t max_offset_metadata_bytes = 4'096;
  // The maximum number of offsets in one commit, and of topics in one subscription.
  size_t max_items_per_request = 10'000;
  size_t max_waiting_requests = 10'000;

  // The session timeout of Kafka's KIP-848 consumers, which cannot choose their own (Kafka:
  // group.consumer.session.timeout.ms).
  Duration polling_session_timeout = Duration::Seconds(45);
  // Returns the session timeout from the group's own settings (consumer.session.timeout.ms), if it
  // has one. The function may be empty.
  std::function<std::optional<Duration>(const std::string&)> session_timeout_of_group = nullptr;
  // If true, Kafka's consumers get their assignment with each heartbeat. A broker that checks
  // permissions needs this, because it hides forbidden topics, and a permission may return.
  bool repeats_assignments = false;
  // The heartbeat interval of Kafka's KIP-848 consumers (Kafka:
  // group.consumer.heartbeat.interval.ms). librdkafka also uses it as the timeout of a heartbeat,
  // so it must be long enough for a login.
  Duration polling_interval = Duration::Seconds(1);

  // An empty classic group starts its next generation when no new member has joined for this time
  // (Kafka: group.initial.rebalance.delay.ms). The delay only reduces the number of rebalances.
  Duration initial_rebalance_delay = Duration::Milliseconds(500);
  // The limit for the metadata of all members of a classic group, and also for their assignments.
  // Both are in one record, which must fit into the largest possible batch of 32 MiB.
  size_t max_classic_group_bytes = size_t{8} << 20;

  // Returns the settings of a share group.
  std::function<ShareGroupConfig(const std::string&)> share_config_of_group =
      [](const std::string&) { return ResolveShareGroupConfig({}); };
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_COORDINATOR_CONFIG_H_
