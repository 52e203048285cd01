#include "tools/cli/restart/shell_command.h"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/shell.h"

namespace conclave::tools {
namespace {

constexpr int kChildPollMs = 20;

absl::Status CommandError(const std::string& what) {
  return MakeError(v1::UNKNOWN_SERVER_ERROR, "your command " + what);
}

}  // namespace

absl::Status RunShellCommand(const std::string& command,
                             const std::map<std::string, std::string>& variables,
                             Duration timeout) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + timeout;
  ASSIGN_OR_RETURN(const pid_t pid,
                   SpawnShell(command, {.variables = variables, .output = STDERR_FILENO}));
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(pid, &status, WNOHANG)) != pid;) {
    if (ended < 0) return CommandError(absl::StrCat("has no result: ", std::strerror(errno)));
    if (clock.Now() >= deadline) {
      kill(pid, SIGKILL);
      return MakeError(v1::REQUEST_TIMED_OUT, "your command has not ended after ",
                       timeout.milliseconds() / 1000,
                       " s. Its shell was killed, but the programs that it has "
                       "started may still run");
    }
    poll(nullptr, 0, kChildPollMs);
  }
  if (WIFSIGNALED(status))
    return CommandError(absl::StrCat("was ended by signal ", WTERMSIG(status)));
  if (WEXITSTATUS(status) == 0) return absl::OkStatus();
  return CommandError(absl::StrCat("has failed with the exit code ", WEXITSTATUS(status)));
}

}  // namespace conclave::tools
