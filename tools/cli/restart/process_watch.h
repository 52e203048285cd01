#ifndef CONCLAVE_TOOLS_CLI_RESTART_PROCESS_WATCH_H_
#define CONCLAVE_TOOLS_CLI_RESTART_PROCESS_WATCH_H_

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/network/transport/client_security.h"

namespace conclave::tools {

// Notices the end of a node's process. It keeps a stream of gRPC's health service open, which
// cannot outlive the process. A failure of the network ends the stream, too. Use it from one
// thread.
class ProcessWatch {
 public:
  // Starts to connect to `address`. `node` is the NodeLabel() of the node that is expected there.
  ProcessWatch(const ClientSecurity& security, const std::string& address, const std::string& node);
  ~ProcessWatch();

  // Waits for the first answer of the process. Call it once.
  absl::Status WaitForAnswer(Duration timeout);
  bool HasEnded() const;

 private:
  class Stream;
  const std::unique_ptr<Stream> stream_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_PROCESS_WATCH_H_
