#include "controller/core/recovery/recovered_metadata.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/data/metadata/first_election.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/offsets_topic.h"
#include "conclave/internal/metadata_records.pb.h"
#include "controller/core/base/partition_note.h"
#include "controller/core/base/producer_ids.h"

namespace conclave::controller {
namespace {

// Returns a multiple of kRecoveryEpochStep that is at least half a step greater than `epoch`.
int32_t Skip(int32_t epoch) {
  return ((epoch + kRecoveryEpochStep / 2) / kRecoveryEpochStep + 1) * kRecoveryEpochStep;
}

void AwaitAllReplicas(const MetadataImage& source, Partition& partition) {
  const bool awaits_replicas = AwaitsFirstElection(source, partition);
  partition.leader_epoch = LeaderEpoch(Skip(partition.leader_epoch.value()));
  partition.partition_epoch = PartitionEpoch(Skip(partition.partition_epoch.value()));
  // The partition has had no election since an earlier recovery. It keeps its list of replicas to
  // wait for, because that list omits those whose disks were lost since.
  if (awaits_replicas) return;
  // The partition has lost all its complete replicas, so it must still wait for an operator.
  if (partition.isr.empty() && partition.elr.empty() && partition.stopped_uncleanly.empty()) return;
  // Marks the replicas that were not in sync. The first election after the recovery must not prefer
  // them to the others; see RecoveryCandidates().
  for (const PartitionReplica& replica : partition.replicas) {
    if (!partition.IsElectable(replica.broker) && !partition.WasNotCompared(replica.broker))
      partition.not_compared.push_back(replica.broker);
  }
  partition.leader = kNoBroker;
  partition.isr.clear();
  partition.elr.clear();
  partition.stopped_uncleanly.clear();
  for (const PartitionReplica& replica : partition.replicas)
    partition.stopped_uncleanly.push_back(replica.broker);
  partition.note = RecoveryNote();
}

}  // namespace

absl::StatusOr<MetadataContents> RecoverMetadata(const MetadataImage& source, QuorumId quorum,
                                                 MetadataPosition position, WallTime now) {
  MetadataContents contents = source.contents();
  contents.recovered_from.push_back(source.history());
  contents.history = {quorum, position};
  contents.RecordChange(source.history(), now.unix_millis());
  // Each recovery has a new random quorum id.
  Random random = Random(0).Fork(quorum.ToBytes());
  contents.next_producer_id = SkipProducerIds(source.next_producer_id(), random);
  for (auto& [id, broker] : contents.brokers) broker.fenced = true;
  // The lost changes may include a promotion, so an operator must look at each link.
  for (const auto* link : source.links().All()) {
    auto paused = *link;
    paused.mutable_settings()->set_is_paused(true);
    contents.links.SetLink(paused);
  }
  v1::TierPointer empty_tier;
  empty_tier.set_owner(source.bucket().record().owner());
  for (auto& [id, topic] : contents.topics.Edit()) {
    // The topic may have become tiered after the last change that the source knows.
    const bool may_have_tier = source.bucket().is_set() &&
                               !source.bucket().record().is_rehearsal() &&
                               topic->name != kTransactionStateTopic;
    // AwaitsOperator() must be true for each deleted topic, even if a clock has gone back.
    if (topic->deletion && topic->deletion->unix_ms > source.history().changed_unix_ms)
      topic.Edit().deletion->unix_ms = source.history().changed_unix_ms;
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      Partition& partition = topic.Edit().partitions.Edit(i);
      if (std::max(partition.leader_epoch.value(), partition.partition_epoch.value()) >
          INT32_MAX - 3 * kRecoveryEpochStep) {
        return MakeError(v1::INVALID_REQUEST, "the epochs of topic ", topic->name,
                         " are too large for another recovery");
      }
      AwaitAllReplicas(source, partition);
      // The bucket may have a tier that the source does not know. With this pointer, the leader
      // looks for one; see PartitionTier::is_outdated.
      const PartitionId partition_id{id, PartitionIndex(static_cast<int32_t>(i))};
      if (may_have_tier && source.bucket().PointerOf(partition_id).owner() == 0) {
        contents.bucket.SetPointer(partition_id, empty_tier);
      }
    }
  }
  return contents;
}

LeaderEpoch FirstEpochAfterRecovery(const MetadataImage& image, LeaderEpoch epoch) {
  // The offset stays well below half of kRecoveryEpochStep. The next recovery then raises the epoch
  // only to the next multiple of that number. The offset starts again at 0 every 4.6 days.
  const uint64_t offset =
      static_cast<uint64_t>(image.history().changed_unix_ms) / 1000 % (kRecoveryEpochStep * 2 / 5);
  return LeaderEpoch(epoch.value() / kRecoveryEpochStep * kRecoveryEpochStep + 1 +
                     static_cast<int32_t>(offset));
}

std::vector<BrokerId> RecoveryCandidates(const Partition& partition, size_t minimum) {
  std::vector<BrokerId> in_sync = partition.stopped_uncleanly;
  std::erase_if(in_sync, [&](BrokerId broker) { return partition.WasNotCompared(broker); });
  const bool others_could_commit = partition.replicas.size() - in_sync.size() >= minimum;
  // Under the other flush policies, a replica that was in sync may lack committed records, too.
  return others_could_commit || partition.flush_policy != v1::FLUSH_POLICY_FSYNC
             ? partition.stopped_uncleanly
             : in_sync;
}

std::string WhyOperatorMustElect(const PartitionId& id, const Partition& partition, size_t minimum,
                                 const ReplicaReports& reports) {
  std::vector<int32_t> lost;
  std::vector<int32_t> newer;
  for (const PartitionReplica& replica : partition.replicas) {
    const auto end = reports.EndOf(replica.broker, id);
    if (!partition.HasStoppedUncleanly(replica.broker)) {
      lost.push_back(replica.broker.value());
    } else if (!end) {
      return "";  // The partition still waits for this broker.
    } else if (end->last_epoch >= partition.leader_epoch) {
      newer.push_back(replica.broker.value());
    }
  }
  const bool are_all_behind =
      std::ranges::all_of(partition.stopped_uncleanly,
                          [&](BrokerId broker) { return partition.WasNotCompared(broker); });
  if (lost.size() >= minimum || (!lost.empty() && are_all_behind) ||
      (partition.HasSyncQuorum() && lost.size() + 1 >= partition.replicas.size())) {
    return absl::StrCat(
        "possible loss of acknowledged records: the controller quorum was recovered, and the "
        "replicas on these brokers are lost or damaged: ",
        absl::StrJoin(lost, ", "),
        ". They may have been the only ones in sync. To continue with the remaining records, use "
        "'conclave topic elect-leader --unclean'");
  }
  if (newer.empty() || newer.size() == partition.stopped_uncleanly.size()) return "";
  return absl::StrCat(
      "possible loss of acknowledged records: only these brokers have records from an earlier "
      "recovery of the quorum: ",
      absl::StrJoin(newer, ", "),
      ". The other replicas may have other records. Copy the partition's directories, stop the "
      "brokers whose records you give up, and use 'conclave topic elect-leader --unclean'");
}

}  // namespace conclave::controller
