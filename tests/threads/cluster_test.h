#ifndef CONCLAVE_TESTS_THREADS_CLUSTER_TEST_H_
#define CONCLAVE_TESTS_THREADS_CLUSTER_TEST_H_

#include <gtest/gtest.h>

#include <cstdlib>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "client/admin/admin_client.h"
#include "common/base/clock/system_clock.h"
#include "raft/core/bootstrap.h"
#include "tests/threads/broker_process.h"
#include "tests/threads/controller_process.h"

namespace conclave {

// Runs controllers and brokers with production threads in one process, connected by the in-process
// network. The thread sanitizer can check all of this code, unlike gRPC.
class ClusterTest : public ::testing::Test {
 protected:
  ClusterTest() {
    std::string pattern = ::testing::TempDir() + "/control_plane.XXXXXX";
    base_ = mkdtemp(pattern.data());
    for (int id = 1; id <= 3; ++id) {
      CHECK(
          raft::RocksDbLogStorage::Create(Directory(id), raft::FormatInitialVoters(Voters())).ok());
      StartController(id);
    }
    for (int id = 1; id <= 3; ++id) {
      brokers_.push_back(std::make_unique<BrokerProcess>(id, network_, clock_));
    }
    admin_ = std::make_unique<client::AdminClient>(
        client::AdminClient::Options{
            .bootstrap = {BrokerEndpoint(1), BrokerEndpoint(2), BrokerEndpoint(3)},
            .timeout = Duration::Seconds(60)},
        *admin_transport_, admin_executor_, Random(9));
  }

  ~ClusterTest() override {
    admin_executor_.Stop();
    for (size_t i = 0; i < brokers_.size(); ++i) KillBroker(i);
    for (size_t id = 0; id < controllers_.size(); ++id) KillController(id);
    dead_brokers_.clear();
    dead_controllers_.clear();
    admin_transport_.reset();
  }

  void KillBroker(size_t i) {
    if (brokers_[i] == nullptr) return;
    brokers_[i]->Kill();
    dead_brokers_.push_back(std::move(brokers_[i]));
  }
  void KillController(size_t id) {
    if (controllers_[id] == nullptr) return;
    controllers_[id]->Kill();
    dead_controllers_.push_back(std::move(controllers_[id]));
  }

  std::string Directory(int id) const { return base_ + "/" + std::to_string(id); }
  void StartController(int id) {
    controllers_.resize(4);
    controllers_[id] = std::make_unique<ControllerProcess>(id, Directory(id), network_, clock_);
  }

  template <class Request, class Response>
  absl::StatusOr<Response> Ask(
      void (client::AdminClient::*method)(Request, client::AdminClient::Done<Response>),
      Request request) {
    std::promise<absl::StatusOr<Response>> answer;
    ((*admin_).*method)(std::move(request),
                        [&](absl::StatusOr<Response> r) { answer.set_value(std::move(r)); });
    return answer.get_future().get();
  }

  int ActiveBrokers() {
    const auto cluster = Ask(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
    int active = 0;
    if (!cluster.ok()) return active;
    for (const auto& broker : cluster->brokers()) {
      active += broker.state() == v1::BROKER_LIFECYCLE_ACTIVE;
    }
    return active;
  }

  int ActiveController() {
    for (;;) {
      for (int id = 1; id <= 3; ++id) {
        if (controllers_[id] != nullptr && controllers_[id]->IsActive()) return id;
      }
    }
  }

  v1::ErrorCode Create(const std::string& name) {
    v1::CreateTopicsRequest request;
    request.add_topics()->set_name(name);
    const auto response = Ask(&client::AdminClient::CreateTopics, std::move(request));
    return response.ok() ? response->topics(0).error().code() : ErrorCodeOf(response.status());
  }

  SystemClock clock_;
  MemoryNetwork network_;
  std::string base_;
  std::vector<std::unique_ptr<ControllerProcess>> controllers_;
  std::vector<std::unique_ptr<BrokerProcess>> brokers_;
  std::vector<std::unique_ptr<ControllerProcess>> dead_controllers_;
  std::vector<std::unique_ptr<BrokerProcess>> dead_brokers_;
  ThreadExecutor admin_executor_{clock_, {.name = "admin"}};
  std::unique_ptr<Transport> admin_transport_ = network_.Join("admin");
  std::unique_ptr<client::AdminClient> admin_;
};

}  // namespace conclave

#endif  // CONCLAVE_TESTS_THREADS_CLUSTER_TEST_H_
