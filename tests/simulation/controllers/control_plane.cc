#include "tests/simulation/controllers/control_plane.h"

#include <glog/logging.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_url.h"
#include "common/network/bucket/connection/bucket_connection.h"
#include "controller/core/recovery/recovered_metadata.h"
#include "raft/core/voter_set.h"
#include "raft/storage/snapshot_codec.h"
#include "tests/simulation/controllers/sim_certificates.h"

namespace conclave::control_sim {
namespace {

constexpr size_t kImagesKept = 64;
constexpr char kDataDir[] = "data";

Endpoint EndpointOf(int node) {
  return {ControlPlane::NameOf(node),
          static_cast<uint16_t>(node < ControlPlane::kControllers ? 7300 : 7400)};
}

DirectoryId DirectoryOf(int node, uint64_t disk = 0, uint64_t generation = 0) {
  return DirectoryId::FromRandom(static_cast<uint64_t>(node + 1) + 100 * disk, 3 + generation);
}

raft::VoterSet Voters() {
  std::vector<raft::VoterSet::Member> members;
  for (int i = 0; i < ControlPlane::kControllers; ++i) {
    members.push_back({{NodeId(i), DirectoryOf(i)}, ToString(EndpointOf(i))});
  }
  return *raft::VoterSet::Of(std::move(members));
}

ControllerConfig ConfigOfController(int node, const ControlPlane::Options& options) {
  ControllerConfig config;
  config.node_id = NodeId(node);
  config.listener = EndpointOf(node);
  config.heartbeat_interval = Duration::Milliseconds(200);
  config.election_timeout_min = Duration::Milliseconds(500);
  config.election_timeout_max = Duration::Milliseconds(1000);
  config.broker_session_timeout = Duration::Seconds(6);
  config.broker_session_grace = Duration::Milliseconds(200);
  config.leader_balance_interval = options.leader_balance_interval;
  config.balance = options.balance;
  config.power_loss_election_wait = options.power_loss_election_wait;
  config.demotion = options.demotion;
  config.data_dir = kDataDir;
  config.snapshot_bytes = options.snapshot_bytes;
  config.retained_entries = options.retained_entries;
  return config;
}

class SimConnection : public bucket::BucketConnection {
 public:
  explicit SimConnection(bucket::Bucket& store) : store_(store) {}
  bucket::Bucket& for_reads() override { return store_; }
  bucket::Bucket& for_writes() override { return store_; }

