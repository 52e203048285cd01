#include "broker/kafka/records/new_partitions.h"

#include <string>
#include <utility>

#include "common/network/rpc/fetch_payloads.h"

namespace conclave::kafka {
namespace {

constexpr Duration kProbeInterval = Duration::Milliseconds(5);
// How long the metadata of this broker may lag behind that of the client, and how long a new log
// may take.
constexpr Duration kMetadataPatience = Duration::Milliseconds(250);
constexpr Duration kCreationPatience = Duration::Seconds(2);

bool MaySoonBeServed(v1::ErrorCode code, Duration waited) {
  if (code == v1::LEADER_NOT_AVAILABLE) return waited < kCreationPatience;
  const bool is_unknown = code == v1::UNKNOWN_TOPIC_OR_PARTITION || code == v1::UNKNOWN_TOPIC_ID;
  return is_unknown && waited < kMetadataPatience;
}

}  // namespace

Future<bool> AwaitNewPartitions(const v1::ProduceRequest& request, KafkaExchange& exchange) {
  v1::ListOffsetsRequest probe;
  for (const v1::ProducePartition& partition : request.partitions()) {
    const std::string& topic = partition.topic().empty() ? partition.topic_id() : partition.topic();
    if (!exchange.connection().used_partitions.Add(topic, partition.partition())) continue;
    v1::ListOffsetsPartition& asked = *probe.add_partitions();
    asked.set_topic(partition.topic());
    asked.set_topic_id(partition.topic_id());
    asked.set_partition(partition.partition());
    asked.set_spec(v1::OFFSET_SPEC_EARLIEST);
  }
  const Clock& clock = exchange.environment().executor.clock();
  for (const MonotonicTime start = clock.Now(); !probe.partitions().empty();) {
    exchange.RunAlone();
    auto probing = exchange.Call(fetch_methods::kListOffsets, probe);
    const auto found = co_await probing;
    v1::ListOffsetsRequest rest;
    for (int i = 0; found.ok() && i < found->partitions_size(); ++i) {
      if (MaySoonBeServed(found->partitions(i).error().code(), clock.Now() - start)) {
        *rest.add_partitions() = probe.partitions(i);
      }
    }
    probe = std::move(rest);
    if (!probe.partitions().empty()) co_await exchange.Pause(kProbeInterval);
  }
  co_return true;
}

}  // namespace conclave::kafka
