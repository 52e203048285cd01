#include "tools/cli/records/record_text.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

TEST(RecordFromLineTest, TheFirstSeparatorEndsTheKey) {
  const auto plain = RecordFromLine("k:v", std::nullopt);
  EXPECT_EQ(plain->key, std::nullopt);
  EXPECT_EQ(plain->value, "k:v");
  const auto keyed = RecordFromLine("k::v::w", "::");
  EXPECT_EQ(keyed->key, "k");
  EXPECT_EQ(keyed->value, "v::w");
  const auto empty = RecordFromLine(":", ":");
  EXPECT_EQ(empty->key, "");
  EXPECT_EQ(empty->value, "");
  EXPECT_EQ(ErrorCodeOf(RecordFromLine("kv", ":").status()), v1::INVALID_RECORD);
}

TEST(RecordFromJsonTest, ReadsAllMembers) {
  const auto record = RecordFromJson(
      R"({"key":"k","value":{"base64":"AP8="},"partition":3,"timestamp":77,)"
      R"("headers":[{"key":"a","value":null},{"key":"a","value":""}],"topic":"x","offset":9})");
  ASSERT_TRUE(record.ok()) << record.status();
  EXPECT_EQ(record->key, "k");
  EXPECT_EQ(record->value, std::string("\0\xff", 2));
  EXPECT_EQ(record->partition, PartitionIndex(3));
  EXPECT_EQ(record->timestamp_ms, 77);
  ASSERT_EQ(record->headers.size(), 2u);
  EXPECT_EQ(record->headers[0].second, std::nullopt);
  EXPECT_EQ(record->headers[1].second, "");
}

TEST(RecordFromJsonTest, HeadersMayBeAnObject) {
  const auto record =
      RecordFromJson(R"({"headers":{"b":"1","a":null,"key":"k","x":{"base64":"AP8="}}})");
  ASSERT_TRUE(record.ok()) << record.status();
  const std::vector<std::pair<std::string, std::optional<std::string>>> expected = {
      {"b", "1"}, {"a", std::nullopt}, {"key", "k"}, {"x", std::string("\0\xff", 2)}};
  EXPECT_EQ(record->headers, expected);
  EXPECT_EQ(RecordFromJson(R"({"headers":{}})")->headers.size(), 0u);
  EXPECT_EQ(ErrorCodeOf(RecordFromJson(R"({"headers":{"a":"1","a":"2"}})").status()),
            v1::INVALID_RECORD);
}

TEST(KeySeparatorTest, ReplacesTabAndBackslash) {
  EXPECT_EQ(*KeySeparatorFromText(":"), ":");
  EXPECT_EQ(*KeySeparatorFromText("\\t"), "\t");
  EXPECT_EQ(*KeySeparatorFromText("\t"), "\t");
  EXPECT_EQ(*KeySeparatorFromText("a\\\\\\tb"), "a\\\tb");
  for (const char* wrong : {"", "\\", "\\n", "\\\\\\"}) {
    EXPECT_EQ(ErrorCodeOf(KeySeparatorFromText(wrong).status()), v1::INVALID_REQUEST) << wrong;
  }
}

TEST(RecordFromJsonTest, DistinguishesNullAndEmpty) {
  EXPECT_EQ(RecordFromJson(R"({"value":null})")->value, std::nullopt);
  EXPECT_EQ(RecordFromJson(R"({})")->value, std::nullopt);
  EXPECT_EQ(RecordFromJson(R"({"value":""})")->value, "");
  EXPECT_EQ(RecordFromJson(R"({"value":"null"})")->value, "null");
  EXPECT_EQ(RecordFromJson(R"({"value":"","key":null})")->key, std::nullopt);
}

TEST(RecordFromJsonTest, NamesTheInvalidMember) {
  for (const char* line :
       {"", "x", "[]", "3", R"({"value":3})", R"({"value":{"base64":"*"}})", R"({"values":""})",
        R"({"value":{"base64":"","x":1}})", R"({"partition":-1})", R"({"partition":1.5})",
        R"({"partition":2147483648})", R"({"timestamp":"1"})", R"({"headers":3})",
        R"({"headers":{"a":1}})", R"({"headers":[{"value":""}]})", R"({"headers":[{"key":null}]})",
        R"({"headers":[{"key":"a","x":1}]})"}) {
    EXPECT_EQ(ErrorCodeOf(RecordFromJson(line).status()), v1::INVALID_RECORD) << line;
  }
  EXPECT_NE(std::string(RecordFromJson(R"({"values":""})").status().message()).find("values"),
            std::string::npos);
}

TEST(RecordFromJsonTest, ReportsTheErrorAndItsPosition) {
  const struct {
    std::string line;
    const char* part;
  } cases[] = {
      {R"({"value":"half an emoji \ud83d"})", "at byte 31: "},
      {R"({"value":"half an emoji \ud83d"})", "surrogate"},
      {R"({"value":"a)", "at byte 12: "},
      {"", "at byte 1: "},
      {R"([1])", "not an object"},
      {R"({"value":"a","value":"b"})", "\"value\" is in the same object twice"},
      {R"({"headers":[{"key":"a","key":"b"}]})", "\"key\" is in the same object twice"},
      {"{\"value\":" + std::string(200'000, '[') + std::string(200'000, ']') + ",\"key\":\"k\"}",
       "nested levels"},
      {R"({"timestamp":1e999})", "number overflow"},
      {R"({"value":{"a":1},"value_schema_id":"1"})", "without --schema-registry"},
      {R"({"key":"k","key_schema_id":"1"})", "was decoded"},
  };
  for (const auto& c : cases) {
    const absl::Status status = RecordFromJson(c.line).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_RECORD);
    EXPECT_NE(status.message().find(c.part), std::string::npos) << c.line << ": " << status;
    EXPECT_EQ(status.message().find("json.exception"), std::string::npos) << status;
  }
  EXPECT_LT(RecordFromJson("{\"value\":\"" + std::string(5000, 'x')).status().message().size(),
            500u);
}

TEST(RecordToJsonTest, R39_CanBeReadBack) {
  const std::optional<std::string_view> cases[] = {
      std::nullopt, "",        "null", "text \"quoted\" \\ \n \t", std::string_view("\0", 1),
      "\xff\x00",   "\xc3\xa4"};
  for (const auto& bytes : cases) {
    RecordView view;
    view.offset = Offset(5);
    view.timestamp_ms = 99;
    view.key = bytes;
    view.value = bytes;
    view.headers.push_back({"\xfe", bytes});
    const std::string text = RecordToJson({"t", PartitionIndex(2)}, view);
    EXPECT_EQ(text.find('\n'), std::string::npos);
    const auto record = RecordFromJson(text);
    ASSERT_TRUE(record.ok()) << text << record.status();
    EXPECT_EQ(record->key, bytes);
    EXPECT_EQ(record->value, bytes);
    EXPECT_EQ(record->headers.at(0).first, "\xfe");
    EXPECT_EQ(record->headers.at(0).second, bytes);
    EXPECT_EQ(record->timestamp_ms, 99);
    EXPECT_EQ(record->partition, PartitionIndex(2));
  }
}

TEST(RecordToJsonTest, HasItsMembersInAFixedOrder) {
  RecordView view;
  view.offset = Offset(7);
  view.timestamp_ms = 1;
  view.value = "\xff";
  EXPECT_EQ(RecordToJson({"t", PartitionIndex(0)}, view),
            R"({"topic":"t","partition":0,"offset":7,"timestamp":1,"key":null,)"
            R"("value":{"base64":"/w=="},"headers":[]})");
}

}  // namespace
}  // namespace conclave::tools
