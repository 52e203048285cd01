#ifndef CONCLAVE_TOOLS_CLI_SHARE_JOB_PROGRAM_H_
#define CONCLAVE_TOOLS_CLI_SHARE_JOB_PROGRAM_H_

#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/share/job.h"

namespace conclave::tools {

// The --exec command returns this exit code to reject its record permanently. It is EX_DATAERR of
// sysexits.h.
inline constexpr int kRejectExitCode = 65;

// Runs the shell command of --exec for each record (job) that a share group delivers. Thread-safe.
class JobProgram {
 public:
  struct Result {
    // The exit code, which is 128 + N after signal N.
    int code = 0;
    // The last line that the command has written to stderr.
    std::string last_error;
  };
  // Returns a signal for the running command, or 0. It is called ten times a second.
  using SignalSource = std::function<int()>;

  JobProgram(std::string command, std::string group)
      : command_(std::move(command)), group_(std::move(group)) {}

  // Returns an error if the shell cannot parse the command. It does not run the command.
  absl::Status CheckSyntax() const;
  // Runs the command with `input` on its stdin, and waits without a time limit. The command has its
  // own process group. Returns an error if the command could not start: RESOURCE_NOT_FOUND if the
  // shell reports a missing program.
  absl::StatusOr<Result> Run(const client::Job& job, const std::string& input,
                             const SignalSource& signal = nullptr) const;

 private:
  const std::string command_;
  const std::string group_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SHARE_JOB_PROGRAM_H_
