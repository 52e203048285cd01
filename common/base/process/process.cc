#include "common/base/process/process.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "common/base/error/error.h"
#include "common/base/process/server_log.h"

namespace conclave {

void InitLogging(const char* program) {
  google::InitGoogleLogging(program);
  StartServerLog();
}

// Runs before sanitizers are set up. It is therefore not instrumented and uses plain system calls.
__attribute__((no_sanitize("address", "thread", "undefined"))) void OpenStandardStreams() {
  for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; ++fd) {
    if (syscall(SYS_fcntl, fd, F_GETFD) >= 0) continue;
    // The system assigns the lowest free number, which is `fd`, because all lower ones are open. If
    // this fails, there is no stream on which to report the error.
    const int mode = fd == STDIN_FILENO ? O_WRONLY : O_RDONLY;
    if (syscall(SYS_openat, AT_FDCWD, "/dev/null", mode) != fd) _exit(1);
  }
}

namespace {

__attribute__((no_sanitize("address", "thread", "undefined"))) void BeforeLibraries(int, char**,
                                                                                    char**) {
  OpenStandardStreams();
}

__attribute__((section(".preinit_array"),
               used)) void (*const g_before_libraries)(int, char**, char**) = &BeforeLibraries;

}  // namespace

TerminationSignals::TerminationSignals() {
  sigemptyset(&set_);
  sigaddset(&set_, SIGTERM);
  sigaddset(&set_, SIGINT);
  PCHECK(pthread_sigmask(SIG_BLOCK, &set_, nullptr) == 0) << "pthread_sigmask";
  // Ignore SIGPIPE, so that writing to a closed connection returns an error instead of ending the
  // process.
  signal(SIGPIPE, SIG_IGN);
}

int TerminationSignals::Wait() const {
  int signal = 0;
  while (sigwait(&set_, &signal) != 0) {
  }
  return signal;
}

int ExitCodeOf(const absl::Status& status) {
  if (status.ok()) return 0;
  PrintServerError(Describe(status));
  return 1;
}

void EndProcess(const absl::Status& why) {
  PrintServerError("fatal error, the process ends: " + Describe(why));
  FlushServerLog();
  _exit(1);
}

}  // namespace conclave
