#ifndef CONCLAVE_BROKER_SERVER_SERVICES_TRANSACTION_VERIFIER_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_TRANSACTION_VERIFIER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {

// Holds transactional batches until the transaction coordinator has verified them. The first batch
// of a transaction may be appended only if the coordinator will write a marker after it (KIP-890).
// The batches of a producer keep their order, and share verification requests.
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped.
class TransactionVerifier {
 public:
  using Result = absl::StatusOr<v1::VerifyTransactionResponse>;
  using Done = std::function<void(const Result&)>;
  // Asks the coordinator, and calls `done` once, in a later task.
  using Verify = std::function<void(v1::VerifyTransactionRequest, Done done)>;

  struct Batch {
    PartitionId partition;
    BatchHeader header;
    // If true, the coordinator adds the partition to the transaction if it is missing there.
    bool adds = false;
    Done done;
    // The memory that Add() has reserved for the batch.
    FairBudget::Reservation memory = nullptr;
  };

  TransactionVerifier(Verify verify, Executor& executor)
      : verify_(std::move(verify)), executor_(executor) {}

  // Returns true if a batch of this producer and partition waits for verification. Later batches
  // must then wait, too, to keep their order.
  bool Has(const std::string& transactional_id, ProducerId producer,
           const PartitionId& partition) const;
  // Returns true if a coordinator has confirmed that the producer id belongs to the transactional
  // id. The ownership never changes, but the verifier remembers only a limited number of producers.
  bool IsOwner(const std::string& transactional_id, ProducerId producer) const;
  // Queues a batch for verification, and calls `batch.done` in a later task. Returns OVERLOADED
  // instead if the waiting batches of `user`, a name from AccountOf(), need too much memory.
  absl::Status Add(const std::string& user, const std::string& transactional_id, Batch batch);

 private:
  using Key = std::pair<std::string, ProducerId>;
  struct Producer {
    std::deque<Batch> batches;
    std::multiset<PartitionId> partitions;
  };

  void Ask(const Key& key);
  // Passes the coordinator's answer to the producer's oldest waiting batches; `asked` is their
  // number. A success also covers the next batches with the same epoch and partitions.
  void Finish(const Key& key, size_t asked, const Result& result);

  const Verify verify_;
  Executor& executor_;
  // The producers with waiting batches. Each has one verification request in flight or about to be
  // sent.
  std::map<Key, Producer> producers_;
  std::map<ProducerId, std::string> owners_;
  FairBudget memory_{size_t{128} << 20};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_TRANSACTION_VERIFIER_H_
