#include "tools/cluster/process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

struct ProcStat {
  char state;
  int threads;
  uint64_t start_time;
};

std::optional<ProcStat> ReadProcStat(pid_t pid) {
  std::ifstream file("/proc/" + std::to_string(pid) + "/stat");
  std::string line;
  if (!std::getline(file, line)) return std::nullopt;
  // The program's name, in parentheses, may contain spaces and parentheses. So the fields are
  // counted from its end.
  const size_t name_end = line.rfind(')');
  if (name_end == std::string::npos) return std::nullopt;
  std::istringstream fields(line.substr(name_end + 1));
  ProcStat stat{};
  fields >> stat.state;
  std::string skipped;
  for (int field = 4; field < 20; ++field) fields >> skipped;
  fields >> stat.threads >> skipped >> stat.start_time;
  if (!fields) return std::nullopt;
  return stat;
}

// Returns the number of bytes that the process has read from disks and written to them; 0 if it has
// ended or belongs to another user.
uint64_t DiskBytesOf(pid_t pid) {
  std::ifstream file(absl::StrCat("/proc/", pid, "/io"));
  uint64_t total = 0;
  std::string name;
  uint64_t value = 0;
  while (file >> name >> value) {
    if (name == "read_bytes:" || name == "write_bytes:") total += value;
  }
  return total;
}

absl::Status SystemError(const std::string& doing, int error) {
  return MakeError(v1::UNKNOWN_SERVER_ERROR, doing, ": ", std::strerror(error));
}

// Runs the program in the child process. Returns only after an error, with errno set.
void BecomeProgram(const std::vector<std::string>& arguments, int log_fd,
                   const std::string& directory) {
  if (setsid() < 0 || chdir(directory.c_str()) != 0) return;
  const int null_fd = open("/dev/null", O_RDONLY);
  if (null_fd < 0 || dup2(null_fd, 0) < 0 || dup2(log_fd, 1) < 0 || dup2(log_fd, 2) < 0) return;
  std::vector<char*> argv;
  for (const std::string& a : arguments) argv.push_back(const_cast<char*>(a.c_str()));
  argv.push_back(nullptr);
  std::vector<char*> variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    if (!std::string_view(*variable).starts_with("CONCLAVE_SET_")) variables.push_back(*variable);
  }
  variables.push_back(nullptr);
  execve(argv[0], argv.data(), variables.data());
}

}  // namespace

absl::StatusOr<ProcessId> StartDetached(const std::vector<std::string>& arguments,
                                        const std::string& log_file, const std::string& directory) {
  const int log_fd = open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (const int error = errno; log_fd < 0)
    return SystemError(absl::StrCat("open ", log_file), error);
  // A pipe that a successful exec() closes. After an error the child writes errno to it.
  int failure[2];
  if (pipe2(failure, O_CLOEXEC) != 0) {
    const int error = errno;
    close(log_fd);
    return SystemError("pipe", error);
  }
  const pid_t pid = fork();
  if (pid == 0) {
    BecomeProgram(arguments, log_fd, directory);
    const int error = errno;
    const ssize_t written = write(failure[1], &error, sizeof error);
    _exit(written == sizeof error ? 127 : 126);
  }
  const int fork_error = errno;
  close(log_fd);
  close(failure[1]);
  if (pid < 0) {
    close(failure[0]);
    return SystemError("fork", fork_error);
  }
  int error = 0;
  const ssize_t got = read(failure[0], &error, sizeof error);
  close(failure[0]);
  if (got > 0) {
    waitpid(pid, nullptr, 0);
    return SystemError(absl::StrCat("run ", arguments[0]), error);
  }
  const auto stat = ReadProcStat(pid);
  return ProcessId{pid, stat ? stat->start_time : 0};
}

std::optional<std::string> OutputFileOf(const ProcessId& process) {
  if (StateOf(process) == ProcessState::kGone) return std::nullopt;
  std::error_code error;
  const std::string path =
      std::filesystem::read_symlink(absl::StrCat("/proc/", process.pid, "/fd/1"), error).string();
  if (error) return std::nullopt;
  // The kernel adds this to the path of a file that was removed.
  return std::string(absl::StripSuffix(path, " (deleted)"));
}

ProcessState StateOf(const ProcessId& process) {
  if (process.pid <= 0) return ProcessState::kGone;
  // If this process is the parent, waitpid() removes the child that has ended.
  waitpid(process.pid, nullptr, WNOHANG);
  const auto stat = ReadProcStat(process.pid);
  if (!stat || stat->start_time != process.start_time) return ProcessState::kGone;
  // The main thread may end before the others, which keep the files and the ports open.
  if ((stat->state == 'Z' || stat->state == 'X') && stat->threads <= 1) return ProcessState::kGone;
  return stat->state == 'T' ? ProcessState::kStopped : ProcessState::kRunning;
}

absl::Status SendSignal(const ProcessId& process, int signal) {
  if (StateOf(process) == ProcessState::kGone) return absl::NotFoundError("the process has ended");
  if (kill(process.pid, signal) == 0) return absl::OkStatus();
  const int error = errno;
  if (error == ESRCH) return absl::NotFoundError("the process is gone");
  return SystemError(absl::StrCat("signal process ", process.pid), error);
}

bool WaitUntilGone(const ProcessId& process, Duration timeout) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + timeout;
  const int fd = static_cast<int>(syscall(SYS_pidfd_open, process.pid, 0));
  // The pid may have been reused before the descriptor was opened, so the process is checked again.
  while (StateOf(process) != ProcessState::kGone) {
    const Duration left = deadline - clock.Now();
    if (left <= Duration()) break;
    // A pidfd becomes readable when the process ends. Without one, checks every 10 ms.
    pollfd ended{fd, POLLIN, 0};
    const int64_t longest = fd >= 0 ? left.milliseconds() + 1 : 10;
    poll(&ended, 1, static_cast<int>(std::min<int64_t>(longest, 60'000)));
  }
  if (fd >= 0) close(fd);
  return StateOf(process) == ProcessState::kGone;
}

bool EndProcess(const ProcessId& process, Duration grace) {
  for (const int signal : {SIGTERM, SIGKILL}) {
    const absl::Status sent = SendSignal(process, signal);
    if (!sent.ok()) return absl::IsNotFound(sent);
    // A paused process could not handle SIGTERM.
    SendSignal(process, SIGCONT).IgnoreError();
    if (WaitUntilGone(process, grace)) return true;
  }
  return false;
}

bool WaitWhileUsingDisk(const ProcessId& process, Duration longest_pause) {
  const SystemClock clock;
  MonotonicTime last_use = clock.Now();
  uint64_t bytes = DiskBytesOf(process.pid);
  while (!WaitUntilGone(process, std::min(longest_pause, Duration::Seconds(1)))) {
    const uint64_t before = std::exchange(bytes, DiskBytesOf(process.pid));
    if (bytes != before) {
      last_use = clock.Now();
    } else if (clock.Now() - last_use >= longest_pause) {
      return false;
    }
  }
  return true;
}

}  // namespace conclave::tools
