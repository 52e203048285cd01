#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_CONTROL_PLANE_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_CONTROL_PLANE_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "broker/partition/lifecycle/compactor.h"
#include "broker/partition/testing/executor_syncs.h"
#include "broker/server/broker_node.h"
#include "client/admin/admin_client.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/data/config/balance_config.h"
#include "common/data/config/demotion_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/network/bucket/testing/sim_bucket.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "common/testing/sim/sim_wire.h"
#include "controller/core/invariants.h"
#include "controller/server/controller_node.h"
#include "tests/simulation/controllers/admin_workload.h"
#include "tests/simulation/controllers/sim_disk.h"
#include "tests/simulation/controllers/sim_kafka_listener.h"
#include "tests/simulation/controllers/sim_raft_disk.h"
#include "tests/simulation/controllers/sim_source_network.h"
#include "tests/simulation/controllers/watched_file_system.h"

namespace conclave::control_sim {

// The range from which the duration of each sync is chosen.
struct DiskSpeed {
  Duration min = Duration::Microseconds(200);
  Duration max = Duration::Milliseconds(5);
  double slow = 0;
  Duration slow_max = Duration::Milliseconds(800);
};

// Three controllers, some brokers and an administrator, with the real code in virtual time. Checks
// the invariants after every event, and keeps the first violation.
class ControlPlane {
 public:
  static constexpr int kControllers = 3;
  static constexpr int kMaxDisks = 3;
  // The only URL that the brokers allow.
  static constexpr char kBucketUrl[] = "file:///bucket";

  struct Options {
    int brokers = 3;
    // The last brokers begin as retired; see Retire().
    int spare_brokers = 0;
    // The brokers get this many racks in turn. 0: they have no racks.
    int racks = 0;
    BalanceConfig balance{.interval = Duration()};
    // The number of directories with which each broker begins.
    int directories = 1;
    // At each start, a broker draws the number of shards of each directory from this range.
    int min_shards = 1;
    int max_shards = 1;
    SimWire::Options wire{};
    DiskSpeed disks{};
    // For brokers. See SimFileSystem::Options.
    double zero_tails = 0;
    // For brokers.
    Duration retention_check_interval = Duration::Seconds(60);
    broker::Compactor::Options compaction{.key_bytes = 64 << 10};
    // Zero means never.
    Duration leader_balance_interval{};
    Duration power_loss_election_wait = Duration::Seconds(30);
    DemotionConfig demotion = {};
    // How much of their logs brokers keep in memory. The default is small, so that they also read
    // from disks.
    size_t tail_bytes = 512;
    // The smallest size of a broker's journal files. Small files are reused often. 0: no journal.
    uint64_t journal_file_bytes = 32 << 10;
    // A leader removes a follower from the ISR after it has not caught up for this time.
    Duration replica_lag_time_max = Duration::Seconds(10);
    // Brokers refuse records while their disks have fewer free bytes.
    uint64_t free_bytes_min = 0;
    // This broker advertises an address at which nobody listens. -1: no broker does.
    int broker_with_wrong_address = -1;
    // Controllers write a snapshot after this many bytes of entries, and keep this many entries
    // before it. The defaults are small, so that controllers and brokers often need snapshots.
    uint64_t snapshot_bytes = 2000;
    uint64_t retained_entries = 5;
    // The epoch of each new transactional producer id.
    ProducerEpoch first_producer_epoch{};
    Duration producer_id_expiration = Duration::Seconds(24 * 3600);
    bool has_kafka_listeners = false;
    // The nodes check certificates and permissions; see sim_certificates.h.
    bool is_secured = false;
    // The program with which all nodes begin.
    Release release = ThisRelease();
    // The output for a readable trace, or null. Must outlive this object.
    std::ostream* text = nullptr;
    // The next fields let several clusters run in one virtual time. The scheduler must outlive this
    // object. If it is null, the cluster has its own.
    SimScheduler* scheduler = nullptr;
    ClusterId cluster_id = ClusterId::FromRandom(1, 2);
    std::string trace_prefix{};
  };
  ControlPlane(const Random& random, const Options& options);
  ~ControlPlane();

  const Options& options() const { return options_; }

  // Nodes have numbers: first the controllers, then the brokers. The id of a broker is its node's
  // number.
  int nodes() const { return static_cast<int>(hosts_.size()); }
  int AnyBroker(Random& random) const {
    return kControllers + static_cast<int>(random.Below(hosts_.size() - kControllers));
  }
  // Returns the addresses of all brokers, for clients.
  std::vector<std::string> BrokerEndpoints() const;
  SimScheduler& scheduler() { return scheduler_; }
  SimWire& wire() { return *wire_; }
  // The store that all brokers reach, whatever the URL of the bucket is.
  bucket::SimBucket& bucket() { return bucket_; }
  AdminWorkload& admin() { return *admin_; }
  client::AdminClient& admin_client() { return *admin_client_; }

