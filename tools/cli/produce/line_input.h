#ifndef CONCLAVE_TOOLS_CLI_PRODUCE_LINE_INPUT_H_
#define CONCLAVE_TOOLS_CLI_PRODUCE_LINE_INPUT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/produce/line_splitter.h"

namespace conclave::tools {

// Reads lines from a file or from stdin, and stops between two lines when a signal asks for it.
class LineInput {
 public:
  // Opens the input file. An empty name or "-" stands for stdin. INVALID_REQUEST if the file cannot
  // be opened.
  static absl::StatusOr<std::unique_ptr<LineInput>> Open(const std::string& file,
                                                         size_t longest_line_bytes);
  ~LineInput();
  LineInput(const LineInput&) = delete;
  LineInput& operator=(const LineInput&) = delete;

  // The file descriptor that is read.
  int fd() const { return fd_; }
  // The file's name, or "stdin".
  const std::string& name() const { return name_; }
  // The number of lines that were read so far, including refused ones.
  uint64_t lines() const { return lines_; }
  // Returns true if the end of the input was reached, and false if a signal stopped the reading.
  bool at_end() const { return at_end_; }

  // Calls `take` for each line as it arrives, with its number, counted from 1, and the line or the
  // reason why it is refused. Returns at the end of the input, or after `stop` has received a
  // signal. After a signal it first waits up to one second for the rest of a line that has begun,
  // and refuses the line if it is still incomplete. Returns INVALID_REQUEST if reading fails.
  using Take = std::function<void(uint64_t number, absl::StatusOr<std::string> line)>;
  absl::Status ForEachLine(const StopSignal& stop, const Take& take);

  // Makes ForEachLine() return after the lines that it has read. Call it from `take`.
  void Abandon() { is_abandoned_ = true; }

  // Returns the whole input. If `stop` receives a signal before its end, returns what was read so
  // far; at_end() then returns false. Returns MESSAGE_TOO_LARGE if the input is longer than
  // `longest_line_bytes`, and INVALID_REQUEST if reading fails.
  absl::StatusOr<std::string> ReadAll(const StopSignal& stop);

 private:
  LineInput(std::string name, int fd, size_t longest_line_bytes);

  absl::StatusOr<size_t> Read(char* into, size_t size);
  absl::Status FinishLine(const LineSplitter::Take& take);

  const std::string name_;
  const int fd_;
  const size_t longest_bytes_;
  LineSplitter splitter_;
  uint64_t lines_ = 0;
  bool at_end_ = false;
  bool is_abandoned_ = false;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PRODUCE_LINE_INPUT_H_
