#include "common/data/config/controller_config.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/definitions.h"
#include "common/data/config/demotion_config.h"
#include "common/data/config/live_reader.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

SettingDefinition DemotionSetting(const char* key, Duration default_value,
                                  const char* documentation) {
  SettingDefinition definition =
      Live(SettingScope::kControllers,
           MillisecondsSetting(key, default_value.milliseconds(), 0, 3600000, documentation));
  definition.level = kDemotionLevel;
  return definition;
}

}  // namespace

const SettingsSchema& ControllerSettings() {
  using enum SettingScope;
  static const auto* const kSchema = [] {
    auto* schema = new SettingsSchema(
        "controller",
        WithSecuritySettings({
            RequiredId(
                "node.id",
                "The id of this controller. It must be the id for which data.dir was formatted."),
            EndpointSetting("listener", "localhost:7300",
                            "Address on which the controller listens. With port 0, the system "
                            "chooses a port, and the controller prints it."),
            OptionalEndpoint("advertised.listener", "the address of the listener",
                             "Address that other nodes connect to."),
            EndpointSetting(
                "http.listener", "localhost:7380",
                "Address on which the controller serves /metrics, /livez and /readyz to "
                "monitoring systems. Without this setting, the controller also starts if the port "
                "is in use, and then serves none of them."),
            RequiredPath("data.dir", "Directory for the metadata log and its snapshots."),
            OptionalText("controller.bootstrap", "none",
                         "Addresses of other controllers. A new controller needs at least one. "
                         "Voters need them if all their addresses have changed. Write "
                         "id@host:port, several separated by commas."),
            MillisecondsSetting(
                "quorum.heartbeat.interval.ms", 200, 10, 60000,
                "How often the active controller sends a heartbeat to the other controllers."),
            MillisecondsSetting("quorum.election.timeout.min.ms", 500, 50, 600000,
                                "Minimum time without a message from the active controller before "
                                "another controller starts an election."),
            MillisecondsSetting(
                "quorum.election.timeout.max.ms", 1000, 50, 600000,
                "Maximum of that time. Each controller chooses a random time between "
                "the minimum and the maximum."),
            BytesSetting("metadata.log.max.record.bytes.between.snapshots",
                         static_cast<int64_t>(ControllerConfig().snapshot_bytes), 1, 1 << 30,

                         "The controller writes a snapshot of the metadata when the log has grown "
                         "by this many bytes since the last one."),
            MillisecondsSetting(
                "metadata.log.max.snapshot.interval.ms",
                ControllerConfig().snapshot_interval.milliseconds(), 100, 604800000,
                "The controller also writes a snapshot when a change has been in no "
                "snapshot for this long."),
            IntegerSetting(
                "metadata.log.retained.entries",
                static_cast<int64_t>(ControllerConfig().retained_entries), 0, 1000000,

                "The log keeps at least this many entries before the newest snapshot, so "
                "that nodes that reconnect need no complete copy."),
            Live(kControllers,
                 MillisecondsSetting("broker.session.timeout.ms", 6000, 100, 3600000,
                                     "The controller fences a broker from which it has received no "
                                     "heartbeat for this long. If no other broker hears from it "
                                     "either, a third of this time is enough, but at least 2 s.")),
            Live(kControllers,
                 MillisecondsSetting(
                     "broker.session.grace.ms", 200, 0, 3600000,
                     "How long a broker may take to reconnect after its session stream "
                     "broke, before the controller fences it.")),
            Live(kControllers,
                 MillisecondsSetting("power.loss.election.wait.ms",
                                     ControllerConfig().power_loss_election_wait.milliseconds(), 0,
                                     86400000,
                                     "How long a replica that has lost power waits for the other "
                                     "eligible replicas before "
                                     "it leads a partition with flush.policy=fsync. If its disk "
                                     "has lost records, they "
                                     "still have them.")),
            Live(kControllers,
                 MillisecondsSetting("leader.balance.interval.ms", 300000, 0, 86400000,
                                     "How often the controller moves leadership back to the "
                                     "preferred replicas. It skips "
                                     "brokers that have not been up for this long. 0: never.")),
            Live(kControllers,
                 MillisecondsSetting(
                     "balance.interval.ms", BalanceConfig().interval.milliseconds(), 100, 3600000,
                     "How often the balancer asks the brokers for their sizes and makes a "
                     "plan while nothing moves.")),
            Live(kControllers,
                 MillisecondsSetting(
                     "balance.settle.ms", BalanceConfig().settle_time.milliseconds(), 0, 86400000,
                     "The balancer starts no moves for this long after a broker has "
                     "stopped or started again, or after the active controller has "
                     "changed. This pauses it during a rolling restart.")),
            Live(kControllers,
                 MillisecondsSetting(
                     "balance.broker.gone.ms", BalanceConfig().gone_time.milliseconds(), 1000,
                     31536000000,
                     "The balancer replaces the replicas of a broker that has been down, "
                     "or of a directory that has been offline, for this long.")),
            Live(kControllers,
                 IntegerSetting(
                     "balance.disk.max.percent", BalanceConfig().max_disk_percent, 10, 100,
                     "The balancer fills no disk above this, and moves replicas away from "
                     "fuller disks. Only the repair of a missing replica may go up to 95.")),
            DemotionSetting("broker.demotion.min.delay.ms", DemotionConfig().min_delay,
                            "The controller demotes a broker or a directory that keeps needing "
                            "five times as long as its peers, and at least this much longer. Raise "
                            "it if a broker is far away on purpose. 0: never."),
            DemotionSetting("broker.demotion.recovery.ms", DemotionConfig().recovery_time,
                            "A demotion ends when the broker has not been slow for this long. Each "
                            "relapse within an hour doubles the time, at most five times."),
            LogLevelSetting(),
        }));
    schema->AddAdvice(AdviseClusterSetting);
    return schema;
  }();
  return *kSchema;
}

