#include "tools/cli/cluster/locked_cluster.h"

#include <poll.h>

#include <utility>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {
namespace {

constexpr int kLockPollMs = 50;

}  // namespace

absl::StatusOr<std::unique_ptr<FileLock>> LockCluster(FileSystem& fs, const Globals& globals,
                                                      const std::string& dir) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + Duration::Seconds(globals.timeout_seconds);
  for (;;) {
    auto lock = LocalCluster::Lock(fs, dir);
    if (lock.ok()) return lock;
    if (clock.Now() >= deadline) {
      return MakeError(v1::REQUEST_TIMED_OUT,
                       "another 'conclave cluster' command is still running for ", dir, ": ",
                       std::string(lock.status().message()));
    }
    poll(nullptr, 0, kLockPollMs);
  }
}

absl::StatusOr<LockedCluster> OpenCluster(FileSystem& fs, const Globals& globals,
                                          const std::string& dir) {
  // Locking would create the directory, so the cluster must be checked before.
  if (const auto there = LocalCluster::Load(fs, dir); !there.ok()) return there.status();
  ASSIGN_OR_RETURN(auto lock, LockCluster(fs, globals, dir));
  ASSIGN_OR_RETURN(auto cluster, LocalCluster::Load(fs, dir));
  return LockedCluster{std::move(lock), std::move(cluster)};
}

}  // namespace conclave::tools
