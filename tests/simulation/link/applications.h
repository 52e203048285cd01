#ifndef CONCLAVE_TESTS_SIMULATION_LINK_APPLICATIONS_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_APPLICATIONS_H_

#include <cstdint>
#include <list>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "client/producer/producer.h"
#include "client/transaction/transactional_producer.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/link/site.h"

namespace conclave::link_sim {

// The clients on one machine. They use all partitions of a cluster, also those that are added
// later. Keep this object until the simulation ends, because messages in flight refer to it.
class Applications {
 public:
  Applications(Site& site, const std::string& name);
  ~Applications() { Kill(); }

  // Starts an idempotent producer, and producers whose transactions overlap.
  void StartProducers(int transactors);
  // Starts a client that commits the ends of all logs as the offsets of a group.
  void StartGroup(const std::string& group);
  // Adds this many random bytes to each later value.
  void PadValues(size_t bytes) { padding_ = bytes; }
  // Waits until each partition has acknowledged another record.
  void AwaitProgress();
  // Waits until the clients have finished their requests and transactions.
  void Stop();
  // Ends the clients at once. Their transactions stay open.
  void Kill() { host_.Crash(running_); }

 private:
  using Running = std::list<Future<bool>>;

  client::ProducerOptions DrawOptions();
  client::ProducerRecord DrawRecord();
  void Acknowledge(const client::ProducerRecord& record, const client::Delivery& delivery);
  Future<bool> Rest(int64_t max_ms);
  Future<bool> Produce();
  Future<bool> Transact(std::string id);
  Future<absl::Status> RunTransaction(client::TransactionalProducer& producer);
  Future<bool> Commit(std::string group);

  Site& site_;
  Random random_;
  cluster_sim::ClientHost host_;
  int64_t last_value_ = 0;
  size_t padding_ = 0;
  bool is_stopping_ = false;
  std::unique_ptr<Running> running_ = std::make_unique<Running>();
};

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_APPLICATIONS_H_
