#ifndef CONCLAVE_TESTS_THREADS_BROKER_PROCESS_H_
#define CONCLAVE_TESTS_THREADS_BROKER_PROCESS_H_

#include <glog/logging.h>

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/partition/disk/sync_pool.h"
#include "broker/server/broker_node.h"
#include "broker/server/listeners/kafka_listener_pool.h"
#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "tests/threads/controller_process.h"

namespace conclave {

inline std::string BrokerEndpoint(int id) { return "broker-" + std::to_string(id) + ":7400"; }

// A broker with its threads, a disk in memory, and a Kafka listener on loopback.
class BrokerProcess {
 public:
  BrokerProcess(int id, MemoryNetwork& network, const Clock& clock)
      : name_("broker-" + std::to_string(id)),
        network_(network),
        transport_(network.Join(name_)),
        executor_(clock, {.name = "broker"}),
        syncs_(2) {
    BrokerConfig config;
    config.initial_rebalance_delay = Duration::Milliseconds(500);
    config.broker_id = BrokerId(id);
    config.listener = *ParseEndpoint(BrokerEndpoint(id));
    for (int c = 1; c <= 3; ++c) {
      config.controllers.push_back(*ParseEndpoint(ControllerEndpoint(c)));
    }
    config.heartbeat_interval = Duration::Milliseconds(500);
    config.replica_lag_time_max = Duration::Seconds(10);
    CHECK(fs_.CreateDirectory("data").ok());
    auto node = broker::BrokerNode::Create(
        config, kCluster,
        {*transport_, executor_, Shards(id, clock), Random(static_cast<uint64_t>(id)),
         [](const absl::Status& why) {
           CHECK(CauseOf(why) == v1::Error::BROKER_DECOMMISSIONED) << why;
         },
         [](bool) {}, security::OpenGate(executor_)});
    CHECK(node.ok()) << node.status();
    node_ = *std::move(node);
    MethodTable& methods = methods_.emplace(node_->gate());
    node_->AddMethods(methods);
    auto server = transport_->Listen(BrokerEndpoint(id), methods.ServerMethods());
    CHECK(server.ok()) << server.status();
    server_ = *std::move(server);
    StartKafka(id, clock);
    executor_.Post([this, id] { node_->Start(BrokerEndpoint(id), {kafka_listener_}); });
  }

  const std::string& kafka_endpoint() const { return kafka_listener_.endpoint(); }

  void Kill() {
    executor_.Stop();
    for (ThreadExecutor& thread : threads_) thread.Stop();
    network_.Kill(name_);
    server_.reset();
    kafka_.reset();
    methods_.reset();
    node_.reset();
  }

 private:
  void StartKafka(int id, const Clock& clock) {
    std::vector<kafka::Environment> environments;
    for (int i = 0; i < 2; ++i) {
      threads_.emplace_back(clock, ThreadExecutor::Options{.takes_lent_threads = true});
      environments.push_back({*methods_, node_->addresses(), threads_.back(), BrokerId(id)});
    }
    const auto bound =
        kafka_.emplace(environments, KafkaLimits()).Listen("kafka", {"127.0.0.1", 0}, {});
    CHECK(bound.ok()) << bound.status();
    kafka_listener_.set_name("kafka");
    kafka_listener_.set_protocol(v1::LISTENER_PROTOCOL_KAFKA);
    kafka_listener_.set_endpoint(ToString(*bound));
  }

  // The first broker has one shard, and the others have four.
  broker::ShardSet::Setup Shards(int id, const Clock& clock) {
    const auto thread = [&](bool takes_lent_threads = false) {
      return &threads_.emplace_back(
          clock, ThreadExecutor::Options{.takes_lent_threads = takes_lent_threads});
    };
    broker::DirectorySetup directory{"data", DirectoryId::FromRandom(3, static_cast<uint64_t>(id)),
                                     &fs_, &syncs_};
    for (int i = 0; i < (id == 1 ? 1 : 4); ++i) {
      Executor* files = thread();
      directory.shards.push_back({thread(), thread(), {thread()}, {files, files, files}, thread()});
    }
    return {{directory}, {thread(true), thread(true)}, {}};
  }

  const std::string name_;
  MemoryNetwork& network_;
  const std::unique_ptr<Transport> transport_;
  SimFileSystem fs_;
  ThreadExecutor executor_;
  std::deque<ThreadExecutor> threads_;
  broker::SyncPool syncs_;
  std::unique_ptr<broker::BrokerNode> node_;
  std::optional<MethodTable> methods_;
  std::optional<broker::KafkaListenerPool> kafka_;
  v1::BrokerListener kafka_listener_;
  std::unique_ptr<Server> server_;
};

}  // namespace conclave

#endif  // CONCLAVE_TESTS_THREADS_BROKER_PROCESS_H_
