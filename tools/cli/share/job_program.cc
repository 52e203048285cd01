#include "tools/cli/share/job_program.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <iostream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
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

// Copies what the pipe has to stderr, and keeps its end in `tail`. Returns false at the pipe's end.
bool ForwardErrors(int pipe, std::string& tail) {
  constexpr size_t kTailBytes = 4096;
  char buffer[64 << 10];
  const ssize_t size = read(pipe, buffer, sizeof buffer);
  if (size <= 0) return size < 0;
  std::cerr.write(buffer, size);
  tail.append(buffer, static_cast<size_t>(size));
  tail.erase(0, tail.size() - std::min(tail.size(), kTailBytes));
  return true;
}

absl::StatusOr<JobProgram::Result> RunToEnd(const std::string& command, ShellOptions options,
                                            JobProgram::SignalSource signal) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return SystemCallError("create a pipe for");
  const FileDescriptor errors(ends[0]);
  fcntl(errors.get(), F_SETFL, O_NONBLOCK);
  options.errors = ends[1];
  const absl::StatusOr<pid_t> pid = SpawnShell(command, options);
  close(ends[1]);
  RETURN_IF_ERROR(pid.status());
  // On a kernel without pidfd_open(), the loop notices the end of the command a little later.
  const FileDescriptor process(static_cast<int>(syscall(SYS_pidfd_open, *pid, 0)));
  pollfd events[] = {{errors.get(), POLLIN, 0}, {process.get(), POLLIN, 0}};
  std::string tail;
  int status = 0;
  for (pid_t ended = 0; ended != *pid;) {
    if (const int number = signal ? signal() : 0; number != 0) {
      kill(-*pid, number);
      signal = nullptr;
    }
    poll(events, 2, /*timeout=*/100);
    if ((ended = waitpid(*pid, &status, WNOHANG)) < 0) return SystemCallError("wait for");
    if (!ForwardErrors(errors.get(), tail)) events[0].fd = -1;
  }
  absl::StripTrailingAsciiWhitespace(&tail);
  return JobProgram::Result{
      WIFSIGNALED(status) ? ExitCodeForSignal(WTERMSIG(status)) : WEXITSTATUS(status),
      tail.substr(tail.rfind('\n') + 1)};
}

}  // namespace

absl::Status JobProgram::CheckSyntax() const {
  ASSIGN_OR_RETURN(const Result result, RunToEnd(command_, {.only_checks_syntax = true}, nullptr));
  if (result.code == 0) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "/bin/sh cannot parse the command of --exec; correct it");
}

absl::StatusOr<JobProgram::Result> JobProgram::Run(const client::Job& job, const std::string& input,
                                                   const SignalSource& signal) const {
  // With a pipe, the program would get half a record if this process were killed.
  const FileDescriptor file(memfd_create("job", MFD_CLOEXEC));
  if (file.get() < 0 || pwrite(file.get(), input.data(), input.size(), 0) != std::ssize(input))
    return SystemCallError("store the input of");
  const std::string& key = job.record.key();
  const bool key_fits = key.size() <= kMaxKeyVariableBytes && key.find('\0') == std::string::npos;
  ShellOptions options{.input = file.get(), .has_own_group = true};
  options.variables = {{"CONCLAVE_JOB_GROUP", group_},
                       {"CONCLAVE_JOB_TOPIC", job.partition.topic},
                       {"CONCLAVE_JOB_PARTITION", absl::StrCat(job.partition.partition.value())},
                       {"CONCLAVE_JOB_OFFSET", absl::StrCat(job.record.offset())},
                       {"CONCLAVE_JOB_TIMESTAMP", absl::StrCat(job.record.timestamp_ms())},
                       {"CONCLAVE_JOB_DELIVERY_COUNT", absl::StrCat(job.delivery_count)},
                       {"CONCLAVE_JOB_KEY", key_fits ? key : ""}};
  ASSIGN_OR_RETURN(Result result, RunToEnd(command_, options, signal));
  const int code = result.code;
  if (code != kNotExecutable && code != kProgramNotFound) return result;
  return MakeError(v1::RESOURCE_NOT_FOUND, "the command of --exec has ended with the code ", code,
                   ", so a program is missing or not executable; correct the command. "
                   "The job has lost an attempt");
}

}  // namespace conclave::tools
