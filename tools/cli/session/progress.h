#ifndef CONCLAVE_TOOLS_CLI_SESSION_PROGRESS_H_
#define CONCLAVE_TOOLS_CLI_SESSION_PROGRESS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave::tools {

// Shows the progress of a command in one line on stderr, updated every second and removed at the
// end. Shows nothing in the first second, if stderr is not a terminal, or if the line would disturb
// other text on the terminal.
class Progress {
 public:
  // Returns one line that fits into the terminal. Called on a separate thread.
  using Text = std::function<std::string()>;

  // `beside` is the file descriptor of the command's input or output, or -1. If it is a terminal,
  // no progress is shown, so that the progress does not mix with typed input or printed records.
  Progress(int beside, Text text);
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

 private:
  void Loop();

  const Text text_;
  Mutex mutex_;
  CondVar ended_changed_;
  bool ended_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

// Returns a text such as "12.3 MB".
std::string MegabytesText(uint64_t bytes);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_PROGRESS_H_
