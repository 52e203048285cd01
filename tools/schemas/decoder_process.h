#ifndef CONCLAVE_TOOLS_SCHEMAS_DECODER_PROCESS_H_
#define CONCLAVE_TOOLS_SCHEMAS_DECODER_PROCESS_H_

#include <sys/types.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "conclave/console/decoder.pb.h"
#include "tools/schemas/message_socket.h"

namespace conclave::tools::schemas {

// Owns the child process in which the Avro, Protobuf and JSON libraries run. A hostile schema or
// record can end only that process, and the next call starts a new one. Not thread-safe.
class DecoderProcess {
 public:
  // `command` is the path of a program and its arguments. The program gets a MessageSocket as its
  // standard input. `timeout` limits each call.
  DecoderProcess(std::vector<std::string> command, Duration timeout)
      : command_(std::move(command)), timeout_(timeout) {}
  ~DecoderProcess();
  DecoderProcess(const DecoderProcess&) = delete;
  DecoderProcess& operator=(const DecoderProcess&) = delete;

  // Sends a request to the child process, and returns its response. Returns INVALID_RECORD if the
  // request crashes the process or takes too long, and UNKNOWN_SERVER_ERROR if the process cannot
  // start.
  absl::StatusOr<v1::decoder::Response> Call(const v1::decoder::Request& request);

 private:
  absl::Status Start();
  // Kills the process, and returns its status from waitpid().
  int Stop();
  absl::Status StopAfter(const absl::Status& error);

  const std::vector<std::string> command_;
  const Duration timeout_;
  // `socket_` and `pid_` are valid while the process exists.
  std::optional<MessageSocket> socket_;
  pid_t pid_ = 0;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_DECODER_PROCESS_H_
