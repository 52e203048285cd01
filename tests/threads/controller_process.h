#ifndef CONCLAVE_TESTS_THREADS_CONTROLLER_PROCESS_H_
#define CONCLAVE_TESTS_THREADS_CONTROLLER_PROCESS_H_

#include <glog/logging.h>

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/executor/thread_executor.h"
#include "common/base/fs/posix_file_system.h"
#include "common/network/transport/memory_transport.h"
#include "controller/server/controller_node.h"
#include "raft/core/voter_set.h"
#include "raft/storage/rocksdb_log_storage.h"

namespace conclave {

inline const ClusterId kCluster = ClusterId::FromRandom(1, 1);

inline std::string ControllerEndpoint(int id) {
  return "controller-" + std::to_string(id) + ":7300";
}

inline raft::VoterSet Voters() {
  std::vector<raft::VoterSet::Member> members;
  for (int id = 1; id <= 3; ++id) {
    members.push_back({{NodeId(id), DirectoryId::FromRandom(2, id)}, ControllerEndpoint(id)});
  }
  return *raft::VoterSet::Of(std::move(members));
}

// A controller with its threads and its RocksDB.
class ControllerProcess {
 public:
  ControllerProcess(int id, const std::string& directory, MemoryNetwork& network,
                    const Clock& clock)
      : name_("controller-" + std::to_string(id)),
        network_(network),
        transport_(network.Join(name_)),
        executor_(clock, {.name = "controller"}),
        storage_executor_(clock, {.name = "storage"}),
        snapshot_executor_(clock, {.name = "snapshots"}) {
    ControllerConfig config;
    config.node_id = NodeId(id);
    config.listener = *ParseEndpoint(ControllerEndpoint(id));
    config.heartbeat_interval = Duration::Milliseconds(200);
    config.election_timeout_min = Duration::Milliseconds(500);
    config.election_timeout_max = Duration::Milliseconds(1000);
    config.broker_session_timeout = Duration::Seconds(6);
    config.broker_session_grace = Duration::Milliseconds(200);
    config.data_dir = directory;
    config.snapshot_bytes = 500;
    config.retained_entries = 0;
    config.balance.interval = Duration::Milliseconds(200);
    config.balance.settle_time = Duration();
    auto log = raft::RocksDbLogStorage::Open(directory);
    CHECK(log.ok()) << log.status();
    auto state = (*log)->Load();
    CHECK(state.ok()) << state.status();
    auto node = controller::ControllerNode::Create(
        config,
        {NodeRole::kController, id, kCluster,
         DirectoryId::FromRandom(2, static_cast<uint64_t>(id))},
        *std::move(state), *std::move(log),
        {*transport_, executor_, storage_executor_, snapshot_executor_, snapshot_executor_, fs_,
         Random(static_cast<uint64_t>(id)), [](const absl::Status& why) { LOG(FATAL) << why; },
         security::OpenGate(executor_)});
    CHECK(node.ok()) << node.status();
    node_ = *std::move(node);
    MethodTable methods(node_->gate());
    node_->AddMethods(methods);
    auto server = transport_->Listen(ControllerEndpoint(id), methods.ServerMethods());
    CHECK(server.ok()) << server.status();
    server_ = *std::move(server);
    executor_.Post([this, id] { node_->Start(ControllerEndpoint(id)); });
  }

  // Simulates kill -9. The object exists until all nodes have stopped, because others may be
  // sending to it.
  void Kill() {
    executor_.Stop();
    storage_executor_.Stop();
    snapshot_executor_.Stop();
    network_.Kill(name_);
    server_.reset();
    node_.reset();
  }

  bool IsActive() {
    std::promise<bool> active;
    executor_.Post([&] { active.set_value(node_->IsActive()); });
    return active.get_future().get();
  }

 private:
  const std::string name_;
  MemoryNetwork& network_;
  const std::unique_ptr<Transport> transport_;
  ThreadExecutor executor_;
  ThreadExecutor storage_executor_;
  ThreadExecutor snapshot_executor_;
  PosixFileSystem fs_;
  std::unique_ptr<controller::ControllerNode> node_;
  std::unique_ptr<Server> server_;
};

}  // namespace conclave

#endif  // CONCLAVE_TESTS_THREADS_CONTROLLER_PROCESS_H_
