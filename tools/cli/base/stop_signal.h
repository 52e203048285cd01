#ifndef CONCLAVE_TOOLS_CLI_BASE_STOP_SIGNAL_H_
#define CONCLAVE_TOOLS_CLI_BASE_STOP_SIGNAL_H_

#include <string>

namespace conclave::tools {

// Lets a command finish the work that it has accepted when SIGINT or SIGTERM asks it to end. While
// this object lives, the first signal is only noted; one that arrives at least half a second later
// ends the process at once. Works for process 1 of a container, too, where the kernel ignores
// signals that nobody handles.
//
// Only one object may exist at a time. Only received() is thread-safe.
class StopSignal {
 public:
  StopSignal();
  ~StopSignal();
  StopSignal(const StopSignal&) = delete;
  StopSignal& operator=(const StopSignal&) = delete;

  // The received signal; 0 if there was none.
  int received() const;

  // Waits until a read of the file descriptor would not block, which is also the case at the end of
  // the file. Returns false if a signal has been received before or during the wait.
  bool WaitForInput(int fd) const;
};

// "SIGTERM" or "SIGINT"; "signal N" for others.
std::string SignalName(int signal);

// Commands return this exit code if a signal ended them before they had done all that was asked:
// 128 plus the signal's number, which is also what a shell shows for a process that a signal
// killed.
int ExitCodeForSignal(int signal);

// Lets SIGINT and SIGTERM end the program while no StopSignal exists, even if it is process 1 of a
// container. Without this, the kernel ignores these signals for process 1. Call it first in main().
void EndOnSignalsAsFirstProcess();

// Ends the process by a signal if `exit_code` came from ExitCodeForSignal(); otherwise returns
// `exit_code`. Ending by the signal interrupts a calling shell script, and systemd sees a clean
// stop. Call it last in main().
int EndBySignalIfInterrupted(int exit_code);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_STOP_SIGNAL_H_
