#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_DISK_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_DISK_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "broker/partition/testing/executor_syncs.h"
#include "broker/server/shards/directory_setup.h"
#include "common/base/fs/sim_file_system.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave::control_sim {

// One disk of a simulated machine, with its data directory. A broker's threads for this disk belong
// to it, too.
struct SimDisk {
  using NewExecutor = std::function<std::unique_ptr<SimExecutor>()>;

  // Creates the threads of a process. Those from `slow` wait for the disk in each task. The broker
  // uses the disk through `watched_fs`.
  broker::DirectorySetup Start(int shards, const NewExecutor& fast, const NewExecutor& slow);
  // Deletes everything, as if an operator had formatted a new disk.
  void Replace(DirectoryId new_id);

  std::string path;
  DirectoryId id;
  std::unique_ptr<SimFileSystem> fs;
  // True if the setting data.dirs names the directory.
  bool is_used = false;
  bool is_mounted = true;
  MonotonicTime hangs_until;
  // Each sync takes this much longer than usual.
  Duration slowness;

  // These exist while a broker runs on the disk. The first executor syncs.
  std::vector<std::unique_ptr<SimExecutor>> executors;
  std::vector<SimExecutor*> shard_executors;
  std::unique_ptr<FileSystem> watched_fs;
  std::unique_ptr<broker::ExecutorSyncs> syncs;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_DISK_H_
