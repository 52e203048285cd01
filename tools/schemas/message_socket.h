#ifndef CONCLAVE_TOOLS_SCHEMAS_MESSAGE_SOCKET_H_
#define CONCLAVE_TOOLS_SCHEMAS_MESSAGE_SOCKET_H_

#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/process/file_descriptor.h"
#include "common/base/types/time.h"

namespace conclave::tools::schemas {

// Sends and receives whole messages on a stream socket between two processes of one machine.
//
// The methods return REQUEST_TIMED_OUT at the deadline, which is a time of SystemClock,
// NETWORK_EXCEPTION if the other side has closed the socket, and INVALID_RECORD for a message that
// is too large. After an error, the socket is useless. Not thread-safe.
class MessageSocket {
 public:
  static constexpr size_t kMaxMessageBytes = size_t{64} << 20;

  explicit MessageSocket(FileDescriptor socket) : socket_(std::move(socket)) {}

  absl::Status Send(const std::string& message, MonotonicTime deadline);
  // Returns the next message. Without a deadline, it waits until a message arrives or the other
  // side closes the socket.
  absl::StatusOr<std::string> Receive(std::optional<MonotonicTime> deadline);

 private:
  absl::Status ReceiveAtLeast(size_t size, std::optional<MonotonicTime> deadline);
  absl::Status WaitFor(short event, std::optional<MonotonicTime> deadline);

  FileDescriptor socket_;
  // The bytes that have arrived and that Receive() has not returned yet.
  std::string received_;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_MESSAGE_SOCKET_H_
