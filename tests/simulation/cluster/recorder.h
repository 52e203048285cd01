#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_RECORDER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/consumer/consumer.h"
#include "common/data/metadata/image.h"
#include "tests/history/history.h"
#include "tests/history/recording.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// Records what the clients of a simulated cluster do and which answers they get, for the history
// checker. Each process of a client or a node has its own name in the history.
class Recorder : public history::Recording {
 public:
  // `cluster` must outlive this object.
  explicit Recorder(Cluster& cluster)
      : Recording(
            [&cluster] { return (cluster.scheduler().now() - MonotonicTime()).nanoseconds(); }),
        cluster_(cluster) {}

  // The topic must exist and must never be deleted.
  history::KeyIndex KeyOf(const std::string& topic, int partition);

  void Polled(std::string_view process, const client::PartitionRecords& records,
              history::Time invoke, std::string_view group = "");
  // Records that a consumer continues at the log start offset, and checks that offset.
  void SkippedTo(std::string_view process, const PartitionId& id, Offset log_start);
  // `offset` is -1 if no offset was committed.
  void ReadCommitted(std::string_view process, std::string_view group, history::KeyIndex key,
                     int64_t offset, history::Time invoke);
  // Records the changes in a node's metadata of the partitions of `topic`.
  void Observe(int node, const MetadataImage& image, const std::string& topic);
  void ObserveActive(int controller, Term term);
  // Records the leaders, the records that the leaders of `topic` have, and the contents of all
  // replicas. Call this after the faults, when no request is in flight.
  void RecordEnd(const std::string& topic, int partitions);

  // Returns "" or the violated rules with the first violation of each. Writes all violations to the
  // trace.
  std::string Check();

 private:
  // Returns, for example, "broker-3#2".
  std::string LifeOf(int node);
  void RecordLeaders();
  void ReadToTheEnd(const std::string& topic, int partition);
  void DumpReplica(int node, const std::string& topic, int partition);

  Cluster& cluster_;
  std::map<std::pair<std::string, int>, history::KeyIndex, std::less<>> keys_;
  // What the current process of each node knows, by partition.
  struct Known {
    uint64_t life = 0;
    LeaderEpoch epoch;
    BrokerId leader = kNoBroker;
  };
  std::map<std::pair<int, int>, Known> known_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_RECORDER_H_
