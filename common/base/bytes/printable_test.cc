#include "common/base/bytes/printable.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(PrintableTest, KeepsOrdinaryText) {
  for (const char* text : {"", "a b\\x1b", "Größe 日本 😀"}) EXPECT_EQ(Printable(text), text);
}

TEST(PrintableTest, EscapesEverythingThatControlsATerminal) {
  EXPECT_EQ(Printable("a\x1b[2J\r\n\t\x7f"), "a\\x1b[2J\\x0d\\x0a\\x09\\x7f");
  EXPECT_EQ(Printable("\xc2\x9bK\xe2\x80\xaex\xe2\x80\xac"), "\\u009bK\\u202ex\\u202c");
  EXPECT_EQ(Printable("\x9bK\xe2\x80"), "\\x9bK\\xe2\\x80");
}

TEST(PrintableTest, LinesKeepNewlinesAndTabs) {
  EXPECT_EQ(PrintableLines("a\n\tb\r"), "a\n\tb\\x0d");
}

TEST(PrintableTest, JsonStaysJson) {
  EXPECT_EQ(PrintableJson("[\n\"\x7f\xc2\x9b\"]"), "[\n\"\\u007f\\u009b\"]");
}

}  // namespace
}  // namespace conclave
