#include "tests/simulation/cluster/kafka/kafka_client.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/data/kafka/messages/find_coordinator.h"
#include "common/data/kafka/messages/metadata.h"
#include "tests/simulation/controllers/sim_kafka_listener.h"

namespace conclave::cluster_sim {

KafkaClient::KafkaClient(Cluster& cluster, const Random& random, const std::string& name,
                         std::string topic)
    : cluster_(cluster),
      random_(random.Fork(name)),
      host_(cluster.scheduler(), cluster.plane().network(), name),
      topic_(std::move(topic)) {}

KafkaSocket& KafkaClient::SocketTo(const std::string& endpoint) {
  return sockets_.try_emplace(endpoint, cluster_, host_, endpoint).first->second;
}

KafkaSocket& KafkaClient::AnySocket() {
  const int node = cluster_.plane().AnyBroker(random_);
  return SocketTo(
      control_sim::SimKafkaListener::EndpointOn(control_sim::ControlPlane::NameOf(node)));
}

Future<bool> KafkaClient::Pause(int64_t max_ms) {
  const Future<bool>::Promise over;
  host_.executor().PostAfter(Duration::Microseconds(random_.Between(0, max_ms * 1000)),
                             [over] { over.Set(true); });
  return over.future();
}

Future<bool> KafkaClient::RefreshMetadata() {
  co_await Pause(200);
  kafka::MetadataRequest request;
  request.topics->emplace_back().name = topic_;
  const auto response = co_await AnySocket().Call(12, std::move(request), kTimeout);
  if (!response) co_return false;
  for (const auto& partition : response->topics.at(0).partitions) {
    Leader& leader = leaders_[partition.partition_index];
    if (partition.leader_epoch < leader.epoch) continue;
    leader = {"", partition.leader_epoch};
    for (const auto& broker : response->brokers) {
      if (broker.node_id != partition.leader_id) continue;
      leader.endpoint = absl::StrCat(broker.host, ":", broker.port);
    }
  }
  co_return true;
}

Future<std::string> KafkaClient::FindCoordinator(std::string key, bool is_transactional_id) {
  co_await Pause(300);
  kafka::FindCoordinatorRequest request;
  request.key = key;
  request.key_type = is_transactional_id ? 1 : 0;
  const auto response = co_await AnySocket().Call(3, std::move(request), kTimeout);
  if (!response) co_return "";
  if (response->error_code == kafka::ErrorCode::kNone) {
    co_return absl::StrCat(response->host, ":", response->port);
  }
  ExpectOneOf("FindCoordinator", response->error_code,
              std::vector(1, kafka::ErrorCode::kCoordinatorNotAvailable));
  co_return "";
}

void KafkaClient::ExpectOneOf(const char* api, kafka::ErrorCode code,
                              const std::vector<kafka::ErrorCode>& allowed) {
  if (code == kafka::ErrorCode::kNone || std::ranges::count(allowed, code) > 0) return;
  cluster_.Break(absl::StrCat(host_.name(), " got the error ", kafka::ErrorName(code), " for ", api,
                              ", which makes Kafka's clients fail"));
}

}  // namespace conclave::cluster_sim
