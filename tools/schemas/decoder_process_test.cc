#include "tools/schemas/decoder_process.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools::schemas {

namespace {

v1::ErrorCode CodeWithScript(const std::string& script, Duration timeout = Duration::Seconds(60)) {
  DecoderProcess process({"/bin/sh", "-c", script}, timeout);
  const v1::ErrorCode first = ErrorCodeOf(process.Call({}).status());
  EXPECT_EQ(ErrorCodeOf(process.Call({}).status()), first);
  return first;
}

TEST(DecoderProcessTest, ReturnsTheAnswer) { EXPECT_EQ(CodeWithScript("exec cat >&0"), v1::NONE); }

TEST(DecoderProcessTest, ACrashOrASilentProcessIsTheFaultOfTheRecord) {
  EXPECT_EQ(CodeWithScript("kill -KILL $$"), v1::INVALID_RECORD);
  EXPECT_EQ(CodeWithScript("exec cat", Duration::Milliseconds(50)), v1::INVALID_RECORD);
}

TEST(DecoderProcessTest, AProgramThatCannotWorkIsNot) {
  EXPECT_EQ(CodeWithScript("exit 2"), v1::UNKNOWN_SERVER_ERROR);
  DecoderProcess missing({"/no/such/program"}, Duration::Seconds(60));
  EXPECT_EQ(ErrorCodeOf(missing.Call({}).status()), v1::UNKNOWN_SERVER_ERROR);
}

}  // namespace
}  // namespace conclave::tools::schemas
