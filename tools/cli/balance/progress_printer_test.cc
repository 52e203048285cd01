#include "tools/cli/balance/progress_printer.h"

#include <gtest/gtest.h>

#include <sstream>

namespace conclave::tools {
namespace {

std::string Printed(bool is_terminal) {
  std::ostringstream out;
  {
    ProgressPrinter printer(out, is_terminal);
    const MonotonicTime start;
    printer.Show("[]", "a", start);
    printer.Show("[]", "b", start + Duration::Seconds(1));
    printer.PrintLines("note\n");
    printer.Show("[]", "b", start + Duration::Seconds(5));
    printer.Show("[]", "b", start + Duration::Seconds(60));
  }
  return out.str();
}

TEST(ProgressPrinterTest, TerminalKeepsOnlyTheNotes) {
  EXPECT_EQ(Printed(true), "[] a\r\x1b[K[] b\r\x1b[Knote\n[] b\r\x1b[K");
}

TEST(ProgressPrinterTest, FileGetsFewPlainLines) { EXPECT_EQ(Printed(false), "a\nnote\nb\n"); }

}  // namespace
}  // namespace conclave::tools
