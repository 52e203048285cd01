#include "broker/server/metrics/link_metrics.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "common/base/types/time.h"
#include "common/data/link/copy_reports.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {
namespace {

constexpr Metric kLinkFetched{"conclave_link_fetched_bytes_total", MetricType::kCounter,
                              "The bytes that the broker has fetched from the source."};
constexpr Metric kLinkLag{
    "conclave_link_lag_offsets", MetricType::kGauge,
    "The number of offsets that are not copied yet, in the partitions that the broker leads."};
constexpr Metric kLinkLagSeconds{
    "conclave_link_lag_seconds", MetricType::kGauge,
    "The time since the slowest of these partitions had all acknowledged records of the source. "
    "+Inf if its leader has never caught up.",
    /*is_maximum=*/true};
constexpr Metric kLinkStopped{
    "conclave_link_stopped_partitions", MetricType::kGauge,
    "The number of these partitions that wait for 'conclave link repair'."};
constexpr Metric kLinkFailing{
    "conclave_link_failing", MetricType::kGauge,
    "1 if the broker has failed for 15 seconds to copy records, topics, ACLs or offsets.",
    /*is_maximum=*/true};
constexpr Metric kLinkLate{
    "conclave_link_late_offsets", MetricType::kGauge,
    "The number of offsets that the source has beyond the ends at which topics were promoted."};

constexpr Metric kLinkCutAge{"conclave_link_cut_age_seconds", MetricType::kGauge,
                             "The age of the offsets with which groups would start after a forced "
                             "promotion. One broker reports it.",
                             /*is_maximum=*/true};
constexpr const Metric* kLinkMetrics[] = {&kLinkFetched, &kLinkLag,     &kLinkLagSeconds,
                                          &kLinkStopped, &kLinkFailing, &kLinkLate,
                                          &kLinkCutAge};

}  // namespace

void AddLinkMetrics(const LinkState& links, const std::vector<v1::LinkReport>& reports,
                    MetricSamples& samples) {
  for (const v1::LinkReport& report : reports) {
    const v1::LinkRecord* link = links.Find(report.link_id());
    if (link == nullptr) continue;
    int64_t lag = 0;
    double lag_seconds = 0;
    int64_t stopped = 0;
    int64_t late = 0;
    int64_t failing_ms = report.sync().failing_ms();
    for (const v1::CopyReport& copy : report.partitions()) {
      lag += LagOf(copy);
      lag_seconds = std::max(lag_seconds, copy.has_caught_up()
                                              ? Duration::Milliseconds(copy.lag_ms()).seconds()
                                              : HUGE_VAL);
      stopped += IsStopped(links.CopyOf(PartitionIdIn(copy)).state());
      failing_ms = std::max(failing_ms, copy.failing_ms());
    }
    for (const v1::LateWrites& writes : report.sync().late_writes()) late += writes.offsets();
    const auto add = [&](const Metric& metric, auto value) {
      samples.Add(metric, static_cast<double>(value), {{"link", link->name()}});
    };
    add(kLinkFetched, report.fetched_bytes());
    add(kLinkLag, lag);
    add(kLinkLagSeconds, lag_seconds);
    if (const v1::CutReport& cut = report.sync().cut(); report.sync().has_cut())
      add(kLinkCutAge,
          cut.has_unix_ms() ? Duration::Milliseconds(cut.age_ms()).seconds() : HUGE_VAL);
    add(kLinkStopped, stopped);
    add(kLinkFailing,
        failing_ms >= kLinkFailingMs && !link->is_finished() && !link->settings().is_paused());
    add(kLinkLate, late);
  }
}

std::span<const Metric* const> LinkMetrics() { return kLinkMetrics; }

}  // namespace conclave::broker