 private:
  bucket::Bucket& store_;
};

BrokerConfig ConfigOfBroker(int node, const ControlPlane::Options& options) {
  BrokerConfig config;
  config.bucket.allowed = {"/bucket"};
  config.broker_id = BrokerId(node);
  if (options.racks > 0) config.rack = ControlPlane::RackName(node % options.racks);
  config.listener = EndpointOf(node);
  config.heartbeat_interval = Duration::Milliseconds(500);
  config.initial_rebalance_delay = Duration::Milliseconds(500);
  config.consumer_heartbeat_interval = Duration::Seconds(1);
  config.replica_lag_time_max = options.replica_lag_time_max;
  config.file_delete_delay = Duration::Seconds(60);
  config.retention_check_interval = options.retention_check_interval;
  config.free_bytes_min = options.free_bytes_min;
  config.tail_bytes = options.tail_bytes;
  config.first_producer_epoch = options.first_producer_epoch;
  config.compaction_check_interval = options.compaction.check_interval;
  config.compaction_key_bytes = options.compaction.key_bytes;
  config.compaction_bytes_per_second = options.compaction.bytes_per_second;
  for (int i = 0; i < ControlPlane::kControllers; ++i) config.controllers.push_back(EndpointOf(i));
  return config;
}

std::string ToText(MetadataPosition position) {
  return "(term " + ToString(position.term) + ", index " + ToString(position.index) + ")";
}

}  // namespace

ControlPlane::ControlPlane(const Random& random, const Options& options)
    : random_(random),
      disk_random_(random.Fork("disks")),
      options_(options),
      wire_(new SimWire(scheduler_, random.Fork("wire"), options.wire)),
      network_(std::make_unique<MemoryNetwork>(std::unique_ptr<Wire>(wire_))) {
  wire_->SetBreakStreams(
      [this](const std::string& a, const std::string& b) { network_->BreakStreams(a, b); });
  hosts_.resize(static_cast<size_t>(kControllers + options.brokers));
  for (int node = 0; node < nodes(); ++node) {
    host(node).clock = std::make_unique<SimClock>(scheduler_);
    if (node < kControllers) {
      host(node).disk = std::make_unique<SimRaftDisk>(raft::FormatInitialVoters(Voters()));
    }
    host(node).source_network =
        std::make_unique<SimSourceNetwork>(*network_, "link-" + std::to_string(node));
    host(node).endpoint = EndpointOf(node);
    host(node).release = options.release;
    host(node).producer_id_expiration = options.producer_id_expiration;
    host(node).is_retired = node >= nodes() - options.spare_brokers;
    for (size_t i = 0; i < kMaxDisks; ++i) {
      SimDisk& disk = host(node).disks[i];
      disk.path = kDataDir + (i == 0 ? "" : std::to_string(i + 1));
      disk.id = DirectoryOf(node, i);
      disk.is_used = std::cmp_less(i, node < kControllers ? 1 : options.directories);
      NewFileSystem(node, disk);
    }
  }
  for (int node = 0; node < nodes(); ++node) Start(node);
  admin_transport_ = network_->Join("admin");
  client::AdminClient::Options admin_options;
  for (int node = nodes(); node-- > 0;) {
    admin_options.bootstrap.push_back(ToString(EndpointOf(node)));
  }
  admin_options.timeout = Duration::Seconds(15);
  admin_options.attempt_timeout = Duration::Seconds(3);
  admin_client_ = std::make_unique<client::AdminClient>(admin_options, *admin_transport_,
                                                        admin_executor_, random.Fork("topic ids"));
  admin_ = std::make_unique<AdminWorkload>(
      admin_executor_, *admin_client_, random.Fork("admin"),
      [this](const std::string& what) { Break(what); },
      [this](const std::string& what) { WriteTrace(what); });
}

ControlPlane::~ControlPlane() {
  for (int node = 0; node < nodes(); ++node) {
    if (IsUp(node)) Crash(node);
  }
  admin_executor_.Stop();
}

std::string ControlPlane::NameOf(int node) {
  return (node < kControllers ? "controller-" : "broker-") + std::to_string(node);
}

std::string ControlPlane::EndpointTextOf(int node) { return ToString(EndpointOf(node)); }

std::vector<std::string> ControlPlane::BrokerEndpoints() const {
  std::vector<std::string> endpoints;
  for (int node = kControllers; node < nodes(); ++node) endpoints.push_back(EndpointTextOf(node));
  return endpoints;
}

void ControlPlane::RunFor(Duration duration) {
  const MonotonicTime end = scheduler_.now() + duration;
  // Adds an event at the end, so that the time reaches it.
  const auto over = std::make_shared<bool>(false);
  scheduler_.At(end, [over] { *over = true; });
  while (!*over && violation_.empty() && scheduler_.RunOne()) CheckAll();
}

void ControlPlane::Break(const std::string& what) {
  if (!violation_.empty()) return;
  violation_ = what;
  WriteTrace("VIOLATED: " + what);
}

void ControlPlane::WriteTrace(const std::string& what) {
  if (options_.text == nullptr) return;
  *options_.text << scheduler_.now() << " " << options_.trace_prefix << what << "\n";
}

void ControlPlane::Start(int node) {
  Host& h = host(node);
  CHECK(!IsUp(node));
  if (h.is_retired) return;
  WriteTrace("start " + NameOf(node));
  ++h.starts;
  h.seen = MetadataPosition();
  h.may_fail = false;
  h.stopping = false;
  h.transport = network_->Join(NameOf(node));
  h.executor = std::make_unique<SimExecutor>(scheduler_, *h.clock);
  h.gate = std::make_shared<security::NodeGate>(security::NodeGate::Options{
      options_.is_secured ? SecurityConfig::Mode::kEnforced : SecurityConfig::Mode::kOpen,
      cluster_id(), *h.executor});
  if (node < kControllers) {
    StartController(node);
  } else {
    StartBroker(node);
  }
}

void ControlPlane::Retire(int broker) {
  WriteTrace("retire " + NameOf(broker));
  if (IsUp(broker)) Kill(broker);
  host(broker).is_retired = true;
}

void ControlPlane::Revive(int broker) {
  if (std::exchange(host(broker).is_removed, false)) {
    for (int disk = 0; disk < kMaxDisks; ++disk) ReplaceDisk(broker, disk);
  }
  host(broker).is_retired = false;
  Start(broker);
}

void ControlPlane::HangDisk(int node, Duration duration, int disk) {
  WriteTrace("disk " + std::to_string(disk) + " of " + NameOf(node) + " hangs for " +
             std::to_string(duration.milliseconds()) + " ms");
  host(node).disks[static_cast<size_t>(disk)].hangs_until = scheduler_.now() + duration;
}

void ControlPlane::FreezeDisk(int broker, Duration duration, int number) {
  HangDisk(broker, duration, number);
  const SimDisk& disk = host(broker).disks[static_cast<size_t>(number)];
  for (SimExecutor* shard : disk.shard_executors) shard->Pause();
  scheduler_.After(duration, [this, broker, &disk] {
    for (SimExecutor* shard : disk.shard_executors) {
      if (!IsPaused(broker)) shard->Resume();
    }
  });
}

void ControlPlane::ReplaceDisk(int broker, int disk) {
  WriteTrace("replace disk " + std::to_string(disk) + " of " + NameOf(broker));
  const auto index = static_cast<size_t>(disk);
  host(broker).disks[index].Replace(DirectoryOf(broker, index, host(broker).starts));
}

void ControlPlane::RepairDisks() {
  for (Host& each : hosts_) {
    for (SimDisk& disk : each.disks) {
      disk.fs->SetCapacity(std::numeric_limits<uint64_t>::max());
      disk.fs->FailAppendsTo("");
      disk.slowness = Duration();
    }
  }
}

int ControlPlane::DiskWith(int broker, const broker::Replica& replica) const {
  const auto& disks = host(broker).disks;
  return static_cast<int>(
      std::ranges::find(disks, ParentPath(replica.log().directory()), &SimDisk::path) -
      disks.begin());
}

std::vector<broker::ReplicaManager*> ControlPlane::ShardsOf(int node) {
  std::vector<broker::ReplicaManager*> shards;
  for (broker::DataDirectoryManager& directory : BrokerAt(node).shards().directories()) {
    for (broker::DataDirectoryManager::Member& member : directory.members()) {
      if (directory.failure().ok()) shards.push_back(&member.shard->replicas());
    }
  }
  return shards;
}

broker::ReplicaManager& ControlPlane::ShardOf(int node, const PartitionId& id) {
  const std::vector<broker::Shard*>& shards = BrokerAt(node).shards().shards();
  const Partition* partition = ImageOf(node).FindPartition(id);
  broker::ReplicaManager* other = &shards.front()->replicas();
  for (broker::Shard* shard : shards) {
    broker::ReplicaManager& replicas = shard->replicas();
    if (replicas.scope().IsAssigned(id, partition)) return replicas;
    if (replicas.Find(id) != nullptr) other = &replicas;
  }
  return *other;
}

std::unique_ptr<SimExecutor> ControlPlane::SlowDisk(int node, const SimDisk& disk) {
  SimExecutor::Options slow_disk;
  slow_disk.duration = [this, &disk] {
    const Duration hang = disk.hangs_until - scheduler_.now();
    if (hang > Duration()) return hang;
    const Duration max =
        disk_random_.Chance(options_.disks.slow) ? options_.disks.slow_max : options_.disks.max;
    return disk.slowness + Duration::Nanoseconds(disk_random_.Between(
                               options_.disks.min.nanoseconds(), max.nanoseconds()));
  };
  return std::make_unique<SimExecutor>(scheduler_, *host(node).clock, slow_disk);
}

void ControlPlane::StartController(int node) {
  Host& h = host(node);
  h.storage_executor = SlowDisk(node, h.disks[0]);
  h.background_executor = SlowDisk(node, h.disks[0]);
  ControllerConfig config = ConfigOfController(node, options_);
  // The other controllers keep running with the addresses that they had at their own start.
  for (int other = 0; other < kControllers; ++other)
    config.bootstrap.push_back({NodeId(other), host(other).endpoint});
  const Identity identity{NodeRole::kController, node, cluster_id(), DirectoryIdOf(node)};
  auto made = controller::ControllerNode::Create(
      config, identity, h.disk->state(), h.disk->NewStorage(),
      {.transport = *h.transport,
       .executor = *h.executor,
       .storage_executor = *h.storage_executor,
       .snapshot_executor = *h.background_executor,
       .planning_executor = *h.executor,
       .fs = DiskOf(node),
       .random = random_.Fork(NameOf(node) + "#" + std::to_string(h.starts)),
       .on_fatal = [this, node](const absl::Status& why) { Failed(node, why); },
       .gate = h.gate,
       .release = h.release});
  if (!made.ok()) return Break(NameOf(node) + " does not start: " + Describe(made.status()));
  h.controller = *std::move(made);
  if (RaftOf(node).lacks_snapshot() && !h.has_damaged_snapshots)
    Break(NameOf(node) + " has removed entries that no durable snapshot covers");
  MethodTable methods(h.gate);
  h.controller->AddMethods(methods);
  h.server = *h.transport->Listen(ToString(h.endpoint),
                                  WithCertificates(methods.ServerMethods(), cluster_id()));
  h.executor->Post([raw = h.controller.get(), at = h.endpoint] { raw->Start(ToString(at)); });
}

broker::ShardSet::Setup ControlPlane::StartDisks(int node) {
  Host& h = host(node);
  Random random = random_.Fork("shards of " + NameOf(node) + "#" + std::to_string(h.starts));
  const auto fast = [this, &h] { return std::make_unique<SimExecutor>(scheduler_, *h.clock); };
  broker::ShardSet::Setup setup;
  setup.journal = {.min_file_bytes = options_.journal_file_bytes,
                   .max_file_bytes = 4 * options_.journal_file_bytes};
  for (SimDisk& disk : h.disks) {
    if (!disk.is_used) continue;
    disk.watched_fs = std::make_unique<WatchedFileSystem>(
        *disk.fs, [this, node](const char* operation, const std::string& path) {
          CheckBlockingCall(node, operation, path);
        });
    const auto shards = static_cast<int>(random.Between(options_.min_shards, options_.max_shards));
    setup.directories.push_back(disk.Start(shards, fast, [&] { return SlowDisk(node, disk); }));
    // The paths are in the metadata, so a run must not depend on where it was started.
    setup.directories.back().working_directory = "/";
  }
  for (int i = 0; i < 2; ++i) setup.routers.push_back(h.routers.emplace_back(fast()).get());
  return setup;
}

void ControlPlane::StartBroker(int node) {
  Host& h = host(node);
  BrokerConfig config = ConfigOfBroker(node, options_);
  config.producer_id_expiration = h.producer_id_expiration;
  auto made = broker::BrokerNode::Create(
      config, cluster_id(),
      {.transport = *h.transport,
       .executor = *h.executor,
       .shards = StartDisks(node),
       .random = random_.Fork(NameOf(node) + "#" + std::to_string(h.starts)),
       .on_fatal = [this, node](const absl::Status& why) { Failed(node, why); },
       .on_serving =
           [this, node](bool serving) {
             WriteTrace(NameOf(node) + (serving ? " is active" : " is fenced"));
             host(node).serving = serving;
           },
       .gate = h.gate,
       .release = h.release,
       .open_bucket = [this](const bucket::BucketUrl&,
                             bool) -> std::unique_ptr<bucket::BucketConnection> {
         return std::make_unique<SimConnection>(bucket_);
       },
       .source_network = h.source_network.get(),
       .write_secret = WriteFileAtomically});
  if (!made.ok()) return Break(NameOf(node) + " does not start: " + Describe(made.status()));
  h.broker = *std::move(made);
  ObserveReplicas(node);
  MethodTable methods(h.gate);
  h.broker->AddMethods(methods);
  h.server = *h.transport->Listen(ToString(EndpointOf(node)),
                                  WithCertificates(methods.ServerMethods(), cluster_id()));
  Endpoint advertised = EndpointOf(node);
  if (node == options_.broker_with_wrong_address) ++advertised.port;
  std::vector<v1::BrokerListener> listeners;
  if (options_.has_kafka_listeners) {
    h.kafka = std::make_unique<SimKafkaListener>(NameOf(node), BrokerId(node), std::move(methods),
                                                 *h.broker, *h.gate, *h.transport, *h.executor);
    listeners.push_back(h.kafka->Registration());
  }
  h.executor->Post([raw = h.broker.get(), advertised, listeners] {
    raw->Start(ToString(advertised), listeners);
  });
}

void ControlPlane::CheckBlockingCall(int node, const char* operation, const std::string& path) {
  // No simulated operator deletes these files. The suffix ".new" marks a temporary copy.
  for (const char* kept : {"/stray/", "/set-aside/", "/given-up."}) {
    if (std::string_view(operation) == "remove" && path.find(kept) != std::string::npos &&
        !path.ends_with(".new"))
      Break(NameOf(node) + " deletes what may be the last copy of records: " + path);
  }
  const Host& h = host(node);
  if (h.broker == nullptr) return;
  for (broker::Shard* shard : h.broker->shards().shards()) {
    if (!shard->executor().IsCurrent() || !shard->replicas().is_serving()) continue;
    Break(NameOf(node) + ": the executor of a shard waits for the disk: " + operation + " " + path);
  }
  for (const auto& router : h.routers) {
    if (router != nullptr && router->IsCurrent())
      Break(NameOf(node) + ": a router waits for the disk: " + operation + " " + path);
  }
}

void ControlPlane::SetReplicaObserver(std::function<void(int, const broker::Replica&)> observer) {
  replica_observer_ = std::move(observer);
  for (int node = kControllers; node < nodes(); ++node) {
    if (IsUp(node)) ObserveReplicas(node);
  }
}

void ControlPlane::ObserveReplicas(int node) {
  if (!replica_observer_) return;
  for (broker::ReplicaManager* shard : ShardsOf(node)) {
    shard->SetReplicaObserver(
        [this, node](const broker::Replica& replica) { replica_observer_(node, replica); });
  }
}

void ControlPlane::Failed(int node, const absl::Status& why) {
  if (CauseOf(why) == v1::Error::BROKER_DECOMMISSIONED && options_.balance.interval > Duration()) {
    scheduler_.After(Duration(), [this, node, life = host(node).starts] {
      if (host(node).starts != life) return;
      host(node).is_removed = true;
      Retire(node);
    });
    return;
  }
  if (is_expected_end_ && is_expected_end_(node, why)) LetFail(node);
  if (!host(node).may_fail) return Break(NameOf(node) + " ended: " + Describe(why));
  WriteTrace(NameOf(node) + " ends: " + Describe(why));
  // Ends the process in a later event, because its own task may be running. The machine may lose
  // power too. Otherwise the next process may still read data that the kernel could not write.
  const bool power = disk_random_.Chance(0.5);
  scheduler_.After(Duration(), [this, node, power, life = host(node).starts] {
    if (!IsUp(node) || host(node).starts != life) return;
    power ? Crash(node) : Kill(node);
  });
}

std::vector<std::unique_ptr<SimExecutor>*> ControlPlane::ExecutorsOf(Host& h) {
  std::vector<std::unique_ptr<SimExecutor>*> executors;
  for (auto* executor : {&h.executor, &h.storage_executor, &h.background_executor}) {
    if (*executor != nullptr) executors.push_back(executor);
  }
  for (std::unique_ptr<SimExecutor>& router : h.routers) executors.push_back(&router);
  for (SimDisk& disk : h.disks) {
    for (std::unique_ptr<SimExecutor>& executor : disk.executors) executors.push_back(&executor);
  }
  return executors;
}

void ControlPlane::Crash(int node) {
  WriteTrace("crash " + NameOf(node));
  End(node);
  for (SimDisk& disk : host(node).disks) disk.fs->Crash(disk_random_);
}

void ControlPlane::Kill(int node) {
  WriteTrace("kill " + NameOf(node));
  End(node);
  for (SimDisk& disk : host(node).disks) disk.fs->KillProcess();
}

void ControlPlane::End(int node) {
  Host& h = host(node);
  network_->Kill(NameOf(node));
  h.source_network->Kill();
  // The disk may have finished a write that it had not reported yet.
  if (h.storage_executor != nullptr && disk_random_.Chance(0.5)) h.storage_executor->RunNext();
  for (SimDisk& disk : h.disks) {
    if (!disk.executors.empty() && disk_random_.Chance(0.5)) disk.executors.front()->RunNext();
  }
  for (std::unique_ptr<SimExecutor>* executor : ExecutorsOf(h)) (*executor)->Stop();
  h.server.reset();
  h.kafka.reset();
  if (h.controller != nullptr)
    snapshots_of_ended_processes_ += RaftOf(node).counters().snapshots_installed;
  h.controller.reset();
  h.broker.reset();
  h.transport.reset();
  for (std::unique_ptr<SimExecutor>* executor : ExecutorsOf(h)) {
    graveyard_.push_back(std::move(*executor));
  }
  h.routers.clear();
  for (SimDisk& disk : h.disks) {
    disk.syncs.reset();
    disk.executors.clear();
    disk.shard_executors.clear();
  }
  h.serving = false;
  h.was_active = false;
}

void ControlPlane::StopBroker(int node) {
  // Like a real process, the broker ignores further signals while it is stopping.
  if (host(node).stopping) return;
  WriteTrace("stop " + NameOf(node));
  host(node).stopping = true;
  host(node).executor->Post([this, node, life = host(node).starts] {
    host(node).broker->Shutdown([this, node, life] {
      host(node).broker->Close([this, node, life](const absl::Status& closed) {
        // A broker that never became active has nothing to close. A broker with a full or hanging
        // disk stops uncleanly.
        if (!closed.ok() && ErrorCodeOf(closed) != v1::NOT_READY &&
            ErrorCodeOf(closed) != v1::OUT_OF_RESOURCES &&
            ErrorCodeOf(closed) != v1::REQUEST_TIMED_OUT && !host(node).may_fail) {
          Break(NameOf(node) + " does not close: " + Describe(closed));
        }
        // After a clean stop a power loss changes nothing. Otherwise only the process has ended;
        // the caller decides whether data is lost too.
        // The broker has not synced a disk that is not mounted.
        const bool power =
            closed.ok() && std::ranges::all_of(host(node).disks, &SimDisk::is_mounted);
        scheduler_.After(Duration(), [this, node, life, power] {
          if (!IsUp(node) || host(node).starts != life) return;
          power ? Crash(node) : Kill(node);
        });
      });
    });
  });
}

void ControlPlane::Pause(int node) {
  WriteTrace("pause " + NameOf(node));
  for (std::unique_ptr<SimExecutor>* executor : ExecutorsOf(host(node))) (*executor)->Pause();
}

void ControlPlane::Resume(int node) {
  if (!IsPaused(node)) return;
  WriteTrace("resume " + NameOf(node));
  for (std::unique_ptr<SimExecutor>* executor : ExecutorsOf(host(node))) (*executor)->Resume();
}

void ControlPlane::FailDisk(int controller, bool written) {
  WriteTrace("the disk of " + NameOf(controller) + " will fail");
  host(controller).may_fail = true;
  host(controller).disk->FailNext(written);
}

void ControlPlane::NewFileSystem(int node, SimDisk& disk) {
  disk.fs = std::make_unique<SimFileSystem>(
      SimFileSystem::Options{.zero_tails = options_.zero_tails, .clock = host(node).clock.get()});
  CHECK(CreateDirectories(*disk.fs, disk.path).ok());
}

void ControlPlane::MoveController(int node) {
  ++host(node).endpoint.port;
  WriteTrace(NameOf(node) + " moves to " + ToString(host(node).endpoint));
}

void ControlPlane::WipeController(int node) {
  WriteTrace("wipe " + NameOf(node));
  Host& h = host(node);
  h.disks[0].id = DirectoryOf(node, 0, h.starts);
  h.disk = std::make_unique<SimRaftDisk>(raft::RecoveredState());
  h.has_damaged_snapshots = false;
  NewFileSystem(node, h.disks[0]);
}

void ControlPlane::DamageSnapshots(int node, bool all) {
  WriteTrace("damage snapshots of " + NameOf(node));
  host(node).has_damaged_snapshots = true;
  const std::string folder = JoinPath(kDataDir, kSnapshotDirectoryName);
  const auto files = DiskOf(node).List(folder).value_or(std::vector<DirectoryEntry>());
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    if (!file->name.ends_with(".snapshot")) continue;
    DiskOf(node).FlipBits(JoinPath(folder, file->name), disk_random_.Below(file->size));
    if (!all) return;
  }
}

