#ifndef CONCLAVE_TOOLS_CLUSTER_PROCESS_H_
#define CONCLAVE_TOOLS_CLUSTER_PROCESS_H_

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/time.h"

namespace conclave::tools {

// Identifies a process permanently. The kernel reuses pids, but not with the same start time.
struct ProcessId {
  pid_t pid = 0;
  // The start time of the process, in clock ticks since the machine booted (proc(5), starttime).
  uint64_t start_time = 0;
};

// Starts the program `arguments[0]`, an absolute path, in a new session, so that it continues after
// this process and its terminal have ended. Its working directory is `directory`; its stdout and
// stderr are appended to `log_file`. It does not get the variables CONCLAVE_SET_*, because one of
// them could switch off the security of a whole cluster.
absl::StatusOr<ProcessId> StartDetached(const std::vector<std::string>& arguments,
                                        const std::string& log_file, const std::string& directory);

// Returns the current path of the file that the process writes its output to, also after the file
// or its directory was renamed. nullopt if the process is gone or belongs to another user.
std::optional<std::string> OutputFileOf(const ProcessId& process);

enum class ProcessState {
  kGone,  // Ended; also a process that its parent has not waited for.
  kRunning,
  kStopped,  // Paused by SIGSTOP.
};
ProcessState StateOf(const ProcessId& process);

// Sends a signal. Returns NotFound if the process has ended.
absl::Status SendSignal(const ProcessId& process, int signal);

// Waits until the process has ended. Returns false if this takes longer than `timeout`.
bool WaitUntilGone(const ProcessId& process, Duration timeout);

// Sends SIGTERM, and SIGKILL if the process still runs after `grace`. Returns false if it has not
// ended after another `grace`, or if this user may not send signals to it.
bool EndProcess(const ProcessId& process, Duration grace);

// Waits until the process has ended. Gives up and returns false if the process does no disk I/O for
// `longest_pause`.
bool WaitWhileUsingDisk(const ProcessId& process, Duration longest_pause);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_PROCESS_H_
