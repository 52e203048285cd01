#include "tools/cli/restart/shell_command.h"

#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {
namespace {

constexpr int kChildPollMs = 20;

absl::Status CommandError(const std::string& what) {
  return MakeError(v1::UNKNOWN_SERVER_ERROR, "your command " + what);
}

std::vector<std::string> EnvironmentWith(const std::map<std::string, std::string>& variables) {
  std::vector<std::string> entries;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    if (!variables.contains(text.substr(0, text.find('=')))) entries.push_back(text);
  }
  for (const auto& [name, value] : variables) entries.push_back(name + "=" + value);
  return entries;
}

std::vector<char*> PointersTo(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

absl::StatusOr<pid_t> SpawnShell(const std::string& command, std::vector<std::string> environment) {
  std::vector<std::string> arguments = {"sh", "-c", command};
  // This program ignores SIGPIPE, which a child would inherit.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int error = posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO);
  pid_t pid = 0;
  if (error == 0) {
    error = posix_spawn(&pid, "/bin/sh", &actions, &attributes, PointersTo(arguments).data(),
                        PointersTo(environment).data());
  }
  posix_spawn_file_actions_destroy(&actions);
  posix_spawnattr_destroy(&attributes);
  if (error == 0) return pid;
  return CommandError(absl::StrCat("could not be started with /bin/sh: ", std::strerror(error)));
}

}  // namespace

absl::Status RunShellCommand(const std::string& command,
                             const std::map<std::string, std::string>& variables,
                             Duration timeout) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + timeout;
  ASSIGN_OR_RETURN(const pid_t pid, SpawnShell(command, EnvironmentWith(variables)));
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(pid, &status, WNOHANG)) != pid;) {
    if (ended < 0) return CommandError(absl::StrCat("has no result: ", std::strerror(errno)));
    if (clock.Now() >= deadline) {
      kill(pid, SIGKILL);
      return MakeError(
          v1::REQUEST_TIMED_OUT,
          absl::StrCat("your command has not ended after ", timeout.milliseconds() / 1000,
                       " s. Its shell was killed, but the programs that it has "
                       "started may still run"));
    }
    poll(nullptr, 0, kChildPollMs);
  }
  if (WIFSIGNALED(status))
    return CommandError(absl::StrCat("was ended by signal ", WTERMSIG(status)));
  if (WEXITSTATUS(status) == 0) return absl::OkStatus();
  return CommandError(absl::StrCat("has failed with the exit code ", WEXITSTATUS(status)));
}

}  // namespace conclave::tools
