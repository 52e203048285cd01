#include "tools/cli/balance/progress_printer.h"

namespace conclave::tools {

void ProgressPrinter::Show(const std::string& bar, const std::string& text, MonotonicTime now) {
  constexpr Duration kPlainInterval = Duration::Seconds(5);
  if (text == shown_) return;
  if (is_terminal_) {
    Wipe();
    out_ << bar << " " << text << std::flush;
  } else if (!shown_at_ || now >= *shown_at_ + kPlainInterval) {
    out_ << text << std::endl;
  } else {
    return;
  }
  shown_ = text;
  shown_at_ = now;
}

void ProgressPrinter::PrintLines(const std::string& lines) {
  if (lines.empty()) return;
  Wipe();
  out_ << lines << std::flush;
}

void ProgressPrinter::Wipe() {
  if (!is_terminal_ || shown_.empty()) return;
  // This moves to the start of the line and clears it (ECMA-48).
  out_ << "\r\x1b[K" << std::flush;
  shown_.clear();
}

}  // namespace conclave::tools
