#ifndef CONCLAVE_BROKER_SERVER_METRICS_BUCKET_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_BUCKET_METRICS_H_

#include <span>

#include "common/base/metrics/metric_samples.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Adds the metrics of a broker's requests to the bucket, and of its backup of the metadata.
void AddBucketMetrics(const v1::BucketReport& report, MetricSamples& samples);
// Adds the metrics of one shard's uploads.
void AddUploadMetrics(const v1::UploadReport& report, MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> BucketMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_BUCKET_METRICS_H_
