#ifndef CONCLAVE_TOOLS_CLI_SESSION_KAFKA_PORT_CHECK_H_
#define CONCLAVE_TOOLS_CLI_SESSION_KAFKA_PORT_CHECK_H_

#include <string>
#include <vector>

#include "common/base/executor/executor.h"
#include "common/network/transport/transport.h"

namespace conclave::tools {

// Notices that the user has named Kafka ports as the gRPC addresses of the brokers. The clients
// cannot tell that from brokers that restart, so they would retry until their timeout.
//
// The check begins after two seconds, so that quick commands pay nothing for it. If all addresses
// are Kafka ports, no request can have arrived, and the check ends the program with kWrongUsage. It
// prints a warning if it is not sure.
class KafkaPortCheck {
 public:
  // Call Cancel() on `executor` before `transport` is destroyed, and destroy this object after
  // `executor` has stopped.
  KafkaPortCheck(std::vector<std::string> addresses, Transport& transport, Executor& executor);
  void Cancel();

 private:
  void Ask(size_t index);
  void OnAnswer(size_t index, const absl::Status& status);

  const std::vector<std::string> addresses_;
  Transport& transport_;
  Executor& executor_;
  bool is_sure_ = true;
  bool is_cancelled_ = false;
  const TimerId timer_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_KAFKA_PORT_CHECK_H_
