#include "broker/kafka/exchange/conversions.h"

#include <gtest/gtest.h>

#include "common/base/bytes/utf8.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::kafka {
namespace {

TEST(ConversionsTest, AnInvalidTopicNameStaysInvalidButIsSafeToPassOn) {
  EXPECT_EQ(NativeTopicName("logs"), "logs");
  for (const std::string& name : {std::string(), std::string("a\xff"), std::string(30'000, 'a')}) {
    const std::string native = NativeTopicName(name);
    EXPECT_FALSE(CheckTopicName(native).ok());
    EXPECT_TRUE(IsValidUtf8(native) && !native.empty() && native.size() <= 250);
  }
}

}  // namespace

}  // namespace conclave::kafka
