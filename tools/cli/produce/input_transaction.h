#ifndef CONCLAVE_TOOLS_CLI_PRODUCE_INPUT_TRANSACTION_H_
#define CONCLAVE_TOOLS_CLI_PRODUCE_INPUT_TRANSACTION_H_

#include <string>

#include "absl/status/status.h"
#include "client/producer/producer.h"
#include "client/transaction/transactional_producer.h"
#include "tools/cli/produce/produce_records.h"
#include "tools/cli/session/data_session.h"

namespace conclave::tools {

// The transaction of 'conclave produce --atomic'. After Begin(), DataSession::Send() adds records
// to it. Every method waits for its result.
class InputTransaction {
 public:
  // The session must outlive this object, and must not have a producer.
  InputTransaction(DataSession& session, const ProduceArguments& arguments,
                   client::ProducerOptions options);

  absl::Status Begin();
  // Commits, and waits until consumers can read the records. An error says whether they are stored.
  absl::Status Commit();
  // Aborts the transaction. If the abort fails, prints how long the open transaction will block
  // read_committed consumers.
  void Abort();

 private:
  void WaitUntilVisible();

  DataSession& session_;
  const std::string id_;
  const Duration timeout_;
  client::TransactionalProducer& producer_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PRODUCE_INPUT_TRANSACTION_H_
