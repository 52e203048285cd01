#ifndef CONCLAVE_COMMON_DATA_CONFIG_CONTROLLER_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_CONTROLLER_CONFIG_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/balance_config.h"
#include "common/data/config/demotion_config.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/security_config.h"
#include "common/data/config/setting.h"

namespace conclave {

const SettingsSchema& ControllerSettings();

struct BootstrapController {
  NodeId node_id = kNoNode;
  Endpoint endpoint;
};

// The settings of conclave-controller. WithLiveSettings() changes some of them at run time.
struct ControllerConfig {
  NodeId node_id = kNoNode;
  Endpoint listener;
  // The address that other nodes connect to. Absent: the address of the listener.
  std::optional<Endpoint> advertised_listener;
  // The address for requests of monitoring systems.
  Endpoint http_listener;
  // True if the user has set `http.listener`. The node then fails to start if it cannot listen
  // there.
  bool requires_http = false;
  SecurityConfig security;
  std::string data_dir;
  // Addresses of other controllers, in addition to the addresses in the Raft log.
  std::vector<BootstrapController> bootstrap;
  Duration heartbeat_interval;
  // Each election timeout is a random value between this minimum and `election_timeout_max`.
  Duration election_timeout_min;
  Duration election_timeout_max;
  Duration broker_session_timeout;
  Duration broker_session_grace;
  // How long an election waits for the other eligible replicas before it chooses a replica that has
  // lost power.
  Duration power_loss_election_wait = Duration::Seconds(30);
  // How often the controller moves leaderships back to the preferred replicas. Zero: never.
  Duration leader_balance_interval;
  BalanceConfig balance;
  DemotionConfig demotion;

  // The controller writes a snapshot when the log has grown by this many bytes since the last
  // snapshot.
  uint64_t snapshot_bytes = 4 << 20;
  // The controller also writes a snapshot when the first entry after the last snapshot has this
  // age.
  Duration snapshot_interval = Duration::Seconds(3600);
  // The log keeps at least this many entries before the newest snapshot.
  uint64_t retained_entries = 1000;
  std::string log_level = "info";
  // The raw settings behind this configuration, kept for clients that describe the controller's
  // settings.
  std::optional<Settings> settings;
};

// Converts the settings into typed fields. `settings` must have the schema ControllerSettings() and
// a value for every required setting. Returns INVALID_CONFIG if settings contradict each other.
absl::StatusOr<ControllerConfig> MakeControllerConfig(const Settings& settings);

// Returns `config`, overridden by the dynamic settings that the metadata stores for the cluster.
ControllerConfig WithLiveSettings(ControllerConfig config, const SettingMap& stored);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_CONTROLLER_CONFIG_H_