void ControlPlane::RecoverQuorum(int node, const MetadataImage& source) {
  WipeController(node);
  const MetadataPosition position{newest_.index + 1'000'000, newest_.term + 100};
  const auto contents =
      controller::RecoverMetadata(source, QuorumId::FromRandom(position.index.value(), 4), position,
                                  host(node).clock->WallNow());
  const auto voters =
      raft::VoterSet::Of({{{NodeId(node), DirectoryIdOf(node)}, ""}}, /*changed=*/true);
  const raft::Snapshot snapshot{
      {{position.term, position.index}, *voters},
      std::make_shared<const std::string>(contents->ToSnapshot().SerializeAsString())};
  CHECK(SnapshotDirectory(DiskOf(node), kDataDir).Save(raft::ToFile(snapshot)).ok());
}

uint64_t ControlPlane::snapshots_installed() const {
  uint64_t count = snapshots_of_ended_processes_;
  for (int node = 0; node < kControllers; ++node) {
    if (host(node).controller != nullptr) count += RaftOf(node).counters().snapshots_installed;
  }
  return count;
}

void ControlPlane::StepWallClock(int node, Duration step) {
  has_stepped_clocks_ = true;
  host(node).clock->StepWall(step);
}

const MetadataImage& ControlPlane::ImageOf(int node) const {
  const Host& h = host(node);
  return node < kControllers ? h.controller->committed() : h.broker->image();
}

