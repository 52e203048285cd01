#include "tools/cli/base/stop_signal.h"

#include <glog/logging.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <ctime>

#include "absl/strings/str_cat.h"

namespace conclave::tools {
namespace {

constexpr int kSignalExitBase = 128;
constexpr int kHandled[] = {SIGINT, SIGTERM};

// A signal that arrives within this time after the first one has the same cause. timeout(1), for
// example, signals the command and then its process group.
constexpr int64_t kSameCauseMs = 500;

std::atomic<int> g_received = 0;
// When the first signal arrived, in milliseconds of the monotonic clock.
std::atomic<int64_t> g_received_at_ms = 0;
static_assert(std::atomic<int64_t>::is_always_lock_free, "a signal handler uses it");
// A file descriptor that is readable after a signal was received.
int g_event = -1;

void EndAtOnce(int signal) { _exit(ExitCodeForSignal(signal)); }

int64_t NowMs() {
  timespec now = {};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

// The signal handler. It may call only async-signal-safe functions.
void Note(int signal) {
  const int64_t now_ms = NowMs();
  if (g_received != 0) {
    if (now_ms - g_received_at_ms < kSameCauseMs) return;
    EndAtOnce(signal);
  }
  g_received_at_ms = now_ms;
  g_received = signal;
  const int error = errno;
  const uint64_t one = 1;
  // Cannot fail: the counter is far from its limit.
  [[maybe_unused]] const ssize_t written = write(g_event, &one, sizeof one);
  errno = error;
}

void Handle(void (*handler)(int)) {
  for (const int signal : kHandled) {
    struct sigaction action = {};
    action.sa_handler = handler;
    // Restarts interrupted calls, such as a write to stdout with a slow reader.
    action.sa_flags = SA_RESTART;
    sigaction(signal, &action, nullptr);
  }
}

}  // namespace

StopSignal::StopSignal() {
  CHECK_EQ(g_event, -1) << "there is a StopSignal already";
  g_received = 0;
  g_event = eventfd(0, EFD_CLOEXEC);
  PCHECK(g_event >= 0) << "eventfd";
  Handle(&Note);
}

StopSignal::~StopSignal() {
  Handle(getpid() == 1 ? &EndAtOnce : SIG_DFL);
  close(g_event);
  g_event = -1;
}

int StopSignal::received() const { return g_received; }

bool StopSignal::WaitForInput(int fd) const {
  pollfd polled[] = {{fd, POLLIN, 0}, {g_event, POLLIN, 0}};
  while (g_received == 0) {
    if (poll(polled, 2, -1) < 0) {
      PCHECK(errno == EINTR) << "poll";
      continue;
    }
    // This is also true after an error or at the end of the input, which the caller's next read()
    // reports.
    if (g_received == 0 && polled[0].revents != 0) return true;
  }
  return false;
}

std::string SignalName(int signal) {
  if (signal == SIGTERM) return "SIGTERM";
  if (signal == SIGINT) return "SIGINT";
  return absl::StrCat("signal ", signal);
}

int ExitCodeForSignal(int signal) { return kSignalExitBase + signal; }

void EndOnSignalsAsFirstProcess() {
  if (getpid() == 1) Handle(&EndAtOnce);
}

int EndBySignalIfInterrupted(int exit_code) {
  for (const int signal : kHandled) {
    if (exit_code != ExitCodeForSignal(signal)) continue;
    Handle(SIG_DFL);
    // raise() returns only in process 1, which the default action of the signal does not end.
    raise(signal);
  }
  return exit_code;
}

}  // namespace conclave::tools