  // Runs for this time, or until the first violation.
  void RunFor(Duration duration);
  // Returns "" if there was no violation.
  const std::string& violation() const { return violation_; }
  void Break(const std::string& what);
  void WriteTrace(const std::string& what);

  // --- Faults. Call these functions from events of the scheduler, not from the code of a node.
  static std::string NameOf(int node);
  // Returns the first address of a node. MoveController() does not change it.
  static std::string EndpointTextOf(int node);
  ClusterId cluster_id() const { return options_.cluster_id; }
  static std::string RackName(int rack) { return "rack-" + std::to_string(rack); }
  void Start(int node);
  // Kills a broker for good. Start() ignores it until Revive() is called, and the cluster counts as
  // whole without it. A broker retires by itself when a decommission has removed it.
  void Retire(int broker);
  bool IsRetired(int node) const { return host(node).is_retired; }
  // Starts a retired broker. One that a decommission has removed gets empty disks.
  void Revive(int broker);
  // The node loses power: nothing is closed, and waiting writes are lost.
  void Crash(int node);
  // Only the process ends. The operating system keeps what it has written.
  void Kill(int node);
  // Stops the broker cleanly. Its process ends when the controller allows it.
  void StopBroker(int node);
  bool IsUp(int node) const { return hosts_[static_cast<size_t>(node)].executor != nullptr; }
  // Returns true if the node was asked to stop, or may end because of a disk error.
  bool IsEnding(int node) const { return host(node).stopping || host(node).may_fail; }
  bool IsStopping(int node) const { return host(node).stopping; }
  void Pause(int node);
  void Resume(int node);
  bool IsPaused(int node) const { return IsUp(node) && host(node).executor->paused(); }
  void BreakStreams(int a, int b) { network_->BreakStreams(NameOf(a), NameOf(b)); }
  void FailDisk(int controller, bool written);
  // The following functions need a controller that is down. MoveController() gives it another
  // address, and WipeController() an empty disk with a new directory id.
  void MoveController(int node);
  void WipeController(int node);
  // Changes a byte in the newest snapshot, or in all of them.
  void DamageSnapshots(int node, bool all);
  // Makes the controller the only voter of a new quorum with this metadata.
  void RecoverQuorum(int node, const MetadataImage& source);
  // Makes every sync that the node starts within `duration` end only after that time.
  void HangDisk(int node, Duration duration, int disk = 0);
  // Like HangDisk(), but the shards of the disk wait, too, as if an append did not return.
  void FreezeDisk(int broker, Duration duration, int disk);
  // The node runs this program from its next start on.
  void Install(int node, const Release& release) { host(node).release = release; }
  const Release& InstalledOn(int node) const { return host(node).release; }
  // Sets producer.id.expiration.ms in the broker's configuration file, for its next start.
  void SetProducerIdExpiration(int broker, Duration time) {
    host(broker).producer_id_expiration = time;
  }
  // Gives a broker that is down an empty directory with a new id.
  void ReplaceDisk(int broker, int disk);
  void StepWallClock(int node, Duration step);
  bool has_stepped_clocks() const { return has_stepped_clocks_; }
  // The node's process may end by itself from now on, until it is started again.
  void LetFail(int node) { host(node).may_fail = true; }
  // A process may also end by itself if `is_expected` returns true for the node and its error.
  void LetFailIf(std::function<bool(int, const absl::Status&)> is_expected) {
    is_expected_end_ = std::move(is_expected);
  }

  // --- State
  // Returns the active controller, or -1 if there is none or more than one.
  int Active() const;
  bool IsServing(int broker) const { return hosts_[static_cast<size_t>(broker)].serving; }
  // Returns "" if one controller is active, every broker is active, and all have the same metadata.
  // Otherwise returns the reason.
  std::string WhyNotWhole() const;
  const MetadataImage& ImageOf(int node) const;
  // The broker must be up.
  broker::BrokerNode& BrokerAt(int node) { return *host(node).broker; }
  // The controller must be up.
  const raft::RaftCore& RaftOf(int node) const { return host(node).controller->raft_node().core(); }
  const controller::ControllerNode& ControllerAt(int node) const { return *host(node).controller; }
  DirectoryId DirectoryIdOf(int node) const { return host(node).disks[0].id; }
  MemoryNetwork& network() { return *network_; }
  SimSourceNetwork& SourceNetworkOf(int broker) { return *host(broker).source_network; }
  // A controller's disk has only its snapshots.
  SimFileSystem& DiskOf(int node, int disk = 0) {
    return *DisksOf(node)[static_cast<size_t>(disk)].fs;
  }
  // Change `is_used` and `is_mounted` only while the broker is down.
  std::array<SimDisk, kMaxDisks>& DisksOf(int node) { return host(node).disks; }
  // Returns the number of the disk that has a log.
  int DiskWith(int broker, const broker::Replica& replica) const;
  // Gives all disks of all nodes unlimited space and their usual speed, and lets appends succeed.
  void RepairDisks();
  // Ends the random stalls that DiskSpeed::slow gives to all disks.
  void EndDiskStalls() { options_.disks.slow = 0; }
  // The following functions need a broker that is up. The first one ignores directories that are
  // offline.
  std::vector<broker::ReplicaManager*> ShardsOf(int broker);
  // Returns the shard to which the broker's metadata assigns a partition; otherwise any shard.
  broker::ReplicaManager& ShardOf(int broker, const PartitionId& id);
  const broker::Replica* FindReplica(int broker, const PartitionId& id) {
    return ShardOf(broker, id).Find(id);
  }
  // Sets the function that is called for each changed replica of any broker, also for brokers that
  // start later.
  void SetReplicaObserver(std::function<void(int node, const broker::Replica&)> observer);
  // Receives the metadata of nodes after each event that has changed it. The observer must outlive
  // this object, or be replaced by nullptr.
  class Observer {
   public:
    virtual ~Observer() = default;
    // The node's image has changed.
    virtual void OnImage(int node, const MetadataImage& image) = 0;
    // The controller has become active in this term.
    virtual void OnActive(int controller, Term term) = 0;
  };
  void SetObserver(Observer* observer) { observer_ = observer; }
  // Returns how many processes the node has had.
  uint64_t StartsOf(int node) const { return host(node).starts; }
  // Checks the invariants. RunFor() does this after every event.
  void CheckAll();
  uint64_t commits_seen() const { return commits_seen_; }
  uint64_t activations() const { return activations_; }
  // Counts the snapshots that controllers have got from their leaders.
  uint64_t snapshots_installed() const;

