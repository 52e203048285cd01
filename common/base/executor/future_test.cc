#include "common/base/executor/future.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>

namespace conclave {
namespace {

Future<int> Doubled(Future<int> input, std::shared_ptr<int>) {
  const int value = co_await input;
  co_return 2 * value;
}

TEST(FutureTest, ACoroutineContinuesWhenThePromiseIsSet) {
  const Future<int>::Promise promise;
  std::optional<Future<int>> result(Doubled(Doubled(promise.future(), nullptr), nullptr));
  EXPECT_FALSE(result->is_ready());
  int value = 0;
  result->OnReady([&] {
    value = result->Take();
    result.reset();
  });
  promise.Set(3);
  EXPECT_EQ(value, 12);
}

TEST(FutureTest, AValueThatIsAlreadyThereNeedsNoWait) {
  const Future<int>::Promise promise;
  promise.Set(3);
  EXPECT_EQ(Doubled(promise.future(), nullptr).Take(), 6);
}

TEST(FutureTest, DestroyingAFutureDestroysItsWaitingCoroutine) {
  const Future<int>::Promise promise;
  const auto local = std::make_shared<int>();
  {
    const Future<int> result = Doubled(promise.future(), local);
    EXPECT_EQ(local.use_count(), 2);
  }
  EXPECT_EQ(local.use_count(), 1);
  promise.Set(3);
}

}  // namespace

}  // namespace conclave
