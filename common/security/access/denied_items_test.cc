#include "common/security/access/denied_items.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace conclave::security {
namespace {

TEST(DeniedItemsTest, ResultsKeepTheOrderOfTheRequest) {
  google::protobuf::RepeatedPtrField<std::string> items;
  for (const char* item : {"-a", "b", "-c", "d", "-e"}) *items.Add() = item;
  const DeniedItems<std::string> denied(items, [](const std::string& item, int) {
    return item[0] == '-' ? std::optional<std::string>("denied") : std::nullopt;
  });
  EXPECT_THAT(items, testing::ElementsAre("b", "d"));
  EXPECT_FALSE(denied.are_all());
  denied.InsertInto(items);
  EXPECT_THAT(items, testing::ElementsAre("denied", "b", "denied", "d", "denied"));
}

}  // namespace

}  // namespace conclave::security
