#include "controller/server/handovers.h"

#include <glog/logging.h>

#include <memory>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/metadata/demotion.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/replication_payloads.h"
#include "controller/server/survey.h"

namespace conclave::controller {
namespace {

template <class Message>
PartitionId PartitionIn(const Message& message) {
  return {TopicId::FromBytes(message.topic_id()).value_or(TopicId()),
          PartitionIndex(message.partition())};
}

std::map<BrokerId, v1::PrepareHandoverRequest> RequestsByLeader(const MetadataImage& image,
                                                                const std::set<PartitionId>& ids) {
  std::map<BrokerId, v1::PrepareHandoverRequest> requests;
  for (const PartitionId& id : ids) {
    const Partition& partition = *image.FindPartition(id);
    v1::PrepareHandoverRequest& request = requests[partition.leader];
    request.set_cluster_id(image.cluster_id().ToBytes());
    v1::Leadership& leadership = *request.add_partitions();
    leadership.set_topic_id(id.topic.ToBytes());
    leadership.set_partition(id.index.value());
    leadership.set_leader_epoch(partition.leader_epoch.value());
  }
  return requests;
}

}  // namespace

std::set<PartitionId> Handovers::Find(const MetadataImage& image, const Batches& batches) {
  std::set<PartitionId> ids;
  const auto check = [&](const auto& record) {
    const Partition* before = image.FindPartition(PartitionIn(record));
    if (before != nullptr && before->leader != kNoBroker &&
        before->leader != BrokerId(record.leader()))
      ids.insert(PartitionIn(record));
  };
  for (const v1::MetadataBatch& batch : batches) {
    for (const v1::MetadataRecord& record : batch.records()) {
      if (record.has_partition()) check(record.partition());
      if (record.has_partition_change()) check(record.partition_change());
    }
  }
  return ids;
}

void Handovers::Prepare(const MetadataImage& image, const Batches& batches, Transport& transport,
                        Executor& executor, std::function<void(const Handovers&)> done) {
  const auto requests = RequestsByLeader(image, Find(image, batches));
  std::map<BrokerId, std::string> endpoints;
  for (const auto& [leader, request] : requests)
    endpoints[leader] = image.FindBroker(leader)->endpoint;
  const auto request_for = [&](BrokerId leader) { return requests.at(leader); };
  CallNodes(transport, endpoints, replication_methods::kPrepareHandover, request_for,
            executor.clock().Now() + kSurveyTimeout, executor)
      .Then([requests, done = std::move(done)](const auto& answers) {
        Handovers result;
        for (const auto& [broker, response] : answers) {
          // A broker before version 0.2.1 cannot prepare. Its leaderships must move nevertheless.
          if (response.ok() || ErrorCodeOf(response.status()) == v1::UNSUPPORTED_VERSION) {
            for (const v1::Leadership& ready :
                 response.ok() ? response->ready() : requests.at(broker).partitions())
              result.ready_[PartitionIn(ready)] = LeaderEpoch(ready.leader_epoch());
          } else {
            LOG(WARNING) << "Broker " << broker << " has not prepared a change of its leaderships: "
                         << Describe(response.status());
            result.silent_.insert(broker);
          }
        }
        done(result);
      });
}

std::set<PartitionId> Handovers::Unready(const MetadataImage& image, const Batches& batches) const {
  std::set<PartitionId> ids = Find(image, batches);
  std::erase_if(ids, [&](const PartitionId& id) {
    const auto ready = ready_.find(id);
    const Partition& partition = *image.FindPartition(id);
    if (silent_.contains(partition.leader)) return IsDemoted(image, partition, partition.leader);
    return ready != ready_.end() && ready->second == partition.leader_epoch;
  });
  return ids;
}

absl::Status Handovers::CheckForOperator(const MetadataImage& image, const Batches& batches) const {
  for (const PartitionId& id : Unready(image, batches)) {
    const BrokerId leader = image.FindPartition(id)->leader;
    if (silent_.contains(leader)) continue;
    return MakeError(v1::NOT_READY, "broker ", leader.value(), " cannot hand over ",
                     image.FindTopicIncludingDeleted(id.topic)->name, "-", id.index.value(),
                     " yet, because its followers may lack acknowledged records. "
                     "Nothing was changed; try again");
  }
  return absl::OkStatus();
}

}  // namespace conclave::controller
