#include "common/base/error/status_macros.h"

#include <gtest/gtest.h>

#include <memory>

#include "absl/status/statusor.h"
#include "common/base/error/error.h"

namespace conclave {

namespace {

absl::Status CountAround(const absl::Status& status, int& steps) {
  RETURN_IF_ERROR((++steps, status));
  ++steps;
  return absl::OkStatus();
}

absl::StatusOr<int> Add(absl::StatusOr<std::unique_ptr<int>> a, absl::StatusOr<int> b) {
  ASSIGN_OR_RETURN(const std::unique_ptr<int> first, std::move(a));
  int second = 0;
  ASSIGN_OR_RETURN(second, b);
  return *first + second;
}

TEST(StatusMacrosTest, ReturnIfErrorEvaluatesOnceAndReturnsOnlyErrors) {
  int steps = 0;
  EXPECT_TRUE(CountAround(absl::OkStatus(), steps).ok());
  EXPECT_EQ(steps, 2);
  EXPECT_EQ(ErrorCodeOf(CountAround(MakeError(v1::NOT_CONTROLLER, "no"), steps)),
            v1::NOT_CONTROLLER);
  EXPECT_EQ(steps, 3);
}

TEST(StatusMacrosTest, AssignOrReturnMovesTheValueOrReturnsTheFirstError) {
  EXPECT_EQ(Add(std::make_unique<int>(1), 2).value_or(0), 3);
  const absl::Status first = MakeError(v1::NOT_CONTROLLER, "first");
  const absl::Status second = MakeError(v1::STORAGE_ERROR, "second");
  EXPECT_EQ(Add(first, second).status(), first);
  EXPECT_EQ(Add(std::make_unique<int>(1), second).status(), second);
}

}  // namespace

}  // namespace conclave
