#include "common/base/process/cpu_count.h"

#include <sched.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <thread>

namespace conclave {
namespace {

// Returns 0 if the control group in `directory` has no limit.
int64_t CpuLimitOfGroup(const std::filesystem::path& directory) {
  int64_t quota = 0;
  int64_t period = 0;
  // Without a limit, the first file begins with "max", and the second one has -1.
  if (!(std::ifstream(directory / "cpu.max") >> quota >> period)) {
    std::ifstream(directory / "cpu.cfs_quota_us") >> quota;
    std::ifstream(directory / "cpu.cfs_period_us") >> period;
  }
  return quota > 0 && period > 0 ? (quota + period - 1) / period : 0;
}

}  // namespace

int CpuLimitOfContainer(const std::string& root) {
  int64_t least = INT32_MAX;
  std::ifstream groups(root + "/proc/self/cgroup");
  // Each line is "number:controllers:path". Version 2 names no controllers.
  for (std::string number, controllers, path; std::getline(groups, number, ':') &&
                                              std::getline(groups, controllers, ':') &&
                                              std::getline(groups, path);) {
    // The limits of the parents apply, too. A container may see only the last of these directories.
    for (std::filesystem::path group = path;; group = group.parent_path()) {
      const int64_t limit =
          CpuLimitOfGroup(root + "/sys/fs/cgroup/" + controllers + group.string());
      if (limit > 0) least = std::min(least, limit);
      if (group == group.parent_path()) break;
    }
  }
  return least == INT32_MAX ? 0 : static_cast<int>(least);
}

int UsableCpus() {
  cpu_set_t allowed;
  const int cpus = sched_getaffinity(0, sizeof allowed, &allowed) == 0
                       ? CPU_COUNT(&allowed)
                       : static_cast<int>(std::thread::hardware_concurrency());
  const int limit = CpuLimitOfContainer();
  return std::max(limit > 0 ? std::min(cpus, limit) : cpus, 1);
}

}  // namespace conclave
