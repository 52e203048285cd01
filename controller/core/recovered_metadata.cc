#include "controller/core/recovered_metadata.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"
#include "common/metadata/history_mark.h"

namespace conclave::controller {
namespace {

constexpr int64_t kSkippedProducerIds = 1'000'000'000;

// Returns a multiple of kRecoveryEpochStep that is at least half a step greater than `epoch`.
int32_t Skip(int32_t epoch) {
  return ((epoch + kRecoveryEpochStep / 2) / kRecoveryEpochStep + 1) * kRecoveryEpochStep;
}

void AwaitAllReplicas(Partition& partition) {
  partition.leader = kNoBroker;
  partition.isr.clear();
  partition.elr.clear();
  partition.stopped_uncleanly.clear();
  for (const PartitionReplica& replica : partition.replicas)
    partition.stopped_uncleanly.push_back(replica.broker);
  partition.leader_epoch = LeaderEpoch(Skip(partition.leader_epoch.value()));
  partition.partition_epoch = PartitionEpoch(Skip(partition.partition_epoch.value()));
  partition.note = kRecoveryNote;
}

}  // namespace

absl::StatusOr<MetadataContents> RecoverMetadata(const MetadataImage& source, QuorumId quorum,
                                                 MetadataPosition position, WallTime now) {
  MetadataContents contents = source.contents();
  contents.recovered_from.push_back(source.history());
  contents.history = {quorum, position, now.unix_millis()};
  // The time keeps two recoveries from the same source apart.
  contents.next_producer_id = ProducerId(
      std::max(source.next_producer_id().value() + kSkippedProducerIds, now.unix_millis() * 1000));
  for (auto& [id, broker] : contents.brokers) broker.fenced = true;
  for (auto& [id, topic] : contents.topics.Edit()) {
    for (Partition& partition : topic.Edit().partitions) {
      if (std::max(partition.leader_epoch.value(), partition.partition_epoch.value()) >
          INT32_MAX - 3 * kRecoveryEpochStep) {
        return MakeError(v1::INVALID_REQUEST, absl::StrCat("the epochs of topic ", topic->name,
                                                           " are too large for another recovery"));
      }
      AwaitAllReplicas(partition);
    }
  }
  return contents;
}

}  // namespace conclave::controller
