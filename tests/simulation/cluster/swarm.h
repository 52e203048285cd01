#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SWARM_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SWARM_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::cluster_sim {

// The size of one simulation: the cluster, the network, the disks, and the clients. Each seed
// chooses its own (swarm testing, Groce et al. 2012). The Nemesis chooses the faults.
struct Swarm {
  control_sim::ControlPlane::Options cluster;
  int partitions = 1;
  int replicas = 3;
  std::map<std::string, std::string> topic_settings;

  int producers = 1;
  Duration between_sends;
  // Whether a client commits and reads offsets of a group without members.
  bool offsets = true;
  // The number of group members, in addition to the consumer that reads everything.
  int group_members = 0;
  // Whether retention deletes old segments. It also applies to the topic of the transactions.
  bool retention = false;
  // The mean time between deletions of records by offset. Only with retention.
  std::optional<Duration> between_removals;
  // The mean time between moves of replicas to other brokers.
  std::optional<Duration> between_moves;
  // Whether the topic has flush.policy=replicated. Fewer nodes than the minimum ISR then lose power
  // at once, and the policy changes from time to time.
  bool acknowledges_unsynced = false;
  // Whether the cluster has log.flush.policy=quorum. Disks then stall before power losses.
  bool uses_sync_quorum = false;
  // Whether an operator demotes brokers.
  bool demotes = false;
  // Whether the journal of a broker is damaged in a power loss of all brokers. The election then
  // waits for longer than all faults last.
  bool damages_journals = false;
  // Whether an operator replaces and removes disks, whose records are gone then.
  bool loses_disks = false;
  // Whether a client checks the order of its requests; see OrderWorkload.
  bool checks_order = false;
  // Whether clients run transactions; see TransactionWorkload.
  bool has_transactions = false;
  // Whether the Kafka clients have a group whose members change their protocol.
  bool migrates_group = false;
  // Whether one more fault follows and lasts until the clients have made progress; see
  // LastingFault.
  bool has_lasting_fault = false;
  // Whether an operator replaces and moves controllers; see QuorumWorkload.
  bool changes_quorum = false;
  // Whether an operator upgrades the nodes; see UpgradeWorkload.
  bool upgrades = false;
  // The program that replaces `cluster.release` in an upgrade.
  Release new_release;
  // Whether the balancer runs while brokers are added, lost and decommissioned; see
  // BalanceWorkload.
  bool balances = false;
  // Whether an operator changes settings of the cluster; see SettingsWorkload.
  bool changes_settings = false;
  // Whether an operator deletes and undeletes topics with records; see UndeleteWorkload.
  bool undeletes = false;
  // Whether the cluster gets a bucket and tiered topics; see BucketWorkload.
  bool has_bucket = false;
  // Whether a share group reads the topics; see QueueWorkload.
  bool has_queue = false;
  // Whether an administrator creates and deletes other topics.
  bool admin = false;
  Duration between_admin_requests;

  // The settings of a second topic, which is compacted; empty if there is none. With such a topic,
  // __consumer_offsets is compacted within seconds, too.
  std::map<std::string, std::string> changelog_settings;

  Duration faults_for;

  static Swarm Draw(Random random, bool may_have_bucket = true);
  // Returns for the name of each feature whether this simulation has it. swarm_test.cc requires
  // that each pair of features meets.
  std::map<std::string, bool> Features() const;
  // Returns the settings of the topic to which transactions write.
  std::map<std::string, std::string> TransactionSettings() const;
  // All names must be among those of Features().
  bool Has(const std::vector<std::string>& features) const;

  // Keeps only one producer and the consumer that reads everything, for measurements.
  void KeepOneProducer(int sends_a_second);
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SWARM_H_
