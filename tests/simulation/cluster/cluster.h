#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_CLUSTER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_CLUSTER_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "client/admin/admin_client.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/produce.pb.h"
#include "tests/simulation/cluster/data_invariants.h"
#include "tests/simulation/cluster/journal_damage.h"
#include "tests/simulation/cluster/stale_leaders.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::cluster_sim {

// A simulated cluster that checks the invariants of its data. It also has a simple client without
// retries that talks to single brokers. The first broker is node ControlPlane::kControllers, and
// the id of a broker is the number of its node.
class Cluster {
 public:
  Cluster(uint64_t seed, const control_sim::ControlPlane::Options& options);
  ~Cluster();

  control_sim::ControlPlane& plane() { return plane_; }
  SimScheduler& scheduler() { return plane_.scheduler(); }
  const DataInvariants::Counters& counters() const { return invariants_.counters(); }
  const DataInvariants::Leaders& leaders() const { return invariants_.leaders(); }
  Random& random() { return random_; }
  DataInvariants& invariants() { return invariants_; }
  const CompactedHistory& HistoryOf(const PartitionId& id) const {
    return invariants_.HistoryOf(id);
  }

  // Runs until `done` returns true, an invariant is violated, or the time is over. Returns true in
  // the first case.
  bool RunUntil(Duration limit, const std::function<bool()>& done);
  void RunFor(Duration duration) {
    RunUntil(duration, [] { return false; });
  }
  const std::string& violation() const { return plane_.violation(); }
  // Lets RunUntil() also check another cluster that has the same scheduler. A violation in either
  // cluster then ends the runs of both.
  void RunWith(Cluster& other) { other_ = &other; }
  // The latest time at which the last outage of the bucket's store can end.
  MonotonicTime store_outage_end() const { return store_outage_end_; }
  void SetStoreOutageEnd(MonotonicTime end) { store_outage_end_ = end; }

  // Creates a topic and waits until every partition has an active leader. Returns "" or the reason
  // for a failure.
  std::string CreateTopic(const std::string& name, int partitions, int replicas,
                          const std::map<std::string, std::string>& configs = {});
  // Increases the number of partitions to `partitions` and waits until each has an active leader.
  // Returns "" or the reason for a failure.
  std::string AddPartitions(const std::string& topic, int partitions);
  // Retries until there is an answer. Returns "" or the reason for a failure.
  std::string DeleteTopic(const std::string& name, bool purge = false);
  std::string PurgeTopic(const std::string& name) { return DeleteTopic(name, /*purge=*/true); }
  std::string UndeleteTopic(const v1::UndeleteTopicRequest& request);
  // Returns "" or the reason for a failure.
  std::string Alter(const std::string& topic, const std::map<std::string, std::string>& configs);
  // Does not wait for the result.
  void AlterLater(const std::string& topic, const std::map<std::string, std::string>& configs);
  // Sets a setting of a broker, or of the cluster if `broker` is empty. Does not wait for the
  // result.
  void ConfigureLater(const std::string& broker, const std::string& key, const std::string& value);
  // Returns "" or the reason for a failure. The reassignment itself may take longer.
  std::string Reassign(const v1::ReassignPartitionsRequest& request);
  // Does not wait for the answer.
  void ReassignLater(const v1::ReassignPartitionsRequest& request);
  std::string ElectUncleanly(const std::string& topic, int partition);
  // Reports the error in the answer, or that there was no answer.
  void DeleteRecords(const std::string& topic, int partition, Offset before,
                     std::function<void(const absl::Status&, const v1::DeleteRecordsResult&)> done);
  PartitionId IdOf(const std::string& topic, int partition) const;
  // Returns the partition in the committed image of the active controller, or nullptr if there is
  // none.
  const Partition* StateOf(const std::string& topic, int partition) const;
  // Returns the node that leads the partition and knows it, or -1.
  int LeaderOf(const std::string& topic, int partition);
  // Damages a byte on the leader's disk, in the first of several segments, and reads the segment.
  // The disk then returns another byte, or fails to read it. Returns false if there is no such
  // segment, or if the previous damage is still on a disk.
  bool RotAtLeader(const std::string& topic, int partition);
  // Call this before a broker that is up loses records that it has synced.
  void ExpectLostCopies(int broker);
  // Returns true if the partition was on a broker when ExpectLostCopies() was called for it.
  bool HasLostACopy(const PartitionId& id) const { return lost_copies_.contains(id); }
  // All brokers lose power, and the journal of `broker` is damaged. The caller starts them again.
  void CutPowerAndDamageJournal(int broker, JournalDamage damage);
  // Cuts the connections between `broker` and the nodes [first, end), in both directions.
  void CutOff(int broker, int first, int end);
  // Reads all damaged records that were not replaced yet.
  void ReadRotten();
  // With min.insync.replicas=1, a damaged leader can become the last replica that may lead. This
  // follows the broker's advice for that case, and restores the segment from a copy.
  void RestoreLastRottenReplica();
  // Returns true if every broker is up and in the ISR of every partition of the topic, and nothing
  // is damaged.
  bool IsWhole(const std::string& topic) { return WhyNotWhole(topic).empty(); }
  // Returns why IsWhole() is false for some topic; empty if it is true for all topics.
  std::string WhyNotEverythingIsWhole();
  bool IsEverythingWhole() { return WhyNotEverythingIsWhole().empty(); }
  // Returns "" or the first reason why the topic is not whole.
  std::string WhyNotWhole(const std::string& topic);
  // Describes the replicas of a partition for the trace.
  std::string DescribeReplicas(const std::string& topic, int partition);

