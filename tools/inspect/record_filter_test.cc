#include "tools/inspect/record_filter.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

RecordView Record(std::optional<std::string_view> key, std::vector<HeaderView> headers = {}) {
  RecordView record;
  record.key = key;
  record.headers = std::move(headers);
  return record;
}

TEST(RecordFilterTest, WithoutRequirementsAllRecordsMatch) {
  EXPECT_TRUE(RecordFilter().Matches(Record(std::nullopt)));
}

TEST(RecordFilterTest, TheKeyMustBeEqual) {
  RecordFilter filter;
  filter.RequireKey("k");
  EXPECT_TRUE(filter.Matches(Record("k")));
  EXPECT_FALSE(filter.Matches(Record("kk")));
  EXPECT_FALSE(filter.Matches(Record(std::nullopt)));
  filter.RequireKey("");
  EXPECT_TRUE(filter.Matches(Record("")));
  EXPECT_FALSE(filter.Matches(Record(std::nullopt)));
}

TEST(RecordFilterTest, AllHeadersMustMatch) {
  RecordFilter filter;
  filter.RequireHeader("a");
  EXPECT_TRUE(filter.Matches(Record(std::nullopt, {{"a", std::nullopt}})));
  EXPECT_FALSE(filter.Matches(Record(std::nullopt, {{"A", "a"}})));
  filter.RequireHeader("b=1=2");
  EXPECT_FALSE(filter.Matches(Record(std::nullopt, {{"a", "x"}})));
  EXPECT_FALSE(filter.Matches(Record(std::nullopt, {{"a", "x"}, {"b", "1"}})));
  EXPECT_TRUE(filter.Matches(Record(std::nullopt, {{"a", "x"}, {"b", "1"}, {"b", "1=2"}})));
}

TEST(RecordFilterTest, ATextMayBeInTheKeyTheValueOrAHeaderValue) {
  RecordFilter filter;
  filter.RequireText("Order-7");
  EXPECT_TRUE(filter.Matches(Record("my order-77")));
  EXPECT_TRUE(filter.Matches(Record(std::nullopt, {{"a", std::nullopt}, {"b", "ORDER-7"}})));
  EXPECT_FALSE(filter.Matches(Record("order-", {{"order-7", "7"}})));
  RecordView record;
  record.value = std::string_view("\0order-7", 8);
  EXPECT_TRUE(filter.Matches(record));
}

// A search that takes quadratic time would not end within the time limit of this test.
TEST(RecordFilterTest, FindsALongTextInARepetitiveValue) {
  RecordFilter filter;
  filter.RequireText(std::string(8'000'000, 'a') + "b");
  const std::string value = std::string(32'000'000, 'a') + "b";
  RecordView record;
  record.value = value;
  EXPECT_TRUE(filter.Matches(record));
}

TEST(RecordFilterTest, AnEmptyHeaderValueIsNotNull) {
  RecordFilter filter;
  filter.RequireHeader("a=");
  EXPECT_TRUE(filter.Matches(Record(std::nullopt, {{"a", ""}})));
  EXPECT_FALSE(filter.Matches(Record(std::nullopt, {{"a", std::nullopt}})));
}

}  // namespace
}  // namespace conclave::tools
