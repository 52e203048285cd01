// Single faults of the quorum, as clients see them. docs/simulation.md lists the numbered cases.
// The tests of raft/core check the same rules without a cluster.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <functional>
#include <iostream>
#include <optional>
#include <string>

#include "client/admin/admin_client.h"
#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/endpoint.h"
#include "common/data/identity/identity.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/server/controller_node.h"
#include "raft/core/bootstrap.h"
#include "raft/core/voter_set.h"
#include "tests/simulation/controllers/control_plane.h"
#include "tests/simulation/controllers/sim_raft_disk.h"

namespace conclave::control_sim {
namespace {

// The greatest election timeout in the configuration of ControlPlane.
constexpr Duration kElectionTimeout = Duration::Seconds(1);

// The only controller of another cluster. It uses the address of one of the plane's controllers
// that is down.
class ForeignController {
 public:
  ForeignController(ControlPlane& plane, int node, uint64_t seed)
      : plane_(plane),
        name_(ControlPlane::NameOf(node)),
        clock_(plane.scheduler()),
        executor_(plane.scheduler(), clock_),
        storage_executor_(plane.scheduler(), clock_),
        transport_(plane.network().Join(name_)) {
    const std::string endpoint = ControlPlane::EndpointTextOf(node);
    const DirectoryId directory = DirectoryId::FromRandom(7, 7);
    disk_ = std::make_unique<SimRaftDisk>(
        raft::FormatInitialVoters(*raft::VoterSet::Of({{{NodeId(node), directory}, endpoint}})));
    ControllerConfig config;
    config.balance.interval = Duration();
    config.node_id = NodeId(node);
    config.listener = *ParseEndpoint(endpoint);
    config.data_dir = "data";
    config.heartbeat_interval = Duration::Milliseconds(200);
    config.election_timeout_min = Duration::Milliseconds(500);
    config.election_timeout_max = kElectionTimeout;
    config.broker_session_timeout = Duration::Seconds(6);
    config.broker_session_grace = Duration::Milliseconds(200);
    const Identity identity{NodeRole::kController, node, ClusterId::FromRandom(7, 8), directory};
    node_ = *controller::ControllerNode::Create(
        config, identity, disk_->state(), disk_->NewStorage(),
        {.transport = *transport_,
         .executor = executor_,
         .storage_executor = storage_executor_,
         .snapshot_executor = storage_executor_,
         .planning_executor = storage_executor_,
         .fs = fs_,
         .random = Random(seed),
         .on_fatal = [](const absl::Status& why) { ADD_FAILURE() << why; },
         .gate = security::OpenGate(executor_)});
    MethodTable methods(node_->gate());
    node_->AddMethods(methods);
    server_ = *transport_->Listen(endpoint, methods.ServerMethods());
    executor_.Post([this, endpoint] { node_->Start(endpoint); });
  }
  ~ForeignController() { Stop(); }

  // Releases the address.
  void Stop() {
    if (node_ == nullptr) return;
    plane_.network().Kill(name_);
    executor_.Stop();
    storage_executor_.Stop();
    server_.reset();
    node_.reset();
    transport_.reset();
  }
  const controller::ControllerNode& node() const { return *node_; }

 private:
  ControlPlane& plane_;
  const std::string name_;
  SimClock clock_;
  SimExecutor executor_;
  SimExecutor storage_executor_;
  std::unique_ptr<Transport> transport_;
  SimFileSystem fs_;
  std::unique_ptr<SimRaftDisk> disk_;
  std::unique_ptr<controller::ControllerNode> node_;
  std::unique_ptr<Server> server_;
};

class QuorumScenario : public testing::TestWithParam<uint64_t> {
 protected:
  QuorumScenario()
      : plane_(Random(GetParam()), {.text = getenv("TRACE") != nullptr ? &std::cerr : nullptr}),
        clock_(plane_.scheduler()),
        executor_(plane_.scheduler(), clock_),
        transport_(plane_.network().Join("client")) {
    FLAGS_minloglevel = google::GLOG_FATAL;
    client::AdminClient::Options options;
    options.bootstrap = plane_.BrokerEndpoints();
    options.timeout = Duration::Seconds(30);
    options.attempt_timeout = Duration::Seconds(3);
    admin_ =
        std::make_unique<client::AdminClient>(options, *transport_, executor_, Random(GetParam()));
  }
  ~QuorumScenario() override {
    executor_.Stop();
    EXPECT_EQ(plane_.violation(), "");
  }

