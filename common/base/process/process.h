#ifndef CONCLAVE_COMMON_BASE_PROCESS_PROCESS_H_
#define CONCLAVE_COMMON_BASE_PROCESS_PROCESS_H_

#include <signal.h>

#include "absl/status/status.h"

// Functions for the main() of programs.
namespace conclave {

// Sends log messages to stderr, one per line, with times in UTC.
void InitLogging(const char* program);

// Opens /dev/null for each standard stream (0, 1, 2) that is closed when the process starts.
// Otherwise the next opened files would get these numbers, and messages for stderr would be written
// into a log of a partition. Reading from the new descriptor 0 and writing to 1 and 2 fails, as it
// does with closed ones. This runs automatically before main() and before shared libraries are
// initialized, because gRPC's library already opens a file then. The linker includes this function
// in every program that calls any function of this header.
void OpenStandardStreams();

// Waits for SIGTERM or SIGINT, and makes the process ignore SIGPIPE. Create it before any thread is
// started, because new threads inherit that these signals are blocked.
class TerminationSignals {
 public:
  TerminationSignals();
  // Waits for a signal and returns its number.
  int Wait() const;

 private:
  sigset_t set_;
};

// Returns the exit code for `status`: 0 for OK, otherwise 1. Prints the error to stderr.
int ExitCodeOf(const absl::Status& status);

// Ends the process at once with exit code 1, without running destructors, so that nothing more is
// written or acknowledged.
[[noreturn]] void EndProcess(const absl::Status& why);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_PROCESS_H_
