#ifndef CONCLAVE_CONTROLLER_CORE_CONTROLLER_CORE_H_
#define CONCLAVE_CONTROLLER_CORE_CONTROLLER_CORE_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/demotion_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/brokers/metadata_lag.h"
#include "controller/core/brokers/sessions.h"
#include "controller/core/brokers/silent_brokers.h"
#include "controller/core/leadership/leader_balance.h"
#include "controller/core/leadership/leadership_plan.h"
#include "controller/core/topics/topic_creation.h"
#include "controller/core/topics/topic_purge.h"

namespace conclave::controller {

// The controller as a state machine. Its inputs are requests, the time and committed batches; its
// outputs are batches of records and replies. Every controller has a ControllerCore, and only the
// leader of the Raft quorum activates it. Not thread-safe.
//
// The driver must:
// - Call Committed() once for every batch in the log, in order, whether or not the core is active.
// - Call Activate() when this node has become the leader and Committed() has received all entries
//   of earlier terms.
// - While the core is active, append the batches that a call returns, in order. Call Appended() for
//   each, with its position in the Raft log, before any other call. No other node may append in the
//   meantime. Raft may insert its own entries without metadata.
// - Call Deactivate() at once if an append fails or the leadership is lost. Requests whose batches
//   are not committed by then get CONTROLLER_CHANGED.
// - Send a reply once the last batch of its change is committed, after CompleteResponse(). If the
//   change has no batches, send it once everything that was appended before is committed and the
//   leadership is confirmed. Send the replies to heartbeats at once.
// - Call Tick() and TakeDueElections() when NextDeadline() is reached.
//
// Requests to an inactive core return NOT_CONTROLLER.
class ControllerCore {
 public:
  struct Options {
    Duration broker_session_timeout = Duration::Milliseconds(6000);
    Duration broker_session_grace = Duration::Milliseconds(200);
    // The interval of automatic preferred leader elections; zero disables them.
    Duration leader_balance_interval = Duration::Seconds(300);
    Duration power_loss_election_wait = Duration::Seconds(30);
    DemotionConfig demotion = {};
    // The highest feature level of this controller. A new cluster starts with it.
    FeatureLevel initial_level = kFirstLevel;
  };

  ControllerCore(Options options, const Random& random);

  // Changes all options except `initial_level`. NextDeadline() may change.
  void SetTimes(const Options& options, MonotonicTime now);

  // --- Committed metadata

  // Replaces the committed image with a snapshot. The core must not be active.
  void Restore(MetadataImage image);
  // Applies a committed batch and adds the changes to `*delta`, if it is not null. An error means
  // that this node's log is damaged or was written by a newer version: the process must end.
  absl::Status Committed(MetadataPosition position, const v1::MetadataBatch& batch,
                         MetadataDelta* delta = nullptr);
  // The committed metadata. Brokers, read requests and replies may see only this image.
  const MetadataImage& committed() const { return committed_; }

  // --- Leadership

  // Makes this core the active one. Each unfenced broker gets a full session. The returned batches
  // elect leaders for partitions that could have one, in case the previous controller did not
  // finish its work.
  Batches Activate(Term term, Now now);
  void Deactivate();
  bool active() const { return active_; }
  // The committed metadata with all appended batches applied. New requests are checked against this
  // image. The core must be active.
  const MetadataImage& speculative() const;
  // Applies an appended batch to the speculative image.
  void Appended(MetadataPosition position, const v1::MetadataBatch& batch, MonotonicTime now);

  // Returns the first batch of a new cluster's log, which contains the cluster id and a new quorum
  // id. Returns no batch if the log has both already, and INCONSISTENT_CLUSTER_ID if it belongs to
  // another cluster.
  absl::StatusOr<Change<NoResponse>> Bootstrap(ClusterId id, Now now);

  // --- Brokers

  absl::StatusOr<Change<v1::RegisterBrokerResponse>> RegisterBroker(
      const v1::RegisterBrokerRequest& request, Now now);
  absl::StatusOr<Change<NoResponse>> UnregisterBroker(BrokerId broker, Now now);

  // Starts or continues the session of a broker. Call it with the broker and epoch of the first
  // heartbeat on a session stream, before Heartbeat(). If it returns an error, close the stream
  // with that error. Call StreamBroken() once for each stream that was opened.
  absl::Status StreamOpened(BrokerId broker, BrokerEpoch epoch, Now now);
  void StreamBroken(BrokerId broker, BrokerEpoch epoch, Now now);
  // Handles a heartbeat. Depending on what the broker reports, the returned batches may:
  // - unfence the broker, or fence it if its metadata is older than the session timeout
  // - move leaderships away from a broker that wants to stop
  // - remove damaged replicas from their ISRs
  // - move leaderships away from a broker that cannot write, and remove it from ISRs
  // - demote a slow broker, or end its demotion
  // - elect the replica with the greatest log end among those that stopped uncleanly
  // - add replicas to __consumer_offsets after a broker has become active
  //
  // The reply contains committed state only. Its commit_index is the index of the last committed
  // batch. `quorum_silence` is the time since a majority of the voters was last heard from.
  absl::StatusOr<Change<v1::BrokerHeartbeatReply>> Heartbeat(const v1::BrokerHeartbeat& heartbeat,
                                                             Now now, Duration quorum_silence = {});
  // Fences brokers whose sessions have expired, or that no node hears from; see SilentBrokers.
  Batches Tick(Now now);
  // Returns the partitions that should return to their preferred leaders now. A partition is
  // returned at most once per `leader_balance_interval`. Call it after the batches of Tick() were
  // appended.
  std::vector<PartitionId> TakeDueElections(Now now);
  // Elects the preferred leader of each partition in `ids`, where possible.
  Batches ElectPreferred(const std::vector<PartitionId>& ids, Now now) const;
  // Returns the time of the next call of Tick(); Never() if the core is not active.
  MonotonicTime NextDeadline() const;

