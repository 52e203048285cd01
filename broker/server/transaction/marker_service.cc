#include "broker/server/transaction/marker_service.h"

#include <cstdint>
#include <memory>
#include <set>
#include <utility>

#include "broker/server/services/partition_lookup.h"
#include "broker/server/services/request_limits.h"
#include "broker/server/transaction/marker_append.h"
#include "broker/transaction/transaction.h"
#include "common/base/error/error.h"
#include "common/base/executor/future_group.h"
#include "common/data/metadata/topic_name.h"
#include "common/network/rpc/allow_all_guard.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::broker {
namespace {

absl::Status CheckMarker(const v1::WriteMarkersRequest& request) {
  if (IsTransactionalProducer(ProducerId(request.producer_id())) && request.producer_epoch() >= 0 &&
      request.producer_epoch() <= INT16_MAX && request.transaction_number() >= 0 &&
      request.transaction_number() < kTransactionNumbers) {
    return absl::OkStatus();
  }
  return MakeError(v1::INVALID_REQUEST, "the marker has an invalid producer or transaction number");
}

// Kafka's tool asks a broker about all its replicas.
absl::StatusOr<const Replica*> FindLeaderOrFollower(const ReplicaManager& replicas,
                                                    const PartitionName& name,
                                                    Permissions& permissions) {
  const auto leader = FindLeader(replicas, name, permissions);
  if (ErrorCodeOf(leader.status()) != v1::NOT_LEADER_OR_FOLLOWER) return leader;
  const Replica* follower = replicas.Find(*ResolvePartition(replicas.image(), name));
  if (follower == nullptr) return leader;
  return follower;
}

void AddProducers(const log::PartitionLog& log, v1::PartitionProducers& result) {
  for (const auto& [id, producer] : log.producers().producers()) {
    v1::ProducerDescription& described = *result.add_producers();
    described.set_producer_id(id.value());
    described.set_producer_epoch(producer.epoch().value());
    const log::RememberedBatch* last = producer.LastOfEpoch();
    described.set_last_sequence(last == nullptr ? -1 : last->last_sequence);
    if (const auto* open = log.transactions().FindOpen(id))
      described.set_transaction_start_offset(open->first_offset.value());
  }
}

}  // namespace

void MarkerService::AddMethods(MethodTable& table) {
  table.Unary(peer_methods::kWriteMarkers, peers_.executor(),
              [this](const v1::WriteMarkersRequest& request, const RequestContext&,
                     Responder<v1::WriteMarkersResponse> respond) {
                absl::Status valid = peers_.CheckCluster(request.cluster_id());
                if (valid.ok())
                  valid = transaction::CheckLevelForTransactions(replicas_.image().feature_level());
                if (valid.ok()) valid = CheckMarker(request);
                if (!valid.ok()) return respond(valid);
                WriteMarkers(request, std::move(respond));
              });
  table.Unary(transaction_methods::kDescribeProducers, peers_.executor(),
              [this](const v1::DescribeProducersRequest& request, const RequestContext& caller,
                     Responder<v1::DescribeProducersResponse> respond) {
                respond(DescribeProducers(request, *caller.guard));
              });
}

void MarkerService::WriteMarkers(const v1::WriteMarkersRequest& request,
                                 Responder<v1::WriteMarkersResponse> respond) {
  const TransactionMarker marker{ProducerId(request.producer_id()),
                                 ProducerEpoch(static_cast<int16_t>(request.producer_epoch())),
                                 request.transaction_number(), request.commit()};
  // A repeated marker would end the producer's next transaction (KAFKA-19446).
  const auto is_new = [marker](const Replica& leader) {
    return !leader.log().producers().HasEnded(marker.producer_id, marker.producer_epoch,
                                              marker.number);
  };
  FutureGroup<absl::Status> written;
  AllowAllGuard of_broker;
  for (const v1::TransactionPartition& asked : request.partitions()) {
    auto done = written.Add();
    // A deleted topic needs the marker, too, because it may be undeleted.
    const auto leader = FindLeaderForUpdate(
        replicas_, {asked.topic(), asked.topic_id(), asked.partition(), /*may_be_deleted=*/true},
        of_broker);
    if (!leader.ok()) {
      done(leader.status());
      continue;
    }
    // No transaction has records there, so there is nothing to end.
    if (IsInternalTopicName((*leader)->topic())) {
      done(absl::OkStatus());
      continue;
    }
    AppendMarker(**leader, marker, LeaderEpoch(request.coordinator_epoch()),
                 peers_.executor().clock().WallNow(), is_new, std::move(done));
  }
  v1::WriteMarkersResponse response;
  *response.mutable_partitions() = request.partitions();
  written.All().Then([response = std::move(response), respond](const auto& results) mutable {
    for (int i = 0; const absl::Status& result : results)
      *response.mutable_partitions(i++)->mutable_error() = ErrorFromStatus(result);
    respond(std::move(response));
  });
}

absl::StatusOr<v1::DescribeProducersResponse> MarkerService::DescribeProducers(
    const v1::DescribeProducersRequest& request, Permissions& permissions) const {
  if (request.partitions_size() > kMostPartitionsPerRequest)
    return MakeError(v1::INVALID_REQUEST, "the request names too many partitions");
  v1::DescribeProducersResponse response;
  std::set<PartitionId> described;
  for (const v1::TransactionPartition& asked : request.partitions()) {
    v1::PartitionProducers& result = *response.add_partitions();
    result.set_topic(asked.topic());
    result.set_topic_id(asked.topic_id());
    result.set_partition(asked.partition());
    auto replica = FindLeaderOrFollower(
        replicas_, {asked.topic(), asked.topic_id(), asked.partition()}, permissions);
    // Otherwise a small request could cause a huge response.
    if (replica.ok() && !described.insert((*replica)->id()).second)
      replica = MakeError(v1::INVALID_REQUEST, "the request names the partition more than once");
    if (replica.ok()) {
      AddProducers((*replica)->log(), result);
    } else {
      *result.mutable_error() = ErrorFromStatus(replica.status());
    }
  }
  return response;
}

}  // namespace conclave::broker
