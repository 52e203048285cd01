#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_CLIENT_HOST_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_CLIENT_HOST_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::cluster_sim {

// A simulated machine on which a client runs. Its process can end and start again. The scheduler
// and the network must outlive this object.
class ClientHost {
 public:
  ClientHost(SimScheduler& scheduler, MemoryNetwork& network, std::string name)
      : clock_(scheduler), scheduler_(scheduler), network_(network), name_(std::move(name)) {
    Start();
  }
  ~ClientHost() { Stop(); }

  const std::string& name() const { return name_; }
  // Returns the executor of the current process.
  SimExecutor& executor() { return *executors_.back(); }
  Transport& transport() { return *transport_; }

  // Ends the process as kill -9 does, and destroys `state`.
  template <class State>
  void Crash(std::unique_ptr<State>& state) {
    network_.Kill(name_);
    Stop();
    state.reset();
    transport_.reset();
    Start();
  }

 private:
  void Start() {
    executors_.push_back(std::make_unique<SimExecutor>(scheduler_, clock_));
    transport_ = network_.Join(name_);
  }
  void Stop() { executors_.back()->Stop(); }

  SimClock clock_;
  SimScheduler& scheduler_;
  MemoryNetwork& network_;
  const std::string name_;
  // Executors of earlier processes, because messages in flight still refer to them.
  std::vector<std::unique_ptr<SimExecutor>> executors_;
  std::unique_ptr<Transport> transport_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_CLIENT_HOST_H_
