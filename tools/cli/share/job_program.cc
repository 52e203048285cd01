#include "tools/cli/share/job_program.h"

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/process/file_descriptor.h"
#include "tools/cli/base/shell.h"
#include "tools/cli/base/stop_signal.h"

namespace conclave::tools {
namespace {

// A much longer variable would keep the program from starting.
constexpr size_t kMaxKeyVariableBytes = 32 << 10;
// These are exit codes of the shell.
constexpr int kNotExecutable = 126;
constexpr int kProgramNotFound = 127;

absl::Status SystemCallError(const char* what) {
  return MakeError(v1::UNKNOWN_SERVER_ERROR, "cannot ", what,
                   " the command of --exec: ", std::strerror(errno));
}

absl::StatusOr<int> RunToEnd(const std::string& command, const ShellOptions& options) {
  ASSIGN_OR_RETURN(const pid_t pid, SpawnShell(command, options));
  int status = 0;
  while (waitpid(pid, &status, 0) != pid) {
    if (errno != EINTR) return SystemCallError("wait for");
  }
  return WIFSIGNALED(status) ? ExitCodeForSignal(WTERMSIG(status)) : WEXITSTATUS(status);
}

}  // namespace

absl::Status JobProgram::CheckSyntax() const {
  ASSIGN_OR_RETURN(const int code, RunToEnd(command_, {.only_checks_syntax = true}));
  if (code == 0) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "/bin/sh cannot parse the command of --exec; correct it");
}

absl::StatusOr<int> JobProgram::Run(const client::Job& job, const std::string& input) const {
  // With a pipe, the program would get half a record if this process were killed.
  const FileDescriptor file(memfd_create("job", MFD_CLOEXEC));
  if (file.get() < 0 || pwrite(file.get(), input.data(), input.size(), 0) != std::ssize(input))
    return SystemCallError("store the input of");
  const std::string& key = job.record.key();
  const bool key_fits = key.size() <= kMaxKeyVariableBytes && key.find('\0') == std::string::npos;
  ShellOptions options{.input = file.get()};
  options.variables = {{"CONCLAVE_JOB_GROUP", group_},
                       {"CONCLAVE_JOB_TOPIC", job.partition.topic},
                       {"CONCLAVE_JOB_PARTITION", absl::StrCat(job.partition.partition.value())},
                       {"CONCLAVE_JOB_OFFSET", absl::StrCat(job.record.offset())},
                       {"CONCLAVE_JOB_TIMESTAMP", absl::StrCat(job.record.timestamp_ms())},
                       {"CONCLAVE_JOB_DELIVERY_COUNT", absl::StrCat(job.delivery_count)},
                       {"CONCLAVE_JOB_KEY", key_fits ? key : ""}};
  ASSIGN_OR_RETURN(const int code, RunToEnd(command_, options));
  if (code != kNotExecutable && code != kProgramNotFound) return code;
  return MakeError(v1::RESOURCE_NOT_FOUND, "the command of --exec has ended with the code ", code,
                   ", so a program is missing or not executable; correct the command. "
                   "The job has lost an attempt");
}

}  // namespace conclave::tools