int ControlPlane::Active() const {
  int active = -1;
  for (int node = 0; node < kControllers; ++node) {
    if (!IsUp(node) || !host(node).controller->IsActive()) continue;
    if (active >= 0) return -1;
    active = node;
  }
  return active;
}

std::string ControlPlane::WhyNotWhole() const {
  for (int node = 0; node < nodes(); ++node) {
    if (!IsUp(node) && !IsRetired(node)) return NameOf(node) + " is down";
  }
  const int active = Active();
  if (active < 0) return "no single controller is active";
  for (int node = 0; node < kControllers; ++node) {
    const raft::VoterSet::Member member{{NodeId(node), DirectoryIdOf(node)},
                                        ToString(host(node).endpoint)};
    const auto* voter = RaftOf(active).log().voters().Find(NodeId(node));
    if (voter == nullptr || *voter != member)
      return "the voters lack the directory or the address of " + NameOf(node);
  }
  const MetadataImage& image = ImageOf(active);
  for (int node = 0; node < nodes(); ++node) {
    if (IsRetired(node)) continue;
    if (node >= kControllers) {
      if (!IsServing(node)) return NameOf(node) + " does not take part";
      const Broker* broker = image.FindBroker(BrokerId(node));
      if (broker == nullptr) return NameOf(node) + " is not registered";
      if (broker->fenced) return NameOf(node) + " is fenced";
    }
    if (ImageOf(node).position() != image.position()) {
      return NameOf(node) + " has metadata at " + ToText(ImageOf(node).position()) + ", " +
             NameOf(active) + " at " + ToText(image.position());
    }
    if (!(ImageOf(node) == image)) return NameOf(node) + " has other metadata";
  }
  return "";
}

