#include "tests/simulation/cluster/order_workload.h"

#include <iterator>
#include <string>

#include "common/network/rpc/produce_payloads.h"

namespace conclave::cluster_sim {

OrderWorkload::OrderWorkload(Cluster& cluster, const Random& random, Coverage& coverage)
    : cluster_(cluster), random_(random), coverage_(coverage) {
  SendBurst();
}

void OrderWorkload::SendBurst() {
  if (!is_running_) return stream_.reset();
  cluster_.executor().PostAfter(Duration::Milliseconds(random_.Between(300, 1'500)),
                                [this] { SendBurst(); });
  if (stream_ == nullptr || random_.Chance(0.2)) {
    offsets_.clear();
    stream_ = std::make_unique<TypedClientStream<v1::ProduceRequest, v1::ProduceResponse>>(
        cluster_.transport(),
        control_sim::ControlPlane::EndpointTextOf(cluster_.plane().AnyBroker(random_)),
        produce_methods::kProduceStream, CallOptions(), cluster_.executor(),
        static_cast<MessageHandler<v1::ProduceResponse>*>(this));
  }
  for (int i = 0; i < 3; ++i) {
    v1::ProduceRequest request;
    request.set_acks(v1::ACKS_ALL);
    request.set_correlation_id(++last_request_);
    for (int partition = 0; partition < kPartitions; ++partition) {
      v1::ProducePartition& part = *request.add_partitions();
      part.set_topic(kTopic);
      part.set_partition(partition);
      part.add_records()->set_value(std::to_string(last_request_));
    }
    stream_->Send(request);
  }
}

void OrderWorkload::OnMessage(v1::ProduceResponse response) {
  for (int partition = 0; partition < kPartitions; ++partition) {
    if (response.partitions_size() != kPartitions ||
        response.partitions(partition).partition() != partition)
      return cluster_.Break("a produce response has another order than its request");
    const v1::ProducePartitionResult& result = response.partitions(partition);
    if (result.error().code() != v1::NONE) continue;
    coverage_.Count("orders of requests checked");
    std::map<int64_t, int64_t>& offsets = offsets_[partition];
    const auto at = offsets.emplace(response.correlation_id(), result.base_offset()).first;
    if ((at != offsets.begin() && std::prev(at)->second >= at->second) ||
        (std::next(at) != offsets.end() && std::next(at)->second <= at->second)) {
      return cluster_.Break("a batch has overtaken another one in partition " +
                            std::to_string(partition));
    }
  }
}

}  // namespace conclave::cluster_sim
