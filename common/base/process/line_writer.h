#ifndef CONCLAVE_COMMON_BASE_PROCESS_LINE_WRITER_H_
#define CONCLAVE_COMMON_BASE_PROCESS_LINE_WRITER_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// Writes lines to a file descriptor on a thread of its own, so that a reader that hangs stops no
// other thread. It drops and counts the lines that do not fit into its buffer. Thread-safe.
class LineWriter {
 public:
  // Returns the line that stands in the place of `count` dropped lines.
  using DescribeGap = std::function<std::string(uint64_t count)>;

  // `descriptor` must stay open. The writer buffers at most `max_bytes`.
  LineWriter(int descriptor, size_t max_bytes, DescribeGap describe_gap);
  // Waits without a limit until all lines are written.
  ~LineWriter();

  // Queues a line for writing, and never blocks. `line` includes its line break.
  void Add(std::string line);
  // Waits until all lines are written. Returns false if `timeout` has passed first.
  bool Flush(std::chrono::milliseconds timeout);
  // The number of lines that did not fit into the buffer, or whose write has failed.
  uint64_t dropped() const;

 private:
  struct Line {
    std::string text;
    uint64_t dropped_after = 0;
  };

  void Run();
  // Waits for the next line to write. Returns nullptr if the thread must end. The text stays valid
  // until FinishLine().
  const std::string* AwaitLine();
  void FinishLine(bool is_written);

  const int descriptor_;
  const size_t max_bytes_;
  const DescribeGap describe_gap_;
  mutable Mutex mutex_;
  CondVar changed_;
  // The queue of unwritten lines. A line stays here while the thread writes it.
  std::deque<Line> lines_ ABSL_GUARDED_BY(mutex_);
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t dropped_ ABSL_GUARDED_BY(mutex_) = 0;
  bool is_ending_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_LINE_WRITER_H_