 private:
  struct Host {
    std::unique_ptr<SimClock> clock;
    std::unique_ptr<SimExecutor> executor;
    // A controller writes its log and its snapshots on these two.
    std::unique_ptr<SimExecutor> storage_executor;
    std::unique_ptr<SimExecutor> background_executor;
    std::vector<std::unique_ptr<SimExecutor>> routers;
    // A controller uses only the first one.
    std::array<SimDisk, kMaxDisks> disks;
    std::unique_ptr<Transport> transport;
    std::unique_ptr<SimSourceNetwork> source_network;
    std::shared_ptr<security::NodeGate> gate;
    std::unique_ptr<controller::ControllerNode> controller;
    std::unique_ptr<broker::BrokerNode> broker;
    std::unique_ptr<Server> server;
    std::unique_ptr<SimKafkaListener> kafka;
    std::unique_ptr<SimRaftDisk> disk;
    Endpoint endpoint;
    Release release;
    Duration producer_id_expiration;
    bool has_damaged_snapshots = false;
    uint64_t starts = 0;
    bool serving = false;
    bool was_active = false;
    bool may_fail = false;
    bool stopping = false;
    bool is_retired = false;
    bool is_removed = false;
    // The position of the last image of this process that was checked.
    MetadataPosition seen;
  };

  void NewFileSystem(int node, SimDisk& disk);
  void End(int node);
  void StartController(int node);
  void StartBroker(int node);
  std::unique_ptr<SimExecutor> SlowDisk(int node, const SimDisk& disk);
  broker::ShardSet::Setup StartDisks(int node);
  static std::vector<std::unique_ptr<SimExecutor>*> ExecutorsOf(Host& h);
  void Failed(int node, const absl::Status& why);
  void CheckNode(int node);
  void ObserveReplicas(int node);
  void CheckBlockingCall(int node, const char* operation, const std::string& path);
  Host& host(int node) { return hosts_[static_cast<size_t>(node)]; }
  const Host& host(int node) const { return hosts_[static_cast<size_t>(node)]; }

  Random random_;
  Random disk_random_;
  Options options_;
  SimScheduler own_scheduler_;
  SimScheduler& scheduler_ = options_.scheduler != nullptr ? *options_.scheduler : own_scheduler_;
  bucket::SimBucket bucket_{scheduler_, random_.Fork("bucket")};
  // Stopped executors to which events in flight still refer.
  std::vector<std::unique_ptr<SimExecutor>> graveyard_;
  SimWire* wire_ = nullptr;
  std::unique_ptr<MemoryNetwork> network_;
  std::vector<Host> hosts_;
  std::function<void(int, const broker::Replica&)> replica_observer_;
  std::function<bool(int, const absl::Status&)> is_expected_end_;
  Observer* observer_ = nullptr;

  bool has_stepped_clocks_ = false;
  SimClock admin_clock_{scheduler_};
  SimExecutor admin_executor_{scheduler_, admin_clock_};
  std::unique_ptr<Transport> admin_transport_;
  std::unique_ptr<client::AdminClient> admin_client_;
  std::unique_ptr<AdminWorkload> admin_;

  std::string violation_;
  controller::MetadataHistory history_;
  // The newest committed images by index, from the controller that had them first.
  std::map<LogIndex, MetadataImage> committed_;
  MetadataPosition newest_;
  uint64_t commits_seen_ = 0;
  uint64_t activations_ = 0;
  uint64_t snapshots_of_ended_processes_ = 0;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_CONTROL_PLANE_H_
