#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_WRITERS_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_WRITERS_H_

#include <memory>

#include "absl/status/status.h"
#include "client/producer/producer.h"
#include "tests/simulation/operator/model.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

// The first header of each record has its SentRecord::number.
inline constexpr char kNumberHeader[] = "number";

// The applications that write records. Each method waits for the outcome, and tells the model. The
// references must outlive this object.
class Writers {
 public:
  Writers(World& world, Model& model) : world_(world), model_(model) {}
  ~Writers() { Stop(); }

  // Writes with an idempotent producer, which lives until Stop(). Returns the first error.
  absl::Status Write(const PartitionId& id, int64_t count);
  // Writes one record in a transaction. Without `commits`, the transaction stays open.
  absl::Status WriteTransaction(const PartitionId& id, bool commits);
  void WriteAtSource();
  void Stop() { world_.site().producer.Crash(producer_); }

 private:
  SentRecord NewRecord();

  World& world_;
  Model& model_;
  std::unique_ptr<client::Producer> producer_;
  int64_t last_number_ = 0;
};

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_WRITERS_H_
