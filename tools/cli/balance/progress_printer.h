#ifndef CONCLAVE_TOOLS_CLI_BALANCE_PROGRESS_PRINTER_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_PROGRESS_PRINTER_H_

#include <optional>
#include <ostream>
#include <string>

#include "common/base/types/time.h"

namespace conclave::tools {

// Prints the progress of long work. On a terminal, each line replaces the one before. Otherwise
// the printer writes plain lines, but only after a change and at most every five seconds.
class ProgressPrinter {
 public:
  // `out` must outlive the object.
  ProgressPrinter(std::ostream& out, bool is_terminal) : out_(out), is_terminal_(is_terminal) {}
  // Removes the progress from a terminal.
  ~ProgressPrinter() { Wipe(); }
  ProgressPrinter(const ProgressPrinter&) = delete;
  ProgressPrinter& operator=(const ProgressPrinter&) = delete;

  // Prints `text` as the progress line. On a terminal, the progress bar `bar` precedes the text.
  void Show(const std::string& bar, const std::string& text, MonotonicTime now);
  // Prints permanent lines, which the next progress line does not overwrite.
  void PrintLines(const std::string& lines);

 private:
  void Wipe();

  std::ostream& out_;
  const bool is_terminal_;
  // The text that was printed last, and its time.
  std::string shown_;
  std::optional<MonotonicTime> shown_at_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_PROGRESS_PRINTER_H_
