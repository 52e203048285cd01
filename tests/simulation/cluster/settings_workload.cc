#include "tests/simulation/cluster/settings_workload.h"

#include <iterator>
#include <utility>

#include "common/base/protobuf/printing.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"

namespace conclave::cluster_sim {

SettingsWorkload::SettingsWorkload(Cluster& cluster, const Random& random, Coverage& coverage)
    : FaultSchedule(cluster.scheduler(), random), cluster_(cluster), coverage_(coverage) {
  AddFault(0.8, 2, [this] { ChangeCodec(); });
  AddFault(0.5, 5, [this] { Change("", "log.segment.bytes", Between(1'024, 20'000)); });
  AddFault(0.5, 5, [this] { Change("", "log.retention.ms", Between(30, 60) + "d"); });
  AddFault(0.8, 2, [this] { ChangeBrokers(); });
  AddFault(0.6, 5, [this] { ChangeControllers(); });
}

void SettingsWorkload::ChangeCodec() {
  constexpr const char* kCodecs[] = {"uncompressed", "gzip", "snappy", "lz4", "zstd"};
  Change("", "compression.type", kCodecs[random().Below(std::size(kCodecs))]);
}

void SettingsWorkload::ChangeBrokers() {
  const std::pair<const char*, std::string> settings[] = {
      {"replica.lag.time.max.ms", Between(2'000, 10'000)},
      {"log.retention.check.interval.ms", Between(300, 5'000)},
      {"log.cleaner.backoff.ms", Between(300, 1'500)},
      {"replica.copy.min.bytes.per.second", Between(1024, 100'000)},
      {"log.cleaner.io.max.bytes.per.second", Between(10'000, 100'000)},
      {"group.initial.rebalance.delay.ms", Between(0, 3'000)},
      {"file.delete.delay.ms", Between(60'000, 120'000)}};
  const auto& [key, value] = settings[random().Below(std::size(settings))];
  Change(random().Chance(0.5) ? "" : std::to_string(cluster_.plane().AnyBroker(random())), key,
         value);
}

void SettingsWorkload::ChangeControllers() {
  if (random().Chance(0.5)) return Change("", "broker.session.timeout.ms", Between(2'000, 6'000));
  Change("", "leader.balance.interval.ms", Between(1'000, 10'000));
}

void SettingsWorkload::Change(const std::string& name, const std::string& key,
                              const std::string& value) {
  v1::AlterConfigsRequest request;
  request.set_name(name);
  // Even the shortest retention of this workload is much longer than a simulation.
  request.set_allow_deletion(true);
  if (random().Chance(0.25)) {
    request.add_unset(key);
  } else {
    (*request.mutable_set())[key] = value;
  }
  control_sim::ControlPlane& plane = cluster_.plane();
  plane.WriteTrace("settings " + MessageAsText(request));
  CallMethod(cluster_.transport(),
             control_sim::ControlPlane::EndpointTextOf(plane.AnyBroker(random())),
             admin_methods::kAlterBrokerConfigs, request,
             {.deadline = cluster_.scheduler().now() + Duration::Seconds(10)}, cluster_.executor(),
             [&coverage = coverage_](const absl::StatusOr<v1::AlterConfigsResponse>& response) {
               coverage.Count("settings changed", response.ok());
             });
}

}  // namespace conclave::cluster_sim
