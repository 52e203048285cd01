// The program conclave-broker: keeps partitions and serves clients.
#include <glog/logging.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "broker/link/tcp/tcp_source_network.h"
#include "broker/server/broker_node.h"
#include "broker/server/listeners/listeners.h"
#include "broker/server/metrics/shard_metrics.h"
#include "broker/server/process/broker_threads.h"
#include "broker/server/process/directory_claims.h"
#include "common/base/budget/grpc_limits.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/metrics/process_metrics.h"
#include "common/base/process/process.h"
#include "common/base/process/server_log.h"
#include "common/base/random/entropy.h"
#include "common/data/config/broker_config.h"
#include "common/data/identity/identity.h"
#include "common/network/grpc/grpc_input_limits.h"
#include "common/network/grpc/grpc_log.h"
#include "common/network/grpc/grpc_transport.h"
#include "common/network/rpc/request_metrics.h"
#include "common/node/main/node_files_check.h"
#include "common/node/main/node_inspection.h"
#include "common/node/main/server_main.h"
#include "common/node/monitoring/monitoring.h"
#include "common/node/monitoring/node_metrics.h"
#include "common/node/security/security_runtime.h"
#include "common/node/tls/node_tls.h"

namespace conclave::broker {
namespace {

// Covers the wait for the followers and for the controller. If the broker stops without the
// controller's permission, the controller fences it anyway.
constexpr Duration kShutdownTimeout = Duration::Seconds(8);

// Asks the controller to move all leaderships to other brokers, and waits until it has done so, but
// not longer than kShutdownTimeout.
void MoveLeaderships(BrokerNode& node, Executor& executor) {
  auto done = std::make_shared<std::promise<void>>();
  std::future<void> moved = done->get_future();
  executor.Post([&node, done] { node.Shutdown([done] { done->set_value(); }); });
  if (moved.wait_for(std::chrono::nanoseconds(kShutdownTimeout.nanoseconds())) !=
      std::future_status::ready) {
    LOG(WARNING) << "the controller has not moved all leaderships to other brokers within "
                 << kShutdownTimeout.milliseconds() << " ms; the broker stops now";
  }
}

// Closes the logs and writes the clean-stop markers. Without its marker, the next start recovers
// all logs of a directory, as after a crash. Returns true if the stop is clean.
bool CloseLogs(BrokerNode& node) {
  auto closed = std::make_shared<std::promise<absl::Status>>();
  std::future<absl::Status> result = closed->get_future();
  node.Close([closed](const absl::Status& status) { closed->set_value(status); });
  const absl::Status status = result.get();
  LOG_IF(WARNING, !status.ok()) << "the stop is not clean, so the next start recovers all logs: "
                                << Describe(status);
  return status.ok();
}

Monitoring MonitoringOf(BrokerNode& node, const MethodTable& methods, const PosixFileSystem& fs,
                        Transport& transport, Listeners& listeners, const NodeTls& tls,
                        const security::SecurityRuntime& guard, BrokerThreads& threads) {
  const auto shards = std::make_shared<ShardMetrics>(node.shards(), transport);
  std::vector<Monitoring::Source> sources = {
      {threads.node(), [&node](MetricSamples& samples) { node.AddMetrics(samples); },
       std::bind_front(&ShardMetrics::Add, shards),
       std::bind_front(&ShardMetrics::AddPartitions, shards)}};
  for (size_t i = 0; i < threads.kafka().size(); ++i)
    sources.push_back(
        {*threads.kafka()[i], std::bind_front(&Listeners::AddMetrics, &listeners, i)});
  // The liveness check fails if the broker's only disk hangs.
  for (Shard* shard : node.shards().shards()) {
    if (node.shards().directories().size() == 1)
      sources.push_back({shard->executor(), [](MetricSamples&) {}});
  }
  return {std::move(sources),
          [&methods, &fs, &tls, &guard, &threads,
           listener = listeners.default_server().endpoint()](MetricSamples& samples) {
            threads.AddMetrics(samples);
            AddProcessMetrics(samples);
            AddNodeMetrics(listener, samples);
            AddSyncMetrics("partition", fs.sync_durations(), samples);
            AddRequestMetrics(methods, samples);
            tls.AddMetrics(samples);
            guard.AddMetrics(samples);
          },
          [&node](bool in_sync) { return node.WhyNotReady(in_sync); }};
}

// Returns the path of an existing audit log. If there is none, chooses the first directory whose
// disk is not full.
std::string ChooseAuditFile(const std::vector<std::string>& directories) {
  std::error_code unknown;
  auto chosen = std::ranges::find_if(directories, [&](const std::string& directory) {
    return std::filesystem::exists(DefaultAuditFile(directory), unknown);
  });
  if (chosen == directories.end()) {
    chosen = std::ranges::find_if(directories, [&](const std::string& directory) {
      return std::filesystem::space(directory, unknown).available >= 1 << 20;
    });
  }
  return DefaultAuditFile(chosen == directories.end() ? directories.front() : *chosen);
}

absl::StatusOr<std::unique_ptr<security::SecurityRuntime>> StartSecurity(
    const Settings& settings, SecurityConfig config, const NodeName& name,
    const std::vector<std::string>& online, const Clock& clock) {
  if (!config.audit_file.empty() && !settings.IsGiven("audit.file"))
    config.audit_file = ChooseAuditFile(online);
  return security::SecurityRuntime::Start(config, name, online, clock);
}

// A broker that a decommission has removed ends with success, so that nobody restarts it.
[[noreturn]] void EndBroker(const std::string& directory, const absl::Status& why) {
  if (CauseOf(why) != v1::Error::BROKER_DECOMMISSIONED) EndProcess(why);
  PosixFileSystem fs;
  const absl::Status written = WriteFileAtomically(fs, JoinPath(directory, kDecommissionedFileName),
                                                   std::string(why.message()) + "\n");
  LOG_IF(ERROR, !written.ok()) << Describe(written);
  FlushServerLog();
  std::_Exit(0);
}

void ConfigureProcess(const BrokerConfig& config) {
  SetServerLogLevel(config.log_level);
  GrpcLimits::OfProcess().slots.SetLimit(config.grpc_max_connections);
  GrpcLimits::OfProcess().memory.SetLimit(config.grpc_buffer_bytes);
}

absl::Status Check(const Settings& settings) {
  ASSIGN_OR_RETURN(const auto config, MakeBrokerConfig(settings));
  RETURN_IF_ERROR(CheckDistinctPaths(config.data_dirs));
  return CheckNodeFiles(NodeRole::kBroker, config.broker_id.value(), config.data_dirs,
                        config.security, ListenersOf(config));
}

absl::Status Run(const Settings& settings, const TerminationSignals& signals) {
  ASSIGN_OR_RETURN(auto config, MakeBrokerConfig(settings));
  ConfigureProcess(config);
  const PosixFileSystem fs;
  ASSIGN_OR_RETURN(const auto directories, ClaimDirectories(config, fs));
  NodeName name{ClusterId(), NodeRole::kBroker, config.broker_id.value()};
  std::vector<std::string> online;
  for (const DirectoryClaim& directory : directories) {
    if (!directory.identity.ok()) continue;
    name.cluster_id = directory.identity->cluster_id;
    online.push_back(directory.path);
    LOG(INFO) << "broker " << config.broker_id << " of cluster " << name.cluster_id
              << " starts with the data directory " << directory.path << " (id "
              << directory.identity->directory_id << ")";
  }
  LogGrpcErrors();
  RETURN_IF_ERROR(CheckGrpcInputLimits());
  ASSIGN_OR_RETURN(const auto tls, NodeTls::Create(config.security, name, ListenersOf(config)));

  const SystemClock clock;
  ASSIGN_OR_RETURN(const auto guard, StartSecurity(settings, config.security, name, online, clock));
  BrokerThreads threads(config, directories, clock);
  Executor& executor = threads.node();
  LOG(INFO) << "the broker has " << threads.plan().TotalShards()
            << " shards, at least one for each directory; see broker.threads";
  // Declared after the executors, because its callbacks run on them until it is destroyed.
  GrpcTransport transport(tls->client_security(), static_cast<size_t>(threads.plan().network));
  link::TcpSourceNetwork sources;
  Listeners* started = nullptr;
  auto created = BrokerNode::Create(
      config, name.cluster_id,
      {.transport = transport,
       .executor = executor,
       .shards = threads.shards(),
       .random = Random(EntropySeed()),
       .on_fatal = [&online](const absl::Status& why) { EndBroker(online.front(), why); },
       .on_serving = [&started](bool serving) { started->SetServing(serving); },
       .gate = guard->gate(),
       .describe_security =
           [&](v1::NodeSecurity& described) {
             tls->Describe(described);
             guard->Describe(described);
           },
       .on_config =
           [&started](const BrokerConfig& live) {
             ConfigureProcess(live);
             started->SetConfig(live);
           },
       .bucket_executor = &threads.bucket(),
       .link_executor = &threads.links(),
       .source_network = &sources,
       .forward_executor = &threads.forwarding()});
  if (!created.ok()) return created.status();
  BrokerNode& node = **created;
  MethodTable methods(guard->gate());
  node.AddMethods(methods);
  NodeInspection inspection(name, settings, executor, methods);
  Listeners listeners(config, methods, node.addresses(), transport, *tls, *guard->gate(),
                      threads.kafka());
  started = &listeners;
  std::optional<Monitoring> monitoring;
  std::unique_ptr<HttpServer> http;
  // No task may run while the objects above are destroyed, also after an error.
  const absl::Cleanup stop_threads = [&] {
    guard->Stop();
    threads.Stop();
    http.reset();
  };
  RETURN_IF_ERROR(listeners.Start());
  monitoring.emplace(MonitoringOf(node, methods, fs, transport, listeners, *tls, *guard, threads));
  monitoring->Protect(guard->MonitoringProtection());
  inspection.SetMonitoring(*monitoring);
  ASSIGN_OR_RETURN(http, ServeMonitoring(config.http_listener, config.requires_http, *monitoring,
                                         tls->OptionsFor(kHttpListener)));
  const std::string endpoint =
      AdvertisedEndpoint(config.advertised_listener, listeners.default_server());
  executor.Post([&node, &listeners, endpoint] { node.Start(endpoint, listeners.further()); });
  AnnounceAndWait(listeners.default_server(), signals);
  MoveLeaderships(node, executor);
  if (CloseLogs(node) || directories.size() == 1) return absl::OkStatus();
  // A thread that waits for a failed disk may never end, so the process exits without joining its
  // threads.
  FlushServerLog();
  std::_Exit(0);
}

}  // namespace
}  // namespace conclave::broker

int main(int argc, char** argv) {
  return conclave::ServerMain(
      argc, argv,
      {.name = "conclave-broker",
       .description =
           "conclave-broker: keeps a Conclave cluster's partitions and serves its clients.\n"
           "Format its data directory once with 'conclave node format-directory --role broker'.",
       .example = {{"broker.id", "1"},
                   {"data.dir", "/var/lib/conclave/broker"},
                   {"controllers", "c1:7300,c2:7300,c3:7300"}},
       .schema = conclave::BrokerSettings(),
       .check = conclave::broker::Check,
       .run = conclave::broker::Run});
}
