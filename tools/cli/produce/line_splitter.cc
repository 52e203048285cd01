#include "tools/cli/produce/line_splitter.h"

#include <utility>

#include "common/base/error/error.h"

namespace conclave::tools {

void LineSplitter::Append(std::string_view bytes, const Take& take) {
  if (skipping_) return;
  if (rest_.size() + bytes.size() <= longest_) {
    rest_.append(bytes);
    return;
  }
  skipping_ = true;
  // Also releases the memory.
  rest_ = std::string();
  take(MakeError(v1::MESSAGE_TOO_LARGE, "the line is longer than ", longest_,
                 " bytes, which is more than any topic accepts"));
}

void LineSplitter::Add(std::string_view bytes, const Take& take) {
  size_t end;
  while ((end = bytes.find('\n')) != std::string_view::npos) {
    Append(bytes.substr(0, end), take);
    std::string line = std::exchange(rest_, std::string());
    if (!std::exchange(skipping_, false)) take(std::move(line));
    bytes.remove_prefix(end + 1);
  }
  Append(bytes, take);
}

void LineSplitter::End(const Take& take) {
  skipping_ = false;
  if (!rest_.empty()) take(std::exchange(rest_, std::string()));
}

}  // namespace conclave::tools
