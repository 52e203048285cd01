#ifndef CONCLAVE_CLIENT_TESTING_FAKE_CLUSTER_H_
#define CONCLAVE_CLIENT_TESTING_FAKE_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/testing/fake_broker.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "common/testing/sim/sim_wire.h"

namespace conclave::client_testing {

// Fake brokers with the ids 1 to n and a network for clients, in virtual time.
class FakeCluster {
 public:
  using AddMethods = std::function<void(int broker, MethodTable&, Executor&)>;

  // `add_methods`: see FakeWorld::add_methods.
  explicit FakeCluster(int brokers = 3, uint64_t seed = 1, AddMethods add_methods = nullptr);
  ~FakeCluster();

  // The transport and the executor of the client under test, which must be destroyed before the
  // cluster.
  Transport& transport() { return *transport_; }
  SimExecutor& executor() { return executor_; }
  std::vector<std::string> bootstrap() const;

  SimScheduler& scheduler() { return scheduler_; }
  SimClock& clock() { return clock_; }
  SimWire& wire() { return *wire_; }
  FakeWorld& world() { return world_; }

  // Runs events until the condition is true. Returns false if this takes longer than `limit` of
  // virtual time.
  bool RunUntil(const std::function<bool()>& condition, Duration limit = Duration::Seconds(60));
  void RunFor(Duration duration) { scheduler_.RunFor(duration); }

  // Stops a broker, and starts it again with its stored data.
  void Stop(int broker);
  void Start(int broker);
  // Breaks all streams between the client and the broker.
  void Break(int broker);

  static std::string NameOf(int broker) { return "broker-" + std::to_string(broker); }
  static constexpr char kClient[] = "client";

 private:
  struct Node {
    std::unique_ptr<Transport> transport;
    std::unique_ptr<SimExecutor> executor;
    std::unique_ptr<FakeBroker> broker;
  };

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimWire* wire_;  // Owned by `network_`.
  MemoryNetwork network_;
  FakeWorld world_;
  // Executors of stopped brokers, which outstanding events may still use.
  std::vector<std::unique_ptr<SimExecutor>> stopped_;
  std::map<int, Node> nodes_;
  SimExecutor executor_{scheduler_, clock_};
  std::unique_ptr<Transport> transport_;
};

}  // namespace conclave::client_testing

#endif  // CONCLAVE_CLIENT_TESTING_FAKE_CLUSTER_H_
