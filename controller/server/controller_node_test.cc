#include "controller/server/controller_node.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/internal/controller.pb.h"
#include "raft/core/bootstrap.h"

namespace conclave::controller {

namespace {

class DiscardingStorage : public raft::LogStorage {
  absl::Status Append(const std::vector<raft::Write>&) override { return absl::OkStatus(); }
};

// Tests LeaderRole and MethodRegistrar in a controller that is the only voter.
class ControllerNodeTest : public ::testing::Test {
 protected:
  ControllerNodeTest() {
    ControllerConfig config;
    config.node_id = NodeId(1);
    config.data_dir = "data";
    config.heartbeat_interval = Duration::Milliseconds(200);
    config.election_timeout_min = Duration::Milliseconds(500);
    config.election_timeout_max = Duration::Seconds(1);
    const DirectoryId directory = DirectoryId::FromRandom(7, 7);
    node_ = *ControllerNode::Create(
        config, {NodeRole::kController, 1, ClusterId::FromRandom(7, 8), directory},
        raft::FormatInitialVoters(*raft::VoterSet::Of({{{NodeId(1), directory}, "a:1"}})),
        std::make_unique<DiscardingStorage>(),
        {*transport_, executor_, executor_, executor_, executor_, fs_, Random(1),
         [](const absl::Status& why) { ADD_FAILURE() << why; }, gate_});
    node_->AddMethods(table_);
  }
  ~ControllerNodeTest() override { executor_.Stop(); }

  template <class Request, class Response>
  v1::ErrorCode Call(const Method<Request, Response>& method, Request request = {}) {
    std::optional<v1::ErrorCode> code;
    table_.Call(method, request, {}, [&](auto response) { code = ErrorCodeOf(response.status()); });
    scheduler_.RunFor(Duration::Seconds(10));
    return code.value();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimFileSystem fs_;
  MemoryNetwork network_;
  std::unique_ptr<Transport> transport_ = network_.Join("a");
  std::unique_ptr<ControllerNode> node_;
  const std::shared_ptr<security::NodeGate> gate_ = security::OpenGate(executor_);
  MethodTable table_{gate_};
};

TEST_F(ControllerNodeTest, AnInactiveControllerDescribesOnlyItselfAndTheQuorum) {
  EXPECT_EQ(Call(controller_methods::kDescribeController), v1::NONE);
  EXPECT_EQ(Call(admin_methods::kDescribeQuorum), v1::NONE);
  EXPECT_EQ(Call(admin_methods::kDescribeCluster), v1::NOT_CONTROLLER);
  EXPECT_EQ(Call(admin_methods::kAlterBalance), v1::NOT_CONTROLLER);
  EXPECT_EQ(Call(admin_methods::kGetHealth), v1::NOT_CONTROLLER);
}

TEST_F(ControllerNodeTest, RefusesACallerOfAnotherCluster) {
  v1::DescribeControllerRequest request;
  request.set_cluster_id(ClusterId::FromRandom(1, 2).ToBytes());
  EXPECT_EQ(Call(controller_methods::kDescribeController, request), v1::INCONSISTENT_CLUSTER_ID);
}

TEST_F(ControllerNodeTest, TheActiveControllerCommitsChangesAndAnswersReads) {
  executor_.Post([this] { node_->Start("a:1"); });
  scheduler_.RunFor(Duration::Seconds(5));
  const LogIndex before = node_->committed().position().index;
  v1::AlterBalanceRequest pause;
  pause.set_is_paused(true);
  EXPECT_EQ(Call(admin_methods::kAlterBalance, pause), v1::NONE);
  EXPECT_GT(node_->committed().position().index, before);
  EXPECT_EQ(Call(admin_methods::kDescribeCluster), v1::NONE);
  EXPECT_EQ(Call(admin_methods::kGetHealth), v1::NONE);
  EXPECT_EQ(Call(admin_methods::kCheckStop), v1::INVALID_REQUEST);
  EXPECT_EQ(Call(admin_methods::kTransferLeader), v1::INVALID_REQUEST);
}

}  // namespace

}  // namespace conclave::controller
