// The program conclave-broker: keeps partitions and serves clients.
#include <glog/logging.h>
#include <sched.h>
#include <sys/resource.h>

#include <deque>
#include <filesystem>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "broker/partition/disk/sync_pool.h"
#include "broker/server/broker_node.h"
#include "broker/server/listeners/listeners.h"
#include "broker/server/metrics/broker_metrics.h"
#include "broker/server/metrics/partition_metrics.h"
#include "broker/server/metrics/topic_series.h"
#include "common/clock/system_clock.h"
#include "common/config/broker_config.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/executor/thread_executor.h"
#include "common/fs/posix_file_system.h"
#include "common/identity/identity.h"
#include "common/metrics/monitoring.h"
#include "common/metrics/node_metrics.h"
#include "common/metrics/process_metrics.h"
#include "common/process/process.h"
#include "common/process/server_main.h"
#include "common/random/entropy.h"
#include "common/rpc/request_metrics.h"
#include "common/security/node/security_runtime.h"
#include "common/tls/node/node_tls.h"
#include "common/transport/grpc_input_limits.h"
#include "common/transport/grpc_log.h"
#include "common/transport/grpc_transport.h"

namespace conclave::broker {
namespace {

// Equals the default session timeout. If the broker stops without the controller's permission, the
// controller fences it after this time anyway.
constexpr Duration kShutdownTimeout = Duration::Seconds(6);

// Lets other threads go first while the processors are busy. The thread still gets about a tenth of
// the time that one of them gets. If the kernel refuses this, the thread keeps its priority.
void LowerThreadPriority() {
  const sched_param none = {};
  const bool is_lowered = sched_setscheduler(0, SCHED_BATCH, &none) == 0 &&
                          setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + 10) == 0;
  PLOG_IF(WARNING, !is_lowered) << "cannot lower the priority of a thread that reads old records";
}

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

// Closes the logs and writes the clean-stop marker. Without the marker the next start recovers all
// logs, as after a crash.
void CloseLogs(BrokerNode& node) {
  auto closed = std::make_shared<std::promise<absl::Status>>();
  std::future<absl::Status> result = closed->get_future();
  node.Close([closed](const absl::Status& status) { closed->set_value(status); });
  if (const absl::Status status = result.get(); !status.ok()) {
    LOG(WARNING) << "the stop is not clean, so the next start recovers all logs: "
                 << Describe(status);
  }
}

Monitoring MonitoringOf(BrokerNode& node, const MethodTable& methods, const PosixFileSystem& fs,
                        const std::string& data_dir, Listeners& listeners, const NodeTls& tls,
                        const security::SecurityRuntime& guard, Executor& executor,
                        Executor& partitions, Executor& kafka) {
  const auto series = std::make_shared<TopicSeries>(kMaxTopicSeries);
  return {{{executor, [&node](MetricSamples& samples) { node.AddMetrics(samples); }},
           {partitions, [data_dir](MetricSamples& samples) { AddDiskSize(data_dir, samples); },
            [&node, &partitions, series](MetricSamples& samples, std::function<void()> done) {
              AddBrokerMetrics(node.replicas(), *series, partitions, samples,
                               [&node, &samples, done = std::move(done)] {
                                 node.AddGroupMetrics(samples, done);
                               });
            },
            [&node, &partitions](const std::string& topic, MetricSamples& samples,
                                 std::function<void()> done) {
              AddPartitionMetrics(node.replicas(), topic, partitions, samples, std::move(done));
            }},
           {kafka, [&listeners](MetricSamples& samples) { listeners.AddMetrics(samples); }}},
          [&methods, &fs, &tls, &guard,
           listener = listeners.default_server().endpoint()](MetricSamples& samples) {
            AddProcessMetrics(samples);
            AddNodeMetrics(listener, samples);
            AddSyncMetrics("partition", fs.sync_durations(), samples);
            AddRequestMetrics(methods, samples);
            tls.AddMetrics(samples);
            guard.AddMetrics(samples);
          },
          [&node](bool in_sync) { return node.WhyNotReady(in_sync); }};
}

// Returns 0 if the size is not known.
uint64_t DiskSizeOf(const std::string& directory) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(directory, error);
  return error ? 0 : space.capacity;
}

