#ifndef CONCLAVE_CONTROLLER_SERVER_CONTROLLER_METRICS_H_
#define CONCLAVE_CONTROLLER_SERVER_CONTROLLER_METRICS_H_

#include <cstdint>
#include <span>

#include "common/base/metrics/metric_samples.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/balance.pb.h"

namespace conclave::controller {

// Counts elections of partition leaders. A clean election loses no acknowledged record.
class ElectionCounter {
 public:
  // Counts the elections in a batch that is about to be applied to `before`.
  void Count(const MetadataImage& before, const v1::MetadataBatch& batch);

  uint64_t clean() const { return clean_; }
  uint64_t preferred() const { return preferred_; }
  uint64_t unclean() const { return unclean_; }

 private:
  uint64_t clean_ = 0;
  uint64_t preferred_ = 0;
  uint64_t unclean_ = 0;
};

// Adds the metrics of a controller. Only the active controller reports the numbers of brokers,
// topics and partitions, because the metadata of the others may be outdated.
void AddControllerMetrics(const MetadataImage& image, bool is_active,
                          const ElectionCounter& elections, MetricSamples& samples);

// Adds the metrics of moves and racks. `status` is the result of the balancer's last round.
void AddBalanceMetrics(const MetadataImage& image, const v1::GetBalanceResponse& status,
                       MetricSamples& samples);

// Adds the metrics of the metadata log and its snapshots.
void AddLogMetrics(uint64_t entries, LogIndex snapshot_index, uint64_t snapshot_failures,
                   MetricSamples& samples);

// Adds the metric that counts the brokers fenced because no node heard from them.
void AddSilentFencings(uint64_t count, MetricSamples& samples);

// Adds the metric that shows whether the controller's disk is full.
void AddFullDisk(bool is_full, MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> ControllerMetrics();

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_CONTROLLER_METRICS_H_
