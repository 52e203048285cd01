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

// Returns the name or the id of the topic, whichever the request has.
template <class Partition>
const std::string& TopicKeyOf(const Partition& partition) {
  return partition.topic().empty() ? partition.topic_id() : partition.topic();
}

// Returns a request that asks for those partitions of `request` whose logs may not exist yet.
v1::ListOffsetsRequest ProbeFor(const v1::ProduceRequest& request, ConnectionState& connection) {
  const Environment& shared = connection.environment;
  v1::ListOffsetsRequest probe;
  for (const v1::ProducePartition& partition : request.partitions()) {
    const std::string& topic = TopicKeyOf(partition);
    const int32_t index = partition.partition();
    if (!connection.used_partitions.Add(topic, index)) continue;
    if (shared.ready_partitions.Contains(topic, index, shared.addresses.metadata_index())) continue;
    v1::ListOffsetsPartition& asked = *probe.add_partitions();
    asked.set_topic(partition.topic());
    asked.set_topic_id(partition.topic_id());
    asked.set_partition(index);
    asked.set_spec(v1::OFFSET_SPEC_EARLIEST);
  }
  return probe;
}

}  // namespace

Future<bool> AwaitNewPartitions(const v1::ProduceRequest& request, KafkaExchange& exchange) {
  Environment& shared = exchange.connection().environment;
  const Clock& clock = shared.executor.clock();
  v1::ListOffsetsRequest probe = ProbeFor(request, exchange.connection());
  for (const MonotonicTime start = clock.Now(); !probe.partitions().empty();) {
    exchange.RunAlone();
    const LogIndex metadata = shared.addresses.metadata_index();
    auto probing = exchange.Call(fetch_methods::kListOffsets, probe);
    const auto found = co_await probing;
    v1::ListOffsetsRequest rest;
    for (int i = 0; found.ok() && i < found->partitions_size(); ++i) {
      const v1::ListOffsetsPartition& asked = probe.partitions(i);
      const v1::ErrorCode code = found->partitions(i).error().code();
      if (code == v1::NONE)
        shared.ready_partitions.Add(TopicKeyOf(asked), asked.partition(), metadata);
      if (MaySoonBeServed(code, clock.Now() - start)) *rest.add_partitions() = asked;
    }
    probe = std::move(rest);
    if (!probe.partitions().empty()) co_await exchange.Pause(kProbeInterval);
  }
  co_return true;
}

}  // namespace conclave::kafka