absl::Status Run(const Settings& settings, const TerminationSignals& signals) {
  ASSIGN_OR_RETURN(auto config, MakeBrokerConfig(settings));
  PosixFileSystem fs;
  ASSIGN_OR_RETURN(auto identity,
                   OpenIdentity(fs, config.data_dir, NodeRole::kBroker, config.broker_id.value()));
  auto lock = LockDirectory(fs, config.data_dir);
  if (!lock.ok()) return lock.status();
  fs.TieBootIdTo(config.data_dir);
  LogGrpcErrors();
  RETURN_IF_ERROR(CheckGrpcInputLimits());
  const NodeName name{identity.cluster_id, NodeRole::kBroker, config.broker_id.value()};
  ASSIGN_OR_RETURN(const auto tls, NodeTls::Create(config.security, name, ListenersOf(config)));

  const SystemClock clock;
  ASSIGN_OR_RETURN(const auto guard,
                   security::SecurityRuntime::Start(config.security, name, config.data_dir, clock));
  ThreadExecutor executor(clock, {.name = "broker", .takes_lent_threads = true});
  ThreadExecutor partitions(clock, {.name = "partitions", .takes_lent_threads = true});
  ThreadExecutor kafka(clock, {.name = "kafka", .takes_lent_threads = true});
  ThreadExecutor background(clock, {.name = "background"});
  std::deque<ThreadExecutor> read_threads;
  std::vector<Executor*> readers;
  for (int i = 0; i < config.read_threads; ++i) {
    readers.push_back(&read_threads.emplace_back(
        clock, ThreadExecutor::Options{.name = "read-" + std::to_string(i)}));
    // The first thread serves reads for which producers wait.
    if (i > 0) readers.back()->Post(LowerThreadPriority);
  }
  ThreadExecutor append_files(clock, {.name = "files-append"});
  ThreadExecutor removal_files(clock, {.name = "files-remove"});
  ThreadExecutor other_files(clock, {.name = "files-other"});
  // Declared after the executors, because its callbacks run on them until it is destroyed.
  GrpcTransport transport(tls->client_security());
  std::optional<SyncPool> syncs(std::in_place, config.sync_threads);
  Listeners* health = nullptr;
  auto created =
      BrokerNode::Create(config, identity,
                         {.transport = transport,
                          .executor = executor,
                          .partitions = partitions,
                          .background = background,
                          .fs = fs,
                          .syncs = *syncs,
                          .readers = readers,
                          .file_workers = {&append_files, &removal_files, &other_files},
                          .random = Random(EntropySeed()),
                          .on_fatal = [](const absl::Status& why) { EndProcess(why); },
                          .on_serving = [&health](bool serving) { health->SetServing(serving); },
                          .disk_total_bytes = DiskSizeOf(config.data_dir),
                          .gate = guard->gate(),
                          .describe_security =
                              [&](v1::NodeSecurity& described) {
                                tls->Describe(described);
                                guard->Describe(described);
                              }});
  if (!created.ok()) return created.status();
  BrokerNode& node = **created;
  MethodTable methods;
  node.AddMethods(methods);
  Listeners listeners(config, methods, node.addresses(), transport, *tls, *guard->gate(), kafka);
  health = &listeners;
  std::optional<Monitoring> monitoring;
  std::unique_ptr<HttpServer> http;
  // No task may run while the objects above are destroyed, also after an error.
  const absl::Cleanup stop_threads = [&] {
    guard->Stop();
    for (ThreadExecutor* each : {&kafka, &executor, &partitions, &background}) each->Stop();
    for (ThreadExecutor& reader : read_threads) reader.Stop();
    for (ThreadExecutor* worker : {&append_files, &removal_files, &other_files}) worker->Stop();
    // If the broker stops during its recovery, these threads are still opening logs.
    syncs.reset();
    http.reset();
  };
  RETURN_IF_ERROR(listeners.Start());
  monitoring.emplace(MonitoringOf(node, methods, fs, config.data_dir, listeners, *tls, *guard,
                                  executor, partitions, kafka));
  monitoring->Protect(guard->MonitoringProtection());
  ASSIGN_OR_RETURN(http, ServeMonitoring(config.http_listener, config.requires_http, *monitoring,
                                         tls->OptionsFor(kHttpListener)));
  const std::string endpoint =
      AdvertisedEndpoint(config.advertised_listener, listeners.default_server());
  executor.Post([&node, &listeners, endpoint] { node.Start(endpoint, listeners.further()); });
  LOG(INFO) << "broker " << config.broker_id << " of cluster " << identity.cluster_id
            << " starts with the data directory " << config.data_dir << " (id "
            << identity.directory_id << ")";
  AnnounceAndWait(listeners.default_server(), signals);
  MoveLeaderships(node, executor);
  CloseLogs(node);
  return absl::OkStatus();
}

}  // namespace
}  // namespace conclave::broker

int main(int argc, char** argv) {
  return conclave::ServerMain(
      argc, argv,
      {.name = "conclave-broker",
       .description =
           "conclave-broker: keeps a Conclave cluster's partitions and serves its clients.\n"
           "Format its data directory once with 'conclave storage format --role broker'.",
       .example = {{"broker.id", "1"},
                   {"data.dir", "/var/lib/conclave/broker"},
                   {"controllers", "c1:7300,c2:7300,c3:7300"}},
       .schema = conclave::BrokerSettings(),
       .run = conclave::broker::Run});
}
