#include "common/base/protobuf/printing.h"

#include <google/protobuf/any.pb.h>

#include "conclave/v1/errors.pb.h"
#include "gmock/gmock.h"

namespace conclave {
namespace {

TEST(PrintingTest, PrintsTextOnOneLine) {
  v1::Error error;
  EXPECT_EQ(MessageAsText(error), "");
  error.set_code(v1::NOT_READY);
  error.mutable_hint()->set_endpoint("a:1");
  EXPECT_EQ(MessageAsText(error), R"(code: NOT_READY hint { endpoint: "a:1" })");
}

TEST(PrintingTest, PrintsDefaultValuesOnlyOnRequest) {
  EXPECT_EQ(*MessageAsJson(v1::Error()), "{}");
  EXPECT_THAT(*MessageAsJson(v1::Error(), {.has_defaults = true}),
              testing::HasSubstr(R"("code":"NONE")"));
}

TEST(PrintingTest, ReturnsTheErrorOfTheConverter) {
  google::protobuf::Any any;
  any.set_type_url("type.googleapis.com/Unknown");
  any.set_value("\x08\x01");
  EXPECT_FALSE(MessageAsJson(any).ok());
}

}  // namespace
}  // namespace conclave
