#ifndef CONCLAVE_TOOLS_CLI_PRODUCE_LINE_SPLITTER_H_
#define CONCLAVE_TOOLS_CLI_PRODUCE_LINE_SPLITTER_H_

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace conclave::tools {

// Splits bytes into lines. Only "\n" ends a line; all other bytes are kept, including "\r" and NUL.
// A last line without "\n" counts unless it is empty. The memory is limited by the maximum length
// of a line.
class LineSplitter {
 public:
  // Called for every line in order. MESSAGE_TOO_LARGE stands for a line that is too long; it comes
  // as soon as the limit is reached, and the rest of that line is skipped.
  using Take = std::function<void(absl::StatusOr<std::string> line)>;

  explicit LineSplitter(size_t longest_bytes) : longest_(longest_bytes) {}

  void Add(std::string_view bytes, const Take& take);
  // Passes a final line without "\n" to `take`. Call it at the end of the input.
  void End(const Take& take);

  // The number of bytes of the current, incomplete line.
  size_t pending_bytes() const { return rest_.size(); }

 private:
  void Append(std::string_view bytes, const Take& take);

  const size_t longest_;
  std::string rest_;
  // True while the rest of a too long line is skipped.
  bool skipping_ = false;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PRODUCE_LINE_SPLITTER_H_