  // --- The client

  using Answer = std::function<void(const absl::Status&, const v1::ProducePartitionResult&)>;
  // Sends one batch to `broker`. Checks the invariants for acknowledgements with acks=all.
  void Produce(int broker, const std::string& topic, int partition,
               const std::vector<std::string>& values, v1::Acks acks, Duration timeout,
               Answer answer);
  // Call this if more nodes have failed than the topic's flush policy survives. Records may then be
  // lost.
  void ExcuseLoss(const std::string& topic, int partition) {
    invariants_.ExcuseLoss(IdOf(topic, partition));
  }
  // Call this if a client learned that the record at `offset` is committed. Checks the invariants.
  void Acknowledged(const std::string& topic, int partition, Offset offset);
  // Returns true if the record has been below the high watermark of any replica.
  bool IsCommitted(const PartitionId& id, Offset offset) const {
    return invariants_.IsCommitted(id, offset);
  }
  // Call this if a client skips the records below `offset`. Reports a violation unless a replica
  // has deleted them.
  void CheckDeletedBelow(const PartitionId& id, Offset offset);
  void SetBatchObserver(DataInvariants::BatchObserver observer) {
    invariants_.SetBatchObserver(std::move(observer));
  }
  // Returns the leader's high watermark, or nullopt if there is no leader.
  std::optional<Offset> EndOf(const std::string& topic, int partition);
  // Returns the greatest high watermark of all running replicas. Needs no active controller.
  Offset CommittedEndOf(const std::string& topic, int partition);
  // Returns all values below the leader's high watermark, also those in the bucket. The index is
  // the offset. Records that retention has deleted are nullopt.
  std::vector<std::optional<std::string>> ReadAll(const std::string& topic, int partition);
  Transport& transport() { return *transport_; }
  SimExecutor& executor() { return executor_; }
  void Break(const std::string& what) { plane_.Break(what); }

 private:
  void CheckInvariants();
  const MetadataImage* ActiveImage() const;
  std::string WaitUntilLed(const std::string& topic, int partitions);
  // Returns true if any node believes that the partition has this flush policy.
  bool MayHavePolicy(const PartitionId& id, v1::FlushPolicy policy) const;
  // Returns the topic from the metadata of any node, or nullptr.
  const Topic* FindTopic(const std::string& topic) const;

  // Returns the name of the replica's first segment, or nullopt if there is only one or none is
  // synced.
  std::optional<std::string> FirstSegment(int node, const broker::Replica& replica);

  struct Rotten {
    int node = 0;
    PartitionId id;
    int disk = 0;
    std::string path;
    // The segment before the damage. It is kept only with min.insync.replicas=1.
    std::string copy;
    // A read from this offset, or from a higher log start, meets the damage if it is still there.
    Offset offset = {};
  };
  struct DamagedFile {
    int node = 0;
    int disk = 0;
    std::string path;
    // The file up to and including the damaged byte; empty if that byte cannot be read.
    std::string head;
  };

  // Returns true if the byte that RotAtLeader() has damaged last is still in its segment. Consumers
  // do not notice damage below the log start, but the recovery after a power loss does.
  bool IsLastDamageOnDisk();

  Random random_;
  Cluster* other_ = nullptr;
  MonotonicTime store_outage_end_;
  std::vector<Rotten> rotten_;
  std::optional<DamagedFile> last_damage_;
  std::map<std::string, TopicId> acknowledged_in_;
  control_sim::ControlPlane plane_;
  DataInvariants invariants_;
  StaleLeaders stale_leaders_{plane_};
  SimClock clock_;
  SimExecutor executor_;
  std::unique_ptr<Transport> transport_;
  std::unique_ptr<client::AdminClient> admin_;
  std::set<PartitionId> lost_copies_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_CLUSTER_H_
