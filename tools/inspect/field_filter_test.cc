#include "tools/inspect/field_filter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {

namespace {

bool HasField(const std::string& condition, std::string_view json) {
  return FieldFilter(condition).Matches(json);
}

TEST(FieldFilterTest, FollowsThePathThroughObjectsAndArrays) {
  const char* json =
      R"({"x":{"id":1},"items":[{"n":{"id":2}},{"id":3},{"id":[4,5]}],"a.b":6,"id":7})";
  for (const char* condition :
       {"x.id=1", "items.n.id=2", "items.id=3", "items.id=5", "a.b=6", "id=7", "x", "items"})
    EXPECT_TRUE(HasField(condition, json)) << condition;
  for (const char* condition : {"id=1", "id=3", "items.id=2", "x=1", "i=7", "id.x=7", "n", "a"})
    EXPECT_FALSE(HasField(condition, json)) << condition;
}

TEST(FieldFilterTest, ComparesWholeValues) {
  const char* json =
      R"({"s":"Z\u00fcrich=1","f":1.50,"big":123456789012345678901,"t":true,"n":null})";
  for (const char* condition :
       {"s=Zürich=1", "f=1.5", "big=123456789012345678901", "t=true", "n=null"})
    EXPECT_TRUE(HasField(condition, json)) << condition;
  for (const char* condition : {"s=Zürich", "big=123456789012345678902", "t=false", "n"})
    EXPECT_FALSE(HasField(condition, json)) << condition;
}

TEST(FieldFilterTest, OtherTextsDoNotMatch) {
  EXPECT_FALSE(HasField("a=1", R"({"a":1,)"));
  EXPECT_FALSE(HasField("a", std::string(200'000, '[')));
}

}  // namespace
}  // namespace conclave::tools
