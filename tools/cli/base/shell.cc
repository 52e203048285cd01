#include "tools/cli/base/shell.h"

#include <signal.h>
#include <spawn.h>

#include <cstring>
#include <vector>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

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

}  // namespace

absl::StatusOr<pid_t> SpawnShell(const std::string& command, const ShellOptions& options) {
  std::vector<std::string> environment = EnvironmentWith(options.variables);
  std::vector<std::string> arguments = {"sh", options.only_checks_syntax ? "-nc" : "-c", command};
  // This program ignores SIGPIPE, which a child would inherit.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(
      &attributes, POSIX_SPAWN_SETSIGDEF | (options.has_own_group ? POSIX_SPAWN_SETPGROUP : 0));
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int error = 0;
  if (options.input != STDIN_FILENO)
    error = posix_spawn_file_actions_adddup2(&actions, options.input, STDIN_FILENO);
  if (error == 0 && options.output != STDOUT_FILENO)
    error = posix_spawn_file_actions_adddup2(&actions, options.output, STDOUT_FILENO);
  if (error == 0 && options.errors != STDERR_FILENO)
    error = posix_spawn_file_actions_adddup2(&actions, options.errors, STDERR_FILENO);
  pid_t pid = 0;
  if (error == 0) {
    error = posix_spawn(&pid, "/bin/sh", &actions, &attributes, PointersTo(arguments).data(),
                        PointersTo(environment).data());
  }
  posix_spawn_file_actions_destroy(&actions);
  posix_spawnattr_destroy(&attributes);
  if (error == 0) return pid;
  return MakeError(v1::UNKNOWN_SERVER_ERROR,
                   "your command could not be started with /bin/sh: ", std::strerror(error));
}

}  // namespace conclave::tools
