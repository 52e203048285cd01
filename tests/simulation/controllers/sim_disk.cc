#include "tests/simulation/controllers/sim_disk.h"

#include <glog/logging.h>

namespace conclave::control_sim {
namespace {

void EmptyDirectory(FileSystem& fs, const std::string& path) {
  const auto entries = fs.List(path);
  for (const DirectoryEntry& entry : *entries) {
    const std::string inner = JoinPath(path, entry.name);
    if (entry.is_directory) EmptyDirectory(fs, inner);
    CHECK((entry.is_directory ? fs.RemoveDirectory(inner) : fs.RemoveFile(inner)).ok());
  }
}

}  // namespace

broker::DirectorySetup SimDisk::Start(int shards, const NewExecutor& fast,
                                      const NewExecutor& slow) {
  if (!is_mounted) return {path, absl::NotFoundError(path + " is not mounted")};
  const auto add = [this](const NewExecutor& make) { return executors.emplace_back(make()).get(); };
  syncs = std::make_unique<broker::ExecutorSyncs>(*add(slow));
  broker::DirectorySetup setup{path, id, watched_fs.get(), syncs.get()};
  for (int i = 0; i < shards; ++i) {
    shard_executors.push_back(add(fast));
    setup.shards.push_back({shard_executors.back(),
                            add(fast),
                            {add(slow), add(slow), add(slow)},
                            {add(slow), add(slow), add(slow)}});
    setup.shards.back().compressor = setup.shards.back().readers.back();
  }
  return setup;
}

void SimDisk::Replace(DirectoryId new_id) {
  id = new_id;
  EmptyDirectory(*fs, path);
  CHECK(fs->SyncAll(path).ok());
}

}  // namespace conclave::control_sim
