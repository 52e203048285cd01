#include "common/base/process/cpu_count.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace conclave {
namespace {

TEST(CpuCountTest, ReadsTheLimitsOfBothVersionsOfControlGroups) {
  const std::string root = testing::TempDir() + "/control-groups";
  const auto write = [&](const std::string& path, const char* text) {
    std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
    std::ofstream(root + path) << text;
  };
  write("/proc/self/cgroup", "0::/pod/broker\n");
  write("/sys/fs/cgroup/pod/broker/cpu.max", "max 100000\n");
  EXPECT_EQ(CpuLimitOfContainer(root), 0);
  write("/sys/fs/cgroup/pod/cpu.max", "250000 100000\n");
  EXPECT_EQ(CpuLimitOfContainer(root), 3);
  write("/proc/self/cgroup", "4:memory:/docker/1\n3:cpu,cpuacct:/docker/1\n");
  write("/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "50000\n");
  write("/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
  EXPECT_EQ(CpuLimitOfContainer(root), 1);
  EXPECT_GE(UsableCpus(), 1);
}

}  // namespace

}  // namespace conclave
