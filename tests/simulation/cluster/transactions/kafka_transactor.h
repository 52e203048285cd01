#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_KAFKA_TRANSACTOR_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_KAFKA_TRANSACTOR_H_

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/executor/future.h"
#include "common/data/kafka/error_code.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// A Kafka producer that runs transactions in one version of the protocol. It sends copies of some
// requests seconds later, as a slow network or proxy would. It checks that every error is one that
// Kafka's clients understand. Stop the executor of its client before you destroy it.
class KafkaTransactor {
 public:
  // `version` is 1 (KIP-98) or 2 (KIP-890). The references must outlive this object.
  KafkaTransactor(TransactionContext& context, KafkaClient& client, int version);

  ~KafkaTransactor() { late_.host().executor().Stop(); }

  static std::string IdOf(int version) { return "kafka-v" + std::to_string(version); }

 private:
  using Number = history::TransactionChecker::Number;
  using Code = kafka::ErrorCode;
  enum class Target { kTransactionCoordinator, kGroupCoordinator, kLeader };

  Future<bool> Run();
  // These return false if the producer needs a new epoch.
  Future<bool> Initialize();
  Future<bool> RunTransaction();
  Future<bool> End(Number number, bool commit);
  // These return false if the transaction must be aborted.
  Future<bool> Send(client::ProducerRecord record);
  Future<bool> SendOffset(Number number);

  // Sends the request until the response has no retriable error. Returns nullopt after too many
  // attempts.
  template <class Request>
  Future<std::optional<typename Request::Response>> Call(Target target, int16_t version,
                                                         Request request);
  Future<std::string> Find(Target target);
  // Notes that a request may still arrive after its transaction has ended.
  template <class Request>
  void NoteLateRequest();
  void Adopt(int64_t producer_id, int16_t epoch);

  TransactionContext& context_;
  KafkaClient& client_;
  const bool is_v2_;
  const std::string id_;
  history::TransactionChecker::Instance instance_ = 0;
  int64_t producer_id_ = -1;
  int16_t epoch_ = -1;
  std::map<int32_t, int32_t> sequences_;
  std::map<Target, std::string> coordinators_;
  // The running transaction, its partitions, and the partition of the running request.
  Number number_ = 0;
  std::set<int32_t> added_;
  int32_t partition_ = 0;
  // True if a late request of this epoch may end a transaction, or change its offset.
  bool is_epoch_unsafe_ = false;
  // True if the last Call() had an attempt that the server may have executed.
  bool was_unclear_ = false;
  KafkaClient late_;
  std::list<Future<bool>> late_calls_;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_KAFKA_TRANSACTOR_H_
