#ifndef CONCLAVE_CLIENT_BLOCKING_BLOCKING_TRANSACTIONAL_PRODUCER_H_
#define CONCLAVE_CLIENT_BLOCKING_BLOCKING_TRANSACTIONAL_PRODUCER_H_

#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/client_runtime.h"
#include "client/blocking/blocking_group_consumer.h"
#include "client/config/client_config.h"
#include "client/transaction/transactional_producer.h"

namespace conclave::client {

// This is TransactionalProducer for programs without executors and callbacks; see that class for
// the errors. It has its own thread and its own connections. docs/transactions.md has an example.
//
// Thread-safe, but all threads share one transaction. The destructor must not run during another
// call. After fork(), all calls fail with INVALID_REQUEST (see ClientRuntime).
class BlockingTransactionalProducer {
 public:
  // `config` supplies the credentials. Its bootstrap addresses are used if `options` has no
  // addresses.
  explicit BlockingTransactionalProducer(
      TransactionOptions options, const absl::StatusOr<ClientConfig>& config = LoadClientConfig());
  // Aborts an open transaction.
  ~BlockingTransactionalProducer();

  absl::Status Begin();
  // Sends a record in the open transaction. Waits only while the buffer is full. Commit() reports
  // whether the record was stored.
  absl::Status Send(const ProducerRecord& record);
  absl::Status Commit();
  // Commits the transaction together with the offsets of all records that `consumer` has returned.
  // The consumer needs the option `transactional`. After an error, the consumer returns to the
  // group's committed offsets, so the program can simply go on with Begin().
  absl::Status Commit(BlockingGroupConsumer& consumer);
  // Aborts the transaction. Call BlockingGroupConsumer::Rewind(), too, if the transaction has used
  // records of a consumer.
  absl::Status Abort();

 private:
  absl::Status Await(void (TransactionalProducer::*method)(TransactionalProducer::Done));

  ClientRuntime runtime_;
  std::unique_ptr<TransactionalProducer> producer_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BLOCKING_BLOCKING_TRANSACTIONAL_PRODUCER_H_