  bool RunUntil(Duration limit, const std::function<bool()>& done) {
    const MonotonicTime end = plane_.scheduler().now() + limit;
    while (plane_.violation().empty() && !done()) {
      if (plane_.scheduler().now() >= end) return false;
      plane_.RunFor(Duration::Milliseconds(5));
    }
    return plane_.violation().empty();
  }
  void WaitUntilWhole() {
    ASSERT_TRUE(RunUntil(Duration::Seconds(30), [this] { return plane_.WhyNotWhole().empty(); }))
        << plane_.WhyNotWhole();
  }
  // Starts another cluster's controller at the address of a crashed controller.
  void LetTake(int node) {
    foreign_ = std::make_unique<ForeignController>(plane_, node, GetParam());
    ASSERT_TRUE(RunUntil(Duration::Seconds(30), [this] { return foreign_->node().IsActive(); }));
    // Waits until it has written its first records.
    plane_.RunFor(Duration::Seconds(1));
    foreign_since_ = foreign_->node().committed().position();
  }
  // Starts to create a topic. Sets `created` when there is an answer.
  void Create(const std::string& name, std::optional<absl::Status>& created) {
    v1::CreateTopicsRequest request;
    request.add_topics()->set_name(name);
    admin_->CreateTopics(request, [&created](absl::StatusOr<v1::CreateTopicsResponse> response) {
      created = response.ok() ? StatusFromError(response->topics(0).error()) : response.status();
    });
  }
  v1::GetHealthResponse Health() {
    std::optional<absl::StatusOr<v1::GetHealthResponse>> health;
    admin_->GetHealth({}, [&](absl::StatusOr<v1::GetHealthResponse> got) { health = got; });
    EXPECT_TRUE(RunUntil(Duration::Seconds(60), [&] { return health.has_value(); }));
    return health.value().value();
  }
  bool IsSafeToStop(int controller) {
    v1::CheckStopRequest request;
    request.set_controller_id(controller);
    std::optional<absl::StatusOr<v1::CheckStopResponse>> check;
    admin_->CheckStop(request, [&](absl::StatusOr<v1::CheckStopResponse> got) { check = got; });
    EXPECT_TRUE(RunUntil(Duration::Seconds(60), [&] { return check.has_value(); }));
    return check.value().value().obstacles().empty();
  }

