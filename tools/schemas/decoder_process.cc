#include "tools/schemas/decoder_process.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools::schemas {

namespace {

// Returns 0 or an errno.
int Spawn(const std::vector<std::string>& command, int socket, pid_t& pid) {
  std::vector<char*> arguments;
  for (const std::string& word : command) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawnattr_t attributes;
  posix_spawn_file_actions_init(&files);
  posix_spawnattr_init(&attributes);
  int error = posix_spawn_file_actions_adddup2(&files, socket, STDIN_FILENO);
  // The libraries print complaints about their input, which must not fill the log.
  for (const int output : {STDOUT_FILENO, STDERR_FILENO}) {
    if (error == 0)
      error = posix_spawn_file_actions_addopen(&files, output, "/dev/null", O_WRONLY, 0);
  }
  if (error == 0) error = posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  // In a process group of its own, the child does not get the terminal's Ctrl+C.
  if (error == 0) error = posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  if (error == 0)
    error = posix_spawn(&pid, arguments[0], &files, &attributes, arguments.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

}  // namespace

DecoderProcess::~DecoderProcess() {
  if (socket_) Stop();
}

absl::StatusOr<v1::decoder::Response> DecoderProcess::Call(const v1::decoder::Request& request) {
  // Somebody may have killed the idle process. That is not the fault of this request.
  if (socket_ && waitpid(pid_, nullptr, WNOHANG) != 0) socket_.reset();
  if (!socket_) RETURN_IF_ERROR(Start());
  const MonotonicTime deadline = SystemClock().Now() + timeout_;
  const absl::Status sent = socket_->Send(request.SerializeAsString(), deadline);
  if (!sent.ok()) return StopAfter(sent);
  const auto answer = socket_->Receive(deadline);
  if (!answer.ok()) return StopAfter(answer.status());
  v1::decoder::Response response;
  if (!response.ParseFromString(*answer))
    return StopAfter(MakeError(v1::INVALID_RECORD, "the decoder's answer is damaged"));
  return response;
}

absl::Status DecoderProcess::Start() {
  int ends[2];
  int error = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0 ? 0 : errno;
  if (error == 0) {
    FileDescriptor own_end(ends[0]);
    const FileDescriptor child_end(ends[1]);
    error = Spawn(command_, child_end.get(), pid_);
    if (error == 0) socket_.emplace(std::move(own_end));
  }
  if (error == 0) return absl::OkStatus();
  return MakeError(v1::UNKNOWN_SERVER_ERROR, "cannot start ", command_[0],
                   " to decode records: ", std::strerror(error),
                   ". Check the file and the limit of processes");
}

int DecoderProcess::Stop() {
  kill(pid_, SIGKILL);
  int status = 0;
  while (waitpid(pid_, &status, 0) < 0 && errno == EINTR) continue;
  socket_.reset();
  return status;
}

absl::Status DecoderProcess::StopAfter(const absl::Status& error) {
  const int status = Stop();
  if (ErrorCodeOf(error) == v1::INVALID_RECORD) return error;
  if (ErrorCodeOf(error) == v1::REQUEST_TIMED_OUT ||
      (WIFSIGNALED(status) && WTERMSIG(status) == SIGPROF)) {
    return MakeError(v1::INVALID_RECORD, "it takes too much time");
  }
  if (WIFSIGNALED(status)) {
    return MakeError(v1::INVALID_RECORD, "the decoder ended with signal ", WTERMSIG(status),
                     ", probably because it is nested too deeply or needs too much memory");
  }
  return MakeError(v1::UNKNOWN_SERVER_ERROR, "the decoder of records ended with exit code ",
                   WEXITSTATUS(status), ". Run '", command_[0], " ", command_.back(),
                   "' to see why");
}

}  // namespace conclave::tools::schemas
