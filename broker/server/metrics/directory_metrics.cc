#include "broker/server/metrics/directory_metrics.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "common/node/monitoring/node_metrics.h"

namespace conclave::broker {
namespace {

constexpr Metric kFull{"conclave_disk_full", MetricType::kGauge,
                       "1 if a directory refuses new records because its disk is almost full."};
constexpr Metric kHangs{"conclave_disk_hangs", MetricType::kGauge,
                        "1 if a disk does not finish its writes, or has hung within the last "
                        "minute."};
constexpr Metric kWritesFail{"conclave_disk_writes_fail", MetricType::kGauge,
                             "1 if a write to a log has failed within the last 10 s and has not "
                             "succeeded since."};
constexpr Metric kDirectoryState{"conclave_directory_state", MetricType::kGauge,
                                 "1 for the present state of a data directory, by directory and "
                                 "state: online, full, writes_fail, hangs or offline."};
constexpr Metric kDirectoryTotal{
    "conclave_directory_total_bytes", MetricType::kGauge,
    "The size of the disk of a data directory, in bytes, by directory."};
constexpr Metric kDirectoryFree{"conclave_directory_free_bytes", MetricType::kGauge,
                                "The free bytes on the disk of a data directory, by directory."};
constexpr Metric kDirectoryLogs{
    "conclave_directory_log_bytes", MetricType::kGauge,
    "The size of all logs in a data directory, in bytes, by directory."};
constexpr Metric kStrayLogs{
    "conclave_directory_stray_logs", MetricType::kGauge,
    "The logs in stray/ that wait for the decision of an operator, by directory."};
constexpr Metric kStrayBytes{"conclave_directory_stray_bytes", MetricType::kGauge,
                             "The size of the logs in stray/, in bytes, by directory."};
constexpr Metric kShardBusy{"conclave_shard_busy_seconds_total", MetricType::kCounter,
                            "The time for which the thread of a shard has worked, in seconds, by "
                            "shard. It includes waits for a CPU or the disk. A rate near 1 "
                            "means that the shard limits the throughput of its partitions."};
constexpr const Metric* kDirectoryMetrics[] = {
    &kFull,          &kHangs,         &kWritesFail, &kDirectoryState, &kDirectoryTotal,
    &kDirectoryFree, &kDirectoryLogs, &kStrayLogs,  &kStrayBytes,     &kShardBusy};

void AddDirectory(const v1::DirectoryDescription& directory, MetricSamples& samples) {
  for (int state = v1::DirectoryState_MIN; state <= v1::DirectoryState_MAX; ++state) {
    const std::string& name = v1::DirectoryState_Name(static_cast<v1::DirectoryState>(state));
    samples.Add(kDirectoryState, directory.state() == state ? 1 : 0,
                {{"directory", directory.path()},
                 {"state", absl::AsciiStrToLower(name.substr(sizeof "DIRECTORY_STATE"))}});
  }
  if (directory.state() == v1::DIRECTORY_STATE_OFFLINE) return;
  const MetricSamples::Labels labels{{"directory", directory.path()}};
  samples.Add(kDirectoryTotal, static_cast<double>(directory.total_bytes()), labels);
  samples.Add(kDirectoryFree, static_cast<double>(directory.free_bytes()), labels);
  samples.Add(kDirectoryLogs, static_cast<double>(directory.log_bytes()), labels);
  samples.Add(kStrayLogs, directory.stray_log_count(), labels);
  samples.Add(kStrayBytes, static_cast<double>(directory.stray_bytes()), labels);
}

}  // namespace

void AddDirectoryMetrics(const std::vector<v1::DirectoryDescription>& directories,
                         MetricSamples& samples) {
  using Description = v1::DirectoryDescription;
  uint64_t total_bytes = 0;
  uint64_t free_bytes = 0;
  for (const Description& directory : directories) {
    AddDirectory(directory, samples);
    total_bytes += directory.total_bytes();
    free_bytes += directory.free_bytes();
  }
  AddDiskSize(total_bytes, samples);
  AddFreeDiskSpace(free_bytes, samples);
  const auto is_any = [&](v1::DirectoryState state) {
    return std::ranges::count(directories, state, &Description::state) > 0 ? 1 : 0;
  };
  samples.Add(kFull, is_any(v1::DIRECTORY_STATE_FULL));
  samples.Add(kHangs, std::ranges::any_of(directories, &Description::has_hung_recently) ? 1 : 0);
  samples.Add(kWritesFail, is_any(v1::DIRECTORY_STATE_WRITES_FAIL));
}

void AddShardBusyTime(int shard, Duration busy, MetricSamples& samples) {
  samples.Add(kShardBusy, busy.seconds(), {{"shard", std::to_string(shard)}});
}

std::span<const Metric* const> DirectoryMetrics() { return kDirectoryMetrics; }

}  // namespace conclave::broker