namespace {

absl::StatusOr<BootstrapController> ParseBootstrapController(std::string_view text) {
  const size_t at = text.find('@');
  int32_t id = -1;
  const char* end = text.data() + std::min(at, text.size());
  const auto parsed = std::from_chars(text.data(), end, id);
  if (at == std::string_view::npos || parsed.ec != std::errc() || parsed.ptr != end || id < 0) {
    return MakeError(v1::INVALID_CONFIG, "controller.bootstrap: '", std::string(text),
                     "' is not valid; write id@host:port, such as 1@10.0.0.1:7300");
  }
  ASSIGN_OR_RETURN(auto endpoint, ParseEndpoint(text.substr(at + 1)));
  return BootstrapController{NodeId(id), std::move(endpoint)};
}

absl::StatusOr<std::vector<BootstrapController>> ParseBootstrap(std::string_view text) {
  std::vector<BootstrapController> controllers;
  while (!text.empty()) {
    const size_t comma = text.find(',');
    ASSIGN_OR_RETURN(auto controller, ParseBootstrapController(text.substr(0, comma)));
    controllers.push_back(std::move(controller));
    text = comma == std::string_view::npos ? std::string_view() : text.substr(comma + 1);
  }
  return controllers;
}

void ReadLiveControllerSettings(LiveReader read, ControllerConfig& config) {
  read("broker.session.timeout.ms", config.broker_session_timeout);
  read("broker.session.grace.ms", config.broker_session_grace);
  read("power.loss.election.wait.ms", config.power_loss_election_wait);
  read("leader.balance.interval.ms", config.leader_balance_interval);
  read("balance.interval.ms", config.balance.interval);
  read("balance.settle.ms", config.balance.settle_time);
  read("balance.broker.gone.ms", config.balance.gone_time);
  read("balance.disk.max.percent", config.balance.max_disk_percent);
  read("broker.demotion.min.delay.ms", config.demotion.min_delay);
  read("broker.demotion.recovery.ms", config.demotion.recovery_time);
  read("log.level", config.log_level);
  read.CheckComplete();
}

}  // namespace

absl::StatusOr<ControllerConfig> MakeControllerConfig(const Settings& settings) {
  ControllerConfig config;
  config.node_id = NodeId(static_cast<int32_t>(settings.Integer("node.id")));
  config.listener = *settings.EndpointOf("listener");
  config.advertised_listener = settings.EndpointOf("advertised.listener");
  config.http_listener = *settings.EndpointOf("http.listener");
  config.requires_http = settings.IsGiven("http.listener");
  config.data_dir = *settings.Text("data.dir");
  ASSIGN_OR_RETURN(config.security, MakeSecurityConfig(settings));
  ASSIGN_OR_RETURN(auto bootstrap,
                   ParseBootstrap(settings.Text("controller.bootstrap").value_or("")));
  config.bootstrap = std::move(bootstrap);
  config.heartbeat_interval = settings.Milliseconds("quorum.heartbeat.interval.ms");
  config.election_timeout_min = settings.Milliseconds("quorum.election.timeout.min.ms");
  config.election_timeout_max = settings.Milliseconds("quorum.election.timeout.max.ms");
  ReadLiveControllerSettings(LiveReader::ForFile(settings), config);
  config.settings = settings;
  config.snapshot_bytes =
      static_cast<uint64_t>(settings.Integer("metadata.log.max.record.bytes.between.snapshots"));
  config.snapshot_interval = settings.Milliseconds("metadata.log.max.snapshot.interval.ms");
  config.retained_entries =
      static_cast<uint64_t>(settings.Integer("metadata.log.retained.entries"));
  if (config.election_timeout_min < config.heartbeat_interval * 2) {
    return MakeError(
        v1::INVALID_CONFIG,
        "quorum.election.timeout.min.ms must be at least twice quorum.heartbeat.interval.ms, so "
        "that one lost heartbeat does not start an election");
  }
  if (config.election_timeout_max <= config.election_timeout_min) {
    return MakeError(v1::INVALID_CONFIG,
                     "quorum.election.timeout.max.ms must exceed quorum.election.timeout.min.ms, "
                     "so that controllers do not start elections at the same time");
  }
  if (config.broker_session_grace > config.broker_session_timeout) {
    return MakeError(v1::INVALID_CONFIG,
                     "broker.session.grace.ms must not exceed broker.session.timeout.ms");
  }
  RETURN_IF_ERROR(CheckAdvertised(config.listener, config.advertised_listener));
  return config;
}

ControllerConfig WithLiveSettings(ControllerConfig config, const SettingMap& stored) {
  ReadLiveControllerSettings(LiveReader::ForMetadata(ControllerSettings(), stored), config);
  // One of the two settings may come from the file and the other from the metadata, so no earlier
  // check has compared them.
  config.broker_session_grace =
      std::min(config.broker_session_grace, config.broker_session_timeout);
  return config;
}

}  // namespace conclave
