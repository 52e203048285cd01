#include "broker/server/metrics/share_metrics.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "conclave/v1/share.pb.h"

namespace conclave::broker {
namespace {

constexpr Metric kShareRecords{
    "conclave_share_unfinished_records", MetricType::kGauge,
    "The number of records that a share group has not finished, by group, topic and state: "
    "waiting, locked, delayed, or archiving while their dead letters are being written."};
constexpr Metric kShareFinished{
    "conclave_share_finished_records_total", MetricType::kCounter,
    "The number of records that a share group has finished, by group, topic and outcome: accepted, "
    "dead_letter, discarded without a dead letter, or deleted from the log before."};
constexpr Metric kShareAge{"conclave_share_oldest_record_seconds", MetricType::kGauge,
                           "The age of the oldest unfinished record of a share group, in seconds, "
                           "by group and topic. 0 if the group has finished everything.",
                           /*is_maximum=*/true};

constexpr const Metric* kShareMetrics[] = {&kShareRecords, &kShareFinished, &kShareAge};

// The sums over the partitions of one series.
struct ShareSums {
  void AddGauges(const ShareStatus& status) {
    const v1::SharePartitionDescription& partition = status.partition;
    by_state["waiting"] += static_cast<double>(partition.waiting());
    by_state["locked"] += static_cast<double>(partition.locked());
    by_state["delayed"] += static_cast<double>(partition.delayed());
    by_state["archiving"] += static_cast<double>(partition.archiving());
    has_unfinished |= status.Unfinished() > 0;
    if (partition.has_oldest_age_ms())
      age_ms = std::max(age_ms.value_or(0), partition.oldest_age_ms());
  }

  void AddCounters(const v1::ShareTotals& totals) {
    by_outcome["accepted"] += static_cast<double>(totals.accepted());
    by_outcome["dead_letter"] += static_cast<double>(totals.dead_letters());
    by_outcome["discarded"] += static_cast<double>(totals.discarded());
    by_outcome["deleted"] += static_cast<double>(totals.deleted());
  }

  void Export(const std::string& group, const std::string& topic, MetricSamples& samples) const {
    if (has_error || by_state.empty()) return;
    for (const auto& [state, count] : by_state)
      samples.Add(kShareRecords, count, {{"group", group}, {"topic", topic}, {"state", state}});
    for (const auto& [outcome, count] : by_outcome)
      samples.Add(kShareFinished, count,
                  {{"group", group}, {"topic", topic}, {"outcome", outcome}});
    if (has_unfinished && !age_ms) return;
    samples.Add(kShareAge, static_cast<double>(age_ms.value_or(0)) / 1000,
                {{"group", group}, {"topic", topic}});
  }

  std::map<std::string, double> by_state;
  std::map<std::string, double> by_outcome;
  std::optional<int64_t> age_ms;
  bool has_unfinished = false;
  bool has_error = false;
};

}  // namespace

void AddShareMetrics(const std::vector<ShareStatus>& statuses, size_t max_series,
                     MetricSamples& samples) {
  std::map<std::pair<std::string, std::string>, ShareSums> series;
  // The groups in this sum change, so a counter for them could decrease.
  ShareSums others;
  for (const ShareStatus& status : statuses) {
    const std::pair names(status.group, status.partition.topic());
    if (series.size() >= max_series && !series.contains(names)) {
      others.AddGauges(status);
      continue;
    }
    ShareSums& sums = series[names];
    sums.has_error |= status.partition.has_error();
    sums.AddGauges(status);
    sums.AddCounters(status.partition.totals());
  }
  for (const auto& [names, sums] : series) sums.Export(names.first, names.second, samples);
  others.Export("(other)", "(other)", samples);
}

std::span<const Metric* const> ShareMetrics() { return kShareMetrics; }

}  // namespace conclave::broker
