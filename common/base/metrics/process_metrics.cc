#include "common/base/metrics/process_metrics.h"

#include <sys/resource.h>
#include <unistd.h>

#include <cctype>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "common/base/process/open_descriptors.h"
#include "common/base/process/server_log.h"

namespace conclave {
namespace {

// Prometheus's client libraries use these names without a prefix, too.
constexpr Metric kCpu{"process_cpu_seconds_total", MetricType::kCounter,
                      "The processor time that the process has used, in seconds."};
constexpr Metric kMemory{"process_resident_memory_bytes", MetricType::kGauge,
                         "The physical memory that the process uses, in bytes."};
constexpr Metric kOpenFiles{"process_open_fds", MetricType::kGauge,
                            "The number of open file descriptors, including connections."};
constexpr Metric kMaxFiles{"process_max_fds", MetricType::kGauge,
                           "The maximum number of open file descriptors."};
constexpr Metric kStart{"process_start_time_seconds", MetricType::kGauge,
                        "The time at which the process started, in seconds since 1970."};
constexpr Metric kThreadCpu{"conclave_thread_cpu_seconds_total", MetricType::kCounter,
                            "The processor time of the threads with this name, in seconds. Threads "
                            "of one kind, such as all shards, are added together."};

constexpr Metric kSync{
    "conclave_sync_duration_seconds", MetricType::kHistogram,
    "The time that a sync to disk took, in seconds, by log: partition or raft. A slow disk shows "
    "here first."};

constexpr Metric kDroppedLogLines{
    "conclave_log_lines_dropped_total", MetricType::kCounter,
    "The log lines that are lost, because the standard error of the process did not take them."};

constexpr const Metric* kProcessMetrics[] = {&kCpu,   &kMemory,    &kOpenFiles, &kMaxFiles,
                                             &kStart, &kThreadCpu, &kSync,      &kDroppedLogLines};

struct Stat {
  std::string name;
  double cpu_seconds = 0;
  double start_seconds = 0;  // since the machine started
  double memory_bytes = 0;
};

// Reads a file such as /proc/self/stat. All values are 0 if that is impossible, for example because
// the thread has just ended.
Stat ReadStat(const std::string& path) {
  static const auto ticks = static_cast<double>(sysconf(_SC_CLK_TCK));
  static const auto page = static_cast<double>(sysconf(_SC_PAGESIZE));
  std::ifstream file(path);
  std::string text;
  std::getline(file, text);
  // The name is in parentheses and may itself contain spaces and parentheses.
  const size_t begin = text.find('('), end = text.rfind(')');
  if (begin == std::string::npos || end == std::string::npos) return {};
  Stat stat;
  stat.name = text.substr(begin + 1, end - begin - 1);
  std::istringstream rest(text.substr(end + 1));
  std::string state;
  rest >> state;
  // proc(5) numbers the fields; the state is field 3.
  for (int field = 4; field <= 24; ++field) {
    double value = 0;
    rest >> value;
    if (field == 14 || field == 15) stat.cpu_seconds += value / ticks;
    if (field == 22) stat.start_seconds = value / ticks;
    if (field == 24) stat.memory_bytes = value * page;
  }
  return stat;
}

double BootTime() {
  static const double time = [] {
    std::ifstream file("/proc/stat");
    for (std::string key; file >> key; file.ignore(1 << 20, '\n')) {
      double seconds = 0;
      if (key == "btime" && file >> seconds) return seconds;
    }
    return 0.0;
  }();
  return time;
}

// Adds the processor time of all threads. Those that differ only in their number count together.
void AddThreads(MetricSamples& samples) {
  std::map<std::string, double> by_name;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/task", error)) {
    const Stat stat = ReadStat(entry.path() / "stat");
    std::string name = stat.name;
    while (!name.empty() && std::isdigit(static_cast<unsigned char>(name.back())) != 0) {
      name.pop_back();
    }
    if (!name.empty() && name.back() == '-') name.pop_back();
    if (!stat.name.empty()) by_name[name] += stat.cpu_seconds;
  }
  for (const auto& [name, seconds] : by_name) samples.Add(kThreadCpu, seconds, {{"thread", name}});
}

}  // namespace

void AddProcessMetrics(MetricSamples& samples) {
  const Stat stat = ReadStat("/proc/self/stat");
  samples.Add(kCpu, stat.cpu_seconds);
  samples.Add(kMemory, stat.memory_bytes);
  samples.Add(kStart, BootTime() + stat.start_seconds);
  if (const auto descriptors = OpenDescriptors()) {
    samples.Add(kOpenFiles, static_cast<double>(descriptors->size()));
  }
  rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    samples.Add(kMaxFiles, static_cast<double>(limit.rlim_cur));
  }
  samples.Add(kDroppedLogLines, static_cast<double>(DroppedLogLines()));
  AddThreads(samples);
}

void AddSyncMetrics(const std::string& log, const DurationHistogram& durations,
                    MetricSamples& samples) {
  samples.Add(kSync, durations.Take(), {{"log", log}});
}

std::span<const Metric* const> ProcessMetrics() { return kProcessMetrics; }

}  // namespace conclave
