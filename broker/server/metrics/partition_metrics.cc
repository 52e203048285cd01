#include "broker/server/metrics/partition_metrics.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "broker/partition/replica/replica.h"

namespace conclave::broker {
namespace {

constexpr Metric kLeader{"conclave_partition_leader", MetricType::kGauge,
                         "1 if this broker leads the partition, otherwise 0."};
constexpr Metric kInSync{"conclave_partition_in_sync", MetricType::kGauge,
                         "1 if this replica is in the ISR, otherwise 0."};
constexpr Metric kStart{"conclave_partition_log_start_offset", MetricType::kGauge,
                        "The first offset that this replica still has."};
constexpr Metric kHighWatermark{
    "conclave_partition_high_watermark", MetricType::kGauge,
    "The offset after the last committed record, as far as this replica knows."};
constexpr Metric kEnd{"conclave_partition_log_end_offset", MetricType::kGauge,
                      "The offset after the last record of this replica."};
constexpr Metric kSize{"conclave_partition_size_bytes", MetricType::kGauge,
                       "The size of this replica in bytes."};

constexpr const Metric* kPartitionMetrics[] = {&kLeader,        &kInSync, &kStart,
                                               &kHighWatermark, &kEnd,    &kSize};

// Producers wait for the same executor, so each task must be short.
constexpr int32_t kPartitionsPerTask = 100;

void AddReplica(const Replica& replica, bool is_in_sync, MetricSamples& samples) {
  const MetricSamples::Labels labels{{"topic", replica.topic()},
                                     {"partition", ToString(replica.id().index)}};
  samples.Add(kLeader, replica.leader() != nullptr ? 1 : 0, labels);
  samples.Add(kInSync, is_in_sync ? 1 : 0, labels);
  samples.Add(kStart, static_cast<double>(replica.reader().start().value()), labels);
  samples.Add(kHighWatermark, static_cast<double>(replica.high_watermark().value()), labels);
  samples.Add(kEnd, static_cast<double>(replica.reader().end().value()), labels);
  samples.Add(kSize, static_cast<double>(replica.log().size_bytes()), labels);
}

// Adds the partitions from number `first` on. The topic may be deleted between two tasks.
void AddFrom(const ReplicaManager& replicas, TopicId topic, int32_t first, Executor& executor,
             MetricSamples& samples, std::function<void()> done) {
  const int32_t end = first + kPartitionsPerTask;
  for (int32_t index = first; index < end; ++index) {
    const PartitionId id{topic, PartitionIndex(index)};
    const Partition* partition = replicas.image().FindPartition(id);
    if (partition == nullptr) return done();
    if (const Replica* replica = replicas.Find(id);
        replica != nullptr && !replica->metadata().is_future) {
      AddReplica(*replica, partition->InIsr(replicas.self()), samples);
    }
  }
  executor.Post([&replicas, topic, end, &executor, &samples, done = std::move(done)] {
    AddFrom(replicas, topic, end, executor, samples, done);
  });
}

}  // namespace

void AddPartitionMetrics(const ReplicaManager& replicas, const std::string& topic,
                         Executor& executor, MetricSamples& samples, std::function<void()> done) {
  const Topic* found = replicas.image().FindTopic(topic);
  if (found == nullptr) return done();
  AddFrom(replicas, found->id, 0, executor, samples, std::move(done));
}

std::span<const Metric* const> PartitionMetrics() { return kPartitionMetrics; }

}  // namespace conclave::broker
