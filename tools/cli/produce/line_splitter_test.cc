#include "tools/cli/produce/line_splitter.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

using Strings = std::vector<std::string>;

// Returns the lines of an input that arrives in pieces. "TOO LONG" stands for a refused line.
Strings Lines(const Strings& pieces, size_t longest = 100) {
  LineSplitter splitter(longest);
  Strings lines;
  const auto take = [&](absl::StatusOr<std::string> line) {
    const bool too_long = ErrorCodeOf(line.status()) == v1::MESSAGE_TOO_LARGE;
    lines.push_back(too_long ? "TOO LONG" : *std::move(line));
  };
  for (const std::string& piece : pieces) {
    splitter.Add(piece, take);
    EXPECT_LE(splitter.pending_bytes(), longest);
  }
  splitter.End(take);
  return lines;
}

TEST(LineSplitterTest, R39_OnlyANewlineEndsALineAndEveryOtherByteIsKept) {
  EXPECT_EQ(Lines({}), Strings());
  EXPECT_EQ(Lines({""}), Strings());
  EXPECT_EQ(Lines({"\n"}), Strings({""}));
  EXPECT_EQ(Lines({"a\n"}), Strings({"a"}));
  EXPECT_EQ(Lines({"a"}), Strings({"a"}));
  EXPECT_EQ(Lines({"a\n\nb"}), Strings({"a", "", "b"}));
  EXPECT_EQ(Lines({"a\r\nb\r"}), Strings({"a\r", "b\r"}));
  EXPECT_EQ(Lines({"one ", "line\ntw", "o\n"}), Strings({"one line", "two"}));
  const std::string bytes("\x00\xff\x0b\x85", 4);
  EXPECT_EQ(Lines({bytes + "\n"}), Strings({bytes}));
}

TEST(LineSplitterTest, ALineThatIsTooLongIsRefusedOnceAndTheNextOneIsTaken) {
  EXPECT_EQ(Lines({"1234\n", "12345\n"}, 4), Strings({"1234", "TOO LONG"}));
  EXPECT_EQ(Lines({"123", "45", "678", "9\nnext\n"}, 4), Strings({"TOO LONG", "next"}));
  EXPECT_EQ(Lines({"a\n12345", "6", "7"}, 4), Strings({"a", "TOO LONG"}));
}

// The splitter must not wait for the end of an endless line.
TEST(LineSplitterTest, ALineIsRefusedAsSoonAsItIsTooLong) {
  LineSplitter splitter(4);
  int refused = 0;
  splitter.Add("12345", [&](absl::StatusOr<std::string> line) { refused += !line.ok(); });
  EXPECT_EQ(refused, 1);
}

}  // namespace
}  // namespace conclave::tools
