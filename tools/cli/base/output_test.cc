#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {
namespace {

int CodeFor(v1::ErrorCode code) { return ExitCodeFor(MakeError(code, "the request failed")); }

TEST(ExitCodeForTest, SuccessIsZero) { EXPECT_EQ(ExitCodeFor(absl::OkStatus()), kDone); }

TEST(ExitCodeForTest, AClusterWithoutAnActiveControllerIsUnreachable) {
  // Which of these errors is the last one before the timeout depends on the moment.
  for (const v1::ErrorCode code :
       {v1::NETWORK_EXCEPTION, v1::REQUEST_TIMED_OUT, v1::CONTROLLER_CHANGED, v1::NOT_CONTROLLER,
        v1::NOT_READY, v1::METADATA_BEHIND, v1::OVERLOADED}) {
    EXPECT_EQ(CodeFor(code), kUnreachable) << v1::ErrorCode_Name(code);
  }
}

TEST(ExitCodeForTest, ARefusedRequestIsAnError) {
  EXPECT_EQ(CodeFor(v1::TOPIC_ALREADY_EXISTS), kRefused);
  EXPECT_EQ(CodeFor(v1::UNKNOWN_TOPIC_OR_PARTITION), kRefused);
}

}  // namespace
}  // namespace conclave::tools
