#include "client/base/option_check.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::client {
namespace {

TEST(OptionCheckTest, NamesTheFirstWrongOption) {
  const absl::Status status = OptionCheck()
                                  .Bootstrap({"a:1", "b:1"})
                                  .NotNegative("zero", Duration())
                                  .Range("count", 6, 1, 5)
                                  .Positive("time", Duration())
                                  .status();
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
  EXPECT_NE(status.message().find("count must be from 1 to 5, but is 6"), std::string::npos);
}

TEST(OptionCheckTest, RefusesAddressesAndTimesThatCannotWork) {
  EXPECT_FALSE(OptionCheck().Bootstrap({}).status().ok());
  EXPECT_FALSE(OptionCheck().Bootstrap({"a:1,b:1"}).status().ok());
  EXPECT_FALSE(OptionCheck().Milliseconds("time", Duration::Infinite()).status().ok());
}

}  // namespace
}  // namespace conclave::client
