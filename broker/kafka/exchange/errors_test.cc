#include "broker/kafka/exchange/errors.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::kafka {
namespace {

TEST(KafkaErrorsTest, EveryErrorHasACounterpart) {
  for (int number = v1::ErrorCode_MIN; number <= v1::ErrorCode_MAX; ++number) {
    if (!v1::ErrorCode_IsValid(number) || number == v1::UNKNOWN_SERVER_ERROR) continue;
    const auto code = static_cast<v1::ErrorCode>(number);
    EXPECT_NE(ToKafka(code), ErrorCode::kUnknownServerError) << v1::ErrorCode_Name(code);
    EXPECT_EQ(ToKafka(code) == ErrorCode::kNone, code == v1::NONE);
  }
}

TEST(KafkaErrorsTest, UsesKafkasNumbers) {
  EXPECT_EQ(static_cast<int>(ToKafka(v1::OFFSET_OUT_OF_RANGE)), 1);
  EXPECT_EQ(static_cast<int>(ToKafka(v1::OUT_OF_RESOURCES)), 56);
  EXPECT_EQ(static_cast<int>(ToKafka(v1::LEADER_NOT_AVAILABLE)), 5);
  EXPECT_EQ(static_cast<int>(ToKafkaAtLeader(v1::LEADER_NOT_AVAILABLE)), 6);
}

}  // namespace

}  // namespace conclave::kafka
