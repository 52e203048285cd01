#include "broker/server/coordinator/inter_broker_client.h"

#include <string_view>

#include "broker/coordinator/key_partition.h"
#include "common/base/error/error.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/record/transaction_marker.h"
#include "common/network/rpc/peer_methods.h"

namespace conclave::broker {
namespace {

absl::Status NoSuchTopic(const std::string& topic) {
  return MakeError(v1::COORDINATOR_NOT_AVAILABLE, "this broker does not know the topic ", topic);
}

// Returns true if the coordinator itself has refused the request, and would refuse it again.
bool IsVerdict(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return code == v1::PRODUCER_FENCED || code == v1::INVALID_PRODUCER_ID_MAPPING ||
         code == v1::TRANSACTION_ABORTABLE || code == v1::TRANSACTION_ABORTED ||
         code == v1::INVALID_REQUEST;
}

}  // namespace

BrokerId ActiveBrokerAt(const MetadataImage& image, const std::string& endpoint) {
  BrokerId found = kNoBroker;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced || broker.endpoint != endpoint) continue;
    if (found != kNoBroker) return kNoBroker;
    found = id;
  }
  return found;
}

absl::StatusOr<std::string> InterBrokerClient::LeaderOf(const PartitionId& id) const {
  const Partition* partition = image_.FindPartition(id);
  if (partition == nullptr) return NoSuchTopic("of partition " + ToString(id));
  if (const Broker* leader = image_.FindBroker(partition->leader)) return leader->endpoint;
  return MakeError(v1::COORDINATOR_NOT_AVAILABLE, image_.FindTopicIncludingDeleted(id.topic)->name,
                   "-", id.index.value(), " has no leader");
}

absl::StatusOr<std::string> InterBrokerClient::CoordinatorOf(const char* name,
                                                             const std::string& key) const {
  const Topic* topic = image_.FindTopic(name);
  if (topic == nullptr) return NoSuchTopic(name);
  const auto partitions = static_cast<int32_t>(topic->partitions.size());
  return LeaderOf({topic->id, PartitionIndex(coordinator::PartitionOfKey(key, partitions))});
}

absl::StatusOr<std::string> InterBrokerClient::CoordinatorOf(ProducerId producer) const {
  const Topic* topic = image_.FindTopic(kTransactionStateTopic);
  if (topic == nullptr) return NoSuchTopic(kTransactionStateTopic);
  return LeaderOf({topic->id, PartitionIndex(CoordinatorPartitionOf(producer))});
}

void InterBrokerClient::Verify(v1::VerifyTransactionRequest request,
                               const Done<v1::VerifyTransactionResponse>& done) {
  executor_.CheckCurrent();
  request.set_metadata_index(static_cast<int64_t>(image_.position().index.value()));
  const auto coordinator = CoordinatorOf(kTransactionStateTopic, request.transactional_id());
  Call(coordinator, peer_methods::kVerifyTransaction, std::move(request),
       [done](const absl::StatusOr<v1::VerifyTransactionResponse>& result) {
         if (result.ok() || IsVerdict(result.status())) return done(result);
         done(MakeError(v1::COORDINATOR_NOT_AVAILABLE,
                        "the transaction coordinator has not confirmed the transaction, so nothing "
                        "was stored. Try again. The cause: " +
                            Describe(result.status())));
       });
}

absl::Status InterBrokerClient::CheckCluster(const std::string& cluster_id) const {
  if (cluster_id.empty() || cluster_id == cluster_id_.ToBytes()) return absl::OkStatus();
  return MakeError(v1::INCONSISTENT_CLUSTER_ID, "this broker belongs to cluster ",
                   cluster_id_.ToString(), ", but the request is for another cluster");
}

}  // namespace conclave::broker