  // The brokers whose last registration was refused because their metadata has diverged from the
  // controller's, with the reasons.
  const std::map<BrokerId, std::string>& other_histories() const { return other_histories_; }
  // What the brokers have reported; empty if the core is not active.
  const ReplicaReports& reports() const { return reports_; }
  const MetadataLag& metadata_lag() const { return lag_; }
  // Returns why each fenced broker is fenced, as text for operators. Brokers that have not
  // contacted this controller are missing.
  std::map<BrokerId, std::string> FencedReasons() const;
  // The number of times that this controller has fenced a broker that no node heard from, and the
  // last such broker.
  struct SilentFencings {
    uint64_t count = 0;
    BrokerId last = kNoBroker;
  };
  const SilentFencings& silent_fencings() const { return silent_fencings_; }

  // --- Partitions and topics. Other headers of this folder describe these functions under the same
  // names, for example AlterPartition() in isr_changes.h.

  absl::StatusOr<Change<v1::AlterPartitionResponse>> AlterPartition(
      const v1::AlterPartitionRequest& request, Now now);
  absl::StatusOr<Change<v1::AllocateProducerIdsResponse>> AllocateProducerIds(
      const v1::AllocateProducerIdsRequest& request, Now now);
  absl::StatusOr<Change<v1::CreateTopicsResponse>> CreateTopics(
      const v1::CreateTopicsRequest& request, Requester requester, Now now,
      const MayPurge& may_purge = MayPurgeAll);
  absl::StatusOr<Change<v1::DeleteTopicsResponse>> DeleteTopics(
      const v1::DeleteTopicsRequest& request, Requester requester, Now now);
  absl::StatusOr<Change<v1::UndeleteTopicResponse>> UndeleteTopic(
      const v1::UndeleteTopicRequest& request, Now now);
  absl::StatusOr<Change<v1::CreatePartitionsResponse>> CreatePartitions(
      const v1::CreatePartitionsRequest& request, Now now, const MayPurge& may_purge = MayPurgeAll);
  absl::StatusOr<Change<v1::ReassignPartitionsResponse>> ReassignPartitions(
      const v1::ReassignPartitionsRequest& request, Now now);
  absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterConfigs(
      const v1::AlterConfigsRequest& request, Now now);
  absl::StatusOr<Change<v1::ElectLeadersResponse>> ElectLeaders(
      const v1::ElectLeadersRequest& request, Now now);

 private:
  absl::Status CheckActive() const;
  // Returns why a fenced broker must stay fenced after this heartbeat, or "" if it may be unfenced.
  // `is_behind` means that the broker's metadata is too old; only this reason also fences an active
  // broker.
  std::string ReasonToStayFenced(const Broker& broker, const v1::BrokerHeartbeat& heartbeat,
                                 bool is_behind) const;
  // Ends the session of a broker that no node hears from, and adds it to `ended`.
  void EndSilentSession(MonotonicTime now, std::vector<Sessions::Ended>& ended);
  void UpdateSilenceLimit();
  Batches Fence(const std::vector<Sessions::Ended>& ended, Now now) const;
  // Unfences the broker and acts on the reports about its replicas.
  Batches Unfence(const Broker& broker, const v1::BrokerHeartbeat& heartbeat, Now now) const;
  Batches StoreExpiryTimes(const Broker& broker, const v1::BrokerHeartbeat& heartbeat,
                           Now now) const;
  // Takes the delays from a heartbeat. Returns true if a directory of the broker is impaired, or
  // its state must change.
  bool WatchDirectories(const Broker& broker, const v1::BrokerHeartbeat& heartbeat,
                        MonotonicTime now);
  Batches ActOnReports(const Broker& broker, Now now) const;
  // Adds to `plan` the partition changes that the broker's reports about its disks and replicas
  // require.
  void PlanForReports(const Broker& broker, LeadershipPlan& plan) const;
  Batches GrowOffsetsTopicIfDue(Now now);
  Batches BeginStop(const Broker& broker, Now now) const;
  bool MayStop(const Broker& broker) const;

  Duration session_timeout_;
  const FeatureLevel initial_level_;
  Random random_;
  MetadataImage committed_;
  SilentFencings silent_fencings_;

  bool active_ = false;
  // The following members are used only while the core is active.
  Term term_;
  MetadataImage speculative_;
  Sessions sessions_;
  SilentBrokers silent_;
  LeaderBalance balance_;
  MetadataLag lag_;
  ReplicaReports reports_;
  // True if __consumer_offsets may have fewer replicas than the active brokers allow.
  bool is_offsets_growth_due_ = false;
  // Why this controller last fenced each broker. Heartbeat replies contain this text.
  std::map<BrokerId, std::string> fenced_reasons_;
  // Why brokers that are fenced but send heartbeats are still fenced.
  std::map<BrokerId, std::string> waiting_reasons_;
  std::map<BrokerId, std::string> other_histories_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_CONTROLLER_CORE_H_
