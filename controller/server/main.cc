// conclave-controller: a member of the Raft quorum that stores the cluster's metadata.
#include <glog/logging.h>

#include <functional>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/metrics/process_metrics.h"
#include "common/base/process/process.h"
#include "common/base/process/server_log.h"
#include "common/base/random/entropy.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/listener.h"
#include "common/data/identity/identity.h"
#include "common/data/identity/stored_level.h"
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
#include "controller/server/controller_node.h"
#include "raft/storage/rocksdb_log_storage.h"

namespace conclave::controller {
namespace {

struct Opened {
  std::unique_ptr<FileLock> lock;
  Identity identity;
  std::unique_ptr<raft::RocksDbLogStorage> log;
  raft::RecoveredState state;
};

absl::StatusOr<Opened> OpenData(FileSystem& fs, const ControllerConfig& config) {
  Opened opened;
  ASSIGN_OR_RETURN(auto identity, OpenIdentity(fs, config.data_dir, NodeRole::kController,
                                               config.node_id.value()));
  opened.identity = identity;
  // RocksDB changes its files when it opens them.
  RETURN_IF_ERROR(ReadStoredLevel(fs, config.data_dir, ThisRelease()).status());
  ASSIGN_OR_RETURN(auto lock, LockDirectory(fs, config.data_dir));
  opened.lock = std::move(lock);
  ASSIGN_OR_RETURN(auto log, raft::RocksDbLogStorage::Open(JoinPath(config.data_dir, "raft")));
  opened.log = std::move(log);
  ASSIGN_OR_RETURN(auto state, opened.log->Load());
  opened.state = std::move(state);
  return opened;
}

absl::Status Check(const Settings& settings) {
  ASSIGN_OR_RETURN(const auto config, MakeControllerConfig(settings));
  return CheckNodeFiles(NodeRole::kController, config.node_id.value(), {config.data_dir},
                        config.security, ListenersOf(config));
}

absl::Status Run(const Settings& settings, const TerminationSignals& signals) {
  ASSIGN_OR_RETURN(auto config, MakeControllerConfig(settings));
  SetServerLogLevel(config.log_level);
  PosixFileSystem fs;
  ASSIGN_OR_RETURN(auto opened, OpenData(fs, config));
  LogGrpcErrors();
  RETURN_IF_ERROR(CheckGrpcInputLimits());
  const NodeName name{opened.identity.cluster_id, NodeRole::kController, config.node_id.value()};
  ASSIGN_OR_RETURN(const auto tls, NodeTls::Create(config.security, name, ListenersOf(config)));

  const SystemClock clock;
  ASSIGN_OR_RETURN(const auto guard, security::SecurityRuntime::Start(config.security, name,
                                                                      {config.data_dir}, clock));
  ThreadExecutor executor(clock, {.name = "controller", .takes_lent_threads = true});
  ThreadExecutor storage_executor(clock, {.name = "raft-storage"});
  ThreadExecutor snapshot_executor(clock, {.name = "snapshots"});
  ThreadExecutor planning_executor(clock, {.name = "planner"});
  // Declared after the executors, so that it is destroyed first: the end of its calls still uses
  // them.
  GrpcTransport transport(tls->client_security());
  // The node owns the log from now on.
  const raft::RocksDbLogStorage* const log = opened.log.get();
  // After a fatal error the process ends at once, without any cleanup, so that it acknowledges
  // nothing more.
  auto node = ControllerNode::Create(
      config, opened.identity, std::move(opened.state), std::move(opened.log),
      {.transport = transport,
       .executor = executor,
       .storage_executor = storage_executor,
       .snapshot_executor = snapshot_executor,
       .planning_executor = planning_executor,
       .fs = fs,
       .random = Random(EntropySeed()),
       .on_fatal = [](const absl::Status& why) { EndProcess(why); },
       .gate = guard->gate(),
       .describe_security =
           [&](v1::NodeSecurity& described) {
             tls->Describe(described);
             guard->Describe(described);
           },
       .on_config = [](const ControllerConfig& live) { SetServerLogLevel(live.log_level); }});
  if (!node.ok()) return node.status();

  MethodTable methods(guard->gate());
  (*node)->AddMethods(methods);
  NodeInspection inspection(name, settings, executor, methods);
  ServerOptions options = tls->OptionsFor(kDefaultListener);
  options.node = NodeLabel(config.node_id);
  options.require_login = std::bind_front(&MethodTable::RequireLogin, &methods);
  // The node learns its revocations in Start(), which needs the address of the listener. This task
  // is posted first, so that no request runs before it.
  std::promise<std::string> endpoint;
  executor.Post([&node, known = endpoint.get_future().share()] {
    if (!known.get().empty()) (*node)->Start(known.get());
  });
  auto listening = transport.Listen(ToString(config.listener), methods.ServerMethods(), options);
  endpoint.set_value(listening.ok() ? AdvertisedEndpoint(config.advertised_listener, **listening)
                                    : "");
  ASSIGN_OR_RETURN(auto server, std::move(listening));
  server->SetServing(true);
  Monitoring monitoring(
      {{executor, [&node](MetricSamples& samples) { (*node)->AddMetrics(samples); }},
       {storage_executor,
        [data_dir = config.data_dir](MetricSamples& samples) { AddDiskSize(data_dir, samples); }}},
      [&methods, &tls, &guard, log, listener = server->endpoint()](MetricSamples& samples) {
        AddProcessMetrics(samples);
        AddNodeMetrics(listener, samples);
        AddSyncMetrics("raft", log->sync_durations(), samples);
        AddRequestMetrics(methods, samples);
        tls->AddMetrics(samples);
        guard->AddMetrics(samples);
      },
      [&node](bool) { return (*node)->WhyNotReady(); });
  monitoring.Protect(guard->MonitoringProtection());
  inspection.SetMonitoring(monitoring);
  std::unique_ptr<HttpServer> http;
  // No task may run while the objects above are destroyed, also after an error.
  const absl::Cleanup stop_threads = [&] {
    guard->Stop();
    for (ThreadExecutor* each :
         {&executor, &storage_executor, &snapshot_executor, &planning_executor})
      each->Stop();
  };
  ASSIGN_OR_RETURN(http, ServeMonitoring(config.http_listener, config.requires_http, monitoring,
                                         tls->OptionsFor(kHttpListener)));

  LOG(INFO) << "Controller " << config.node_id << " of cluster " << opened.identity.cluster_id
            << ", directory " << opened.identity.directory_id;
  AnnounceAndWait(*server, signals);
  return absl::OkStatus();
}

}  // namespace
}  // namespace conclave::controller

int main(int argc, char** argv) {
  return conclave::ServerMain(
      argc, argv,
      {.name = "conclave-controller",
       .description =
           "conclave-controller: a member of the quorum that stores the metadata of a Conclave "
           "cluster.\n"
           "Format its data directory once with 'conclave node format-directory --role "
           "controller'.",
       .example = {{"node.id", "1"}, {"data.dir", "/var/lib/conclave/controller"}},
       .schema = conclave::ControllerSettings(),
       .check = conclave::controller::Check,
       .run = conclave::controller::Run});
}
