#include "tools/cli/records/record_template.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

// Returns the text for a record with all fields.
std::string Fill(std::string_view text) {
  RecordView record;
  record.offset = Offset(42);
  record.timestamp_ms = 1797760800007;
  record.key = "k";
  record.value = std::string_view("v\0w", 3);
  record.headers = {{"a", "1"}, {"b", std::nullopt}, {"a", "2"}};
  const auto parsed = RecordTemplate::Parse(text);
  EXPECT_TRUE(parsed.ok()) << parsed.status();
  std::string output = ">";
  if (parsed.ok()) parsed->AppendTo(output, {"orders", PartitionIndex(3)}, record);
  return output;
}

TEST(RecordTemplateTest, FillsInAllFields) {
  EXPECT_EQ(Fill("{topic}-{partition}:{offset} {key}"), ">orders-3:42 k");
  EXPECT_EQ(Fill("{time} {timestamp}"), ">2026-12-20T10:00:00.007Z 1797760800007");
  EXPECT_EQ(Fill("{value}"), std::string(">v\0w", 4));
  EXPECT_EQ(Fill("{headers}"), ">a=1,b=,a=2");
  EXPECT_EQ(Fill("{header:a}{header:b}{header:c}"), ">1");
  EXPECT_EQ(Fill(""), ">");
}

TEST(RecordTemplateTest, ReplacesEscapes) {
  EXPECT_EQ(Fill("a\\tb\\n\\\\n"), ">a\tb\n\\n");
  EXPECT_EQ(Fill("\\{key}: {key}}"), ">{key}: k}");
  EXPECT_EQ(Fill("{key}\\0"), std::string(">k\0", 3));
}

TEST(RecordTemplateTest, ARecordWithoutKeyAndValuePrintsNothingThere) {
  std::string output;
  RecordTemplate::Parse("[{key}|{value}|{headers}]")
      ->AppendTo(output, {"t", PartitionIndex(0)}, RecordView());
  EXPECT_EQ(output, "[||]");
}

TEST(RecordTemplateTest, ListsTheFieldsIfOneIsUnknown) {
  for (const char* wrong : {"{Key}", "{}", "{ key }", "{header}"}) {
    const absl::Status status = RecordTemplate::Parse(wrong).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_REQUEST) << wrong;
    EXPECT_NE(status.message().find("{partition}, {offset}"), std::string::npos) << status;
    EXPECT_NE(status.message().find(wrong), std::string::npos) << status;
  }
}

TEST(RecordTemplateTest, RefusesOtherEscapesAndOpenBraces) {
  for (const char* wrong : {"\\x", "\\", "{key", "{key} {"}) {
    EXPECT_EQ(ErrorCodeOf(RecordTemplate::Parse(wrong).status()), v1::INVALID_REQUEST) << wrong;
  }
}

}  // namespace
}  // namespace conclave::tools
