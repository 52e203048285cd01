#ifndef CONCLAVE_COMMON_BASE_PROCESS_SERVER_LOG_H_
#define CONCLAVE_COMMON_BASE_PROCESS_SERVER_LOG_H_

#include <cstdint>
#include <string>

namespace conclave {

// The log of a long-running program. All functions except StartServerLog() are thread-safe.

// Sends glog's messages to stderr, one per line, with times in UTC. No thread waits for stderr: up
// to 4 MiB of lines wait in memory, and further ones are dropped. If stderr is systemd's journal,
// each line carries its priority (sd-daemon(3)). Call this once, after glog was initialized.
void StartServerLog();

// Applies a value of the setting log.level: debug, info, warning or error.
void SetServerLogLevel(const std::string& level);

// Returns the last lines of the log, at most 1 MiB.
std::string RecentServerLog();

// Prints an error without glog's prefix, after all earlier lines.
void PrintServerError(const std::string& text);

// Waits up to two seconds until all lines are written. exit() does that, too, but _exit() does not.
void FlushServerLog();

uint64_t DroppedLogLines();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_SERVER_LOG_H_
