#include "tools/cli/apply/file_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

FileTable TableOf(const std::string& text) { return FileTable::Parse(text, "f.toml").value(); }

template <class Result>
std::string ErrorText(const Result& result) {
  return std::string(result.status().message());
}

TEST(FileTableTest, ErrorsNameTheFileAndTheLine) {
  EXPECT_THAT(ErrorText(FileTable::Parse("a = 1\nb =\n", "f.toml")), HasSubstr("f.toml:2: "));
  const FileTable table = TableOf("\n[[topic]]\npartitons = 0\n").Tables("topic")->front();
  EXPECT_EQ(table.CheckKeys({"name", "partitions"}).message(),
            "f.toml:3: the key \"partitons\" is unknown here; did you mean \"partitions\"?");
  EXPECT_THAT(ErrorText(table.Count("partitons")), HasSubstr("f.toml:3: "));
  EXPECT_EQ(table.Error("no name", "name").message(), "f.toml:2: no name");
}

TEST(FileTableTest, RefusesValuesOfTheWrongType) {
  const FileTable table = TableOf("text = 'x'\nempty = []\nmixed = ['a', 1]\n[one]\n");
  EXPECT_FALSE(table.Flag("text").ok());
  EXPECT_FALSE(table.Count("text").ok());
  EXPECT_FALSE(table.Text("mixed").ok());
  EXPECT_FALSE(table.Texts("mixed").ok());
  EXPECT_FALSE(table.Texts("empty").ok());
  EXPECT_FALSE(table.FlatTable("text").ok());
  EXPECT_THAT(ErrorText(table.Tables("one")), HasSubstr("[[one]]"));
  EXPECT_THAT(*table.Texts("text"), ElementsAre("x"));
  EXPECT_TRUE(table.Tables("empty")->empty());
}

TEST(FileTableTest, KeysWithDotsNeedNoQuotes) {
  EXPECT_THAT(*TableOf("[c]\na.b = 0.1\n'a.c' = true\n").FlatTable("c"),
              ElementsAre(Pair("a.b", "0.1"), Pair("a.c", "true")));
  EXPECT_THAT(ErrorText(TableOf("[c]\na.b = 1\n'a.b' = 2\n").FlatTable("c")), HasSubstr("twice"));
}

TEST(FileTableTest, ReadsTheStringsThatItWrites) {
  const std::string text = "a\"b\\c\n\t\x1b'ü\u202e😀";
  EXPECT_EQ(TomlString(text).find_first_of("\n\x1b"), std::string::npos);
  EXPECT_EQ(*TableOf("key = " + TomlString(text)).Text("key"), text);
}

}  // namespace
}  // namespace conclave::tools
