#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_MODEL_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_MODEL_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/data/metadata/image.h"
#include "google/protobuf/message.h"
#include "tests/simulation/operator/partition_model.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

inline constexpr char kShareGroup[] = "workers";
inline constexpr char kConsumerGroup[] = "readers";
inline constexpr char kDeadLetters[] = "dead";
// The only topic of the source. It has one partition, and keeps all its records.
inline constexpr char kSourceTopic[] = "b";

// Returns the partitions to which applications may write: those of all topics except the internal
// ones, the deleted ones and kDeadLetters.
std::vector<PartitionId> ApplicationPartitions(const MetadataImage& image);

// Tells each PartitionModel what the operator has allowed. It reads from the metadata which
// requests have taken effect, because the operator does not always get an answer. It reports a
// violation if the metadata gives up records that the operator has not given up.
class Model {
 public:
  // `world` must outlive this object, and must not run afterwards.
  explicit Model(World& world);

  PartitionModel& Of(const PartitionId& id) { return partitions_[id]; }
  // Applies the settings that the running nodes know. Call this after each new record.
  void Update();

  // Call these two before and after each request of the operator.
  void Requested(const google::protobuf::Message& request);
  void Answered(const absl::Status& status);

  // Call this for each record of the source, in the order of the offsets.
  void WrittenAtSource(const SentRecord& record) { source_.push_back(record); }
  void PowerWasLost();
  void DiskWasLost(int broker);
  // Call this before the cluster is replaced. `is_flushed` says whether a flush of the bucket has
  // completed after the last record.
  void ClusterWasLost(bool is_flushed);
  void QuorumWasLost();

  // Returns true if the partition may lack a log that it needs for a clean election.
  bool MayNeedUncleanElection(const PartitionId& id) const;
  // Returns true if producers may have expired before their retries.
  bool may_have_duplicates() const { return may_have_duplicates_; }

  // Call this when a leader has confirmed that a worker rejected the record.
  void Rejected(int64_t number);
  // Returns the rejected records whose dead letters the operator has not given up.
  const std::set<int64_t>& dead_letters() const { return dead_letters_; }

 private:
  // A partition in which remote.log.delete.on.disable is about to take effect.
  struct Leaving {
    // The time since which all replicas have been in sync.
    MonotonicTime in_sync_since;
    // The last log start offset that the model has seen for each replica since the setting has
    // changed; 0 if it has seen none. Like the leader, it keeps the value of a stopped broker.
    std::map<BrokerId, int64_t> log_starts;
  };

  void Tick();
  void NoteLogs();
  void OnChange(const MetadataImage& before);
  void OnTopicChange(const MetadataImage& before, const Topic& old, const Topic& topic);
  void CheckPurge(const Topic& topic);
  void FollowLink(const MetadataImage& before, const Topic& topic);
  void ApplySettings(const MetadataImage& image);
  void AllowDeletionOfWhatNoDiskHas();
  // Call this when the operator has unset the bucket.
  void GiveUpUploaded(const PartitionId& id, int64_t uploaded_end);
  void AllowLoss(const PartitionId& id);
  // Returns a broker's replica; nullptr if the broker is not active, or has no such replica.
  const broker::Replica* FindServing(BrokerId broker, const PartitionId& id) const;
  std::optional<PartitionId> Find(const std::string& topic, int partition) const;

  World& world_;
  std::map<PartitionId, PartitionModel> partitions_;
  std::vector<SentRecord> source_;
  std::set<int64_t> dead_letters_;
  // The topics that the operator has asked to delete. The value is true after a request to purge.
  std::map<TopicId, bool> deleted_;
  std::set<PartitionId> lost_disks_;
  // The partitions that had a replica outside the ISR when the quorum was lost. That replica may
  // have no log yet, and the recovered quorum cannot know that it was never in sync.
  std::set<PartitionId> incomplete_at_recovery_;
  std::set<PartitionId> has_had_log_;
  // The partitions whose brokers had been down from their creation until the quorum was lost. The
  // recovered quorum cannot know that their logs have never existed.
  std::set<PartitionId> without_log_at_recovery_;
  std::map<PartitionId, Leaving> leaving_;
  // True while a request with `allow_deletion` runs. Without an answer, it may take effect until
  // `deletion_allowed_until_`.
  bool is_deletion_allowed_ = false;
  MonotonicTime deletion_allowed_until_;
  // The partition for which the running request asks for an unclean election.
  std::optional<PartitionId> unclean_election_;
  bool may_purge_early_ = false;
  bool may_have_duplicates_ = false;
};

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_MODEL_H_