void ControlPlane::CheckAll() {
  for (int node = 0; node < nodes(); ++node) {
    if (IsUp(node)) CheckNode(node);
  }
}

void ControlPlane::CheckNode(int node) {
  Host& h = host(node);
  if (node < kControllers) {
    if (h.controller == nullptr) return;
    if (!h.disk->violation().empty()) Break(NameOf(node) + ": " + h.disk->violation());
    const bool active = h.controller->IsActive();
    if (active && !h.was_active) {
      ++activations_;
      WriteTrace(NameOf(node) + " is active");
      if (observer_ != nullptr) observer_->OnActive(node, h.controller->term());
    }
    h.was_active = active;
  }
  const MetadataImage& image = ImageOf(node);
  if (image.position() == h.seen) return;
  if (image.position().index <= h.seen.index || image.position().term < h.seen.term) {
    return Break("metadata of " + NameOf(node) + " returned from " + ToText(h.seen) + " to " +
                 ToText(image.position()));
  }
  h.seen = image.position();
  if (observer_ != nullptr) observer_->OnImage(node, image);
  const auto known = committed_.find(h.seen.index);
  if (known != committed_.end()) {
    if (known->second.position() != h.seen || !(known->second == image)) {
      Break("two histories: " + NameOf(node) + " has other metadata at " + ToText(h.seen));
    }
    return;
  }
  // Nodes that were behind catch up with images that others have already shown, or skip some of
  // them.
  if (h.seen.index <= newest_.index) return;
  if (node >= kControllers) {
    return Break(NameOf(node) + " has metadata at " + ToText(h.seen) +
                 " that no controller has shown as committed");
  }
  if (h.seen.term < newest_.term) Break("terms of committed metadata fell");
  newest_ = h.seen;
  ++commits_seen_;
  if (const absl::Status good = controller::CheckImage(image); !good.ok()) {
    Break("the image at " + ToText(h.seen) + ": " + std::string(good.message()));
  }
  if (const absl::Status good = history_.Observe(image); !good.ok()) {
    Break("the history at " + ToText(h.seen) + ": " + std::string(good.message()));
  }
  committed_.emplace(h.seen.index, image);
  if (committed_.size() > kImagesKept) committed_.erase(committed_.begin());
}

}  // namespace conclave::control_sim
