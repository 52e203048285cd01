#include "tools/cli/base/json.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <limits>
#include <string>

namespace conclave::tools {
namespace {

TEST(JsonTest, ConvertsEveryTypeOfValue) {
  EXPECT_EQ(Json().text(), "null");
  EXPECT_EQ(Json(true).text(), "true");
  EXPECT_EQ(Json(-5).text(), "-5");
  EXPECT_EQ(Json(std::numeric_limits<uint64_t>::max()).text(), "18446744073709551615");
  EXPECT_EQ(Json(0.25).text(), "0.25");
  EXPECT_EQ(Json("a \"name\"\n").text(), R"("a \"name\"\n")");
  EXPECT_EQ(Json(std::string("\xff")).text(), "\"\xEF\xBF\xBD\"") << "invalid UTF-8 is replaced";
}

TEST(JsonTest, BuildsObjectsAndArraysInTheGivenOrder) {
  Json list = Json::Array();
  EXPECT_EQ(list.text(), "[]");
  list.Add(1);
  list.Add({{"b", 2}, {"a", nullptr}});
  Json json = {{"list", list}};
  json.Set("name", "t");
  EXPECT_EQ(json.text(), R"({"list":[1,{"b":2,"a":null}],"name":"t"})");
}

TEST(JsonTest, PrettyTextHasOneMemberPerLine) {
  EXPECT_EQ(Json({{"a", 1}, {"b", Json::Array()}}).ToPrettyText(),
            "{\n  \"a\": 1,\n  \"b\": []\n}");
}

}  // namespace
}  // namespace conclave::tools
