#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_SOURCE_NETWORK_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_SOURCE_NETWORK_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "broker/link/connection/source_network.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/types/strong_int.h"
#include "common/network/transport/memory_transport.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::control_sim {

// Connects the links of one simulated broker to Kafka listeners. It ignores the login. In the
// network of the source, the broker is a client with the certificate of an administrator.
class SimSourceNetwork : public link::SourceNetwork {
 public:
  // Gets each response of a source, and returns what the broker receives.
  using Filter = std::function<Buffer(Buffer)>;

  // `name` is that of the client. The network must exist while the broker runs.
  SimSourceNetwork(MemoryNetwork& network, std::string name)
      : network_(&network), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  // Uses the network of another cluster. Call this before the first connection.
  void MoveTo(MemoryNetwork& network) { network_ = &network; }
  void SetFilter(Filter filter) { filter_ = std::move(filter); }
  // Call this when the broker's process ends.
  void Kill();

  std::unique_ptr<Stream> Connect(const std::string& endpoint, const v1::LinkLogin& login,
                                  Executor& executor, StreamHandler* handler) override;

 private:
  MemoryNetwork* network_;
  const std::string name_;
  std::unique_ptr<Transport> transport_;
  Filter filter_;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_SOURCE_NETWORK_H_