  ControlPlane plane_;
  SimClock clock_;
  SimExecutor executor_;
  std::unique_ptr<Transport> transport_;
  std::unique_ptr<client::AdminClient> admin_;
  std::unique_ptr<ForeignController> foreign_;
  MetadataPosition foreign_since_;
};

// R5 (etcd-io/raft#266): the leader can send but not receive, so the others still get its
// heartbeats. It must resign by itself, and another controller must become active.
TEST_P(QuorumScenario, R5ALeaderThatCannotReceiveIsReplaced) {
  WaitUntilWhole();
  const int deaf = plane_.Active();
  for (int node = 0; node < plane_.nodes(); ++node) {
    if (node != deaf) plane_.wire().Cut(ControlPlane::NameOf(node), ControlPlane::NameOf(deaf));
  }
  plane_.wire().Cut("client", ControlPlane::NameOf(deaf));
  const MonotonicTime cut_at = plane_.scheduler().now();
  std::optional<absl::Status> created;
  Create("x", created);
  ASSERT_TRUE(RunUntil(Duration::Seconds(30), [&] { return created.has_value(); }));
  EXPECT_TRUE(created->ok()) << *created;
  EXPECT_LE((plane_.scheduler().now() - cut_at).milliseconds(),
            (kElectionTimeout * 10).milliseconds());
  EXPECT_NE(plane_.Active(), deaf);
  plane_.wire().HealAll();
  WaitUntilWhole();
  EXPECT_NE(plane_.ImageOf(deaf).FindTopic("x"), nullptr);
}

// R6 (consul#54): a leader was paused while another was elected and changed the metadata. When it
// continues, it finds a request in its socket. It must not answer with its old metadata.
TEST_P(QuorumScenario, R6APausedLeaderReturnsNoOldData) {
  WaitUntilWhole();
  const int still = plane_.Active();
  plane_.Pause(still);
  std::optional<absl::StatusOr<v1::DescribeTopicsResponse>> described;
  v1::DescribeTopicsRequest request;
  request.add_names("x");
  CallMethod(*transport_, ControlPlane::EndpointTextOf(still), admin_methods::kDescribeTopics,
             request, {.deadline = plane_.scheduler().now() + Duration::Seconds(60)}, executor_,
             [&](absl::StatusOr<v1::DescribeTopicsResponse> response) {
               described = std::move(response);
             });
  const MonotonicTime paused_at = plane_.scheduler().now();
  std::optional<absl::Status> created;
  Create("x", created);
  ASSERT_TRUE(RunUntil(Duration::Seconds(30), [&] { return created.has_value(); }));
  ASSERT_TRUE(created->ok()) << *created;
  RunUntil(kElectionTimeout * 10,
           [&] { return plane_.scheduler().now() - paused_at >= kElectionTimeout * 10; });
  EXPECT_FALSE(described.has_value());
  // The sessions of a paused controller do not break by themselves. The brokers must notice it
  // before the next controller's session timeout.
  const int next = (still + 1) % ControlPlane::kControllers;
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    EXPECT_FALSE(plane_.ImageOf(next).FindBroker(BrokerId(node))->fenced) << node;
  }
  plane_.Resume(still);
  ASSERT_TRUE(RunUntil(Duration::Seconds(60), [&] { return described.has_value(); }));
  if (described->ok()) {
    ASSERT_EQ((*described)->topics_size(), 1);
    EXPECT_EQ((*described)->topics(0).error().code(), v1::NONE)
        << (*described)->topics(0).error().message();
    EXPECT_EQ((*described)->topics(0).partitions_size(), 1);
  } else {
    EXPECT_EQ(ErrorCodeOf(described->status()), v1::NOT_CONTROLLER) << described->status();
  }
  WaitUntilWhole();
}

// Addresses may be used again. Brokers that connect to a controller of another cluster must ignore
// its data, change nothing there, and find their own controllers.
TEST_P(QuorumScenario, BrokersIgnoreAnotherClusterAtAControllersAddress) {
  WaitUntilWhole();
  const int active = plane_.Active();
  const int taken = GetParam() % 2 == 0 ? active : (active + 1) % ControlPlane::kControllers;
  plane_.Crash(taken);
  LetTake(taken);
  for (int i = 0; i < 5; ++i) {
    std::optional<absl::Status> created;
    Create("t" + std::to_string(i), created);
    ASSERT_TRUE(RunUntil(Duration::Seconds(30), [&] { return created.has_value(); }));
    EXPECT_TRUE(created->ok()) << *created;
    plane_.RunFor(Duration::Seconds(1));
  }
  EXPECT_EQ(foreign_->node().committed().position(), foreign_since_);
  foreign_->Stop();
  plane_.Start(taken);
  WaitUntilWhole();
}

TEST_P(QuorumScenario, BrokersWaitForTheirControllersIfOnlyAnotherClusterAnswers) {
  WaitUntilWhole();
  for (const int node : {0, 1}) plane_.Crash(node);
  LetTake(static_cast<int>(GetParam() % 2));
  std::optional<absl::Status> created;
  Create("x", created);
  ASSERT_TRUE(RunUntil(Duration::Seconds(60), [&] { return created.has_value(); }));
  EXPECT_FALSE(created->ok());
  EXPECT_EQ(foreign_->node().committed().position(), foreign_since_);
  foreign_->Stop();
  for (const int node : {0, 1}) plane_.Start(node);
  WaitUntilWhole();
}

// Such a controller answers heartbeats and lacks only a few entries, but it can commit nothing.
TEST_P(QuorumScenario, AStandbyWhoseDiskHangsIsReportedAndDoesNotCount) {
  WaitUntilWhole();
  plane_.RunFor(Duration::Seconds(1));
  const int active = plane_.Active();
  const int hanging = (active + 1) % ControlPlane::kControllers;
  const int other = (active + 2) % ControlPlane::kControllers;
  plane_.HangDisk(hanging, Duration::Seconds(30));
  std::optional<absl::Status> created;
  Create("x", created);
  plane_.RunFor(Duration::Seconds(8));
  ASSERT_EQ(created, absl::OkStatus());

  const v1::GetHealthResponse health = Health();
  ASSERT_EQ(health.findings_size(), 1) << health.DebugString();
  EXPECT_EQ(health.findings(0).problem(), v1::HEALTH_PROBLEM_CONTROLLER_DISK);
  EXPECT_EQ(health.findings(0).controller_id(), hanging);
  EXPECT_FALSE(IsSafeToStop(active));
  EXPECT_FALSE(IsSafeToStop(other));
  EXPECT_TRUE(IsSafeToStop(hanging));

  plane_.RunFor(Duration::Seconds(30));
  EXPECT_EQ(Health().findings_size(), 0);
  EXPECT_TRUE(IsSafeToStop(other));
}

// The test of raft/core shows why: the missing controller may have the only good log.
TEST_P(QuorumScenario, AfterAStartOfAllAMajorityWaitsTenSecondsForTheLastController) {
  WaitUntilWhole();
  plane_.RunFor(Duration::Seconds(1));
  for (const int node : {0, 1, 2}) plane_.Crash(node);
  for (const int node : {0, 1}) plane_.Start(node);
  const auto has_active = [this] { return plane_.Active() != -1; };
  EXPECT_FALSE(RunUntil(Duration::Seconds(10), has_active));
  EXPECT_TRUE(RunUntil(kElectionTimeout * 5, has_active));
}

INSTANTIATE_TEST_SUITE_P(Seeds, QuorumScenario, testing::Range<uint64_t>(1, 21));

}  // namespace
}  // namespace conclave::control_sim
