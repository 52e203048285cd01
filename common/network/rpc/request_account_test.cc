#include "common/network/rpc/request_account.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/budget/request_weight.h"
#include "common/base/error/error.h"
#include "conclave/v1/group.pb.h"

namespace conclave {
namespace {

TEST(RequestAccountTest, AClientIsAUserOrElseAHost) {
  const FairBudget budget(8 << 20);
  const auto reserve = [&](const RequestContext& client) {
    return RequestAccount(budget, client).Reserve(3 << 20);
  };
  const auto held = reserve({.peer = "10.0.0.1:1"});
  EXPECT_EQ(ErrorCodeOf(reserve({.peer = "10.0.0.1:2"}).status()), v1::OVERLOADED);
  EXPECT_TRUE(reserve({.peer = "10.0.0.2:1"}).ok());
  RequestContext user{.peer = "10.0.0.1:2"};
  user.login.principal = "User:ada";
  EXPECT_TRUE(reserve(user).ok());
  EXPECT_EQ(ErrorCodeOf(RequestAccount(budget, user).Reserve(kMaxRequestWeight + 1).status()),
            v1::INVALID_REQUEST);
}

TEST(RequestAccountTest, AStreamKeepsItsHeaviestMessageAndEndsWithAnUnknownOutcome) {
  const FairBudget budget(1 << 20);
  RequestAccount account(budget, {});
  const auto send = [&](size_t bytes) {
    v1::MemberMessage message;
    message.set_group(std::string(bytes, 'g'));
    return ErrorCodeOf(account.ReserveForStream("Member", Buffer(message.SerializeAsString()),
                                                *message.GetDescriptor()));
  };
  EXPECT_EQ(send(1 << 20), v1::OVERLOADED);
  for (const size_t bytes : {10, 1000, 10}) EXPECT_EQ(send(bytes), v1::NONE);
  EXPECT_EQ(budget.used_bytes(), 2048 + WeightOfText(1000));
  EXPECT_EQ(send(1 << 20), v1::NETWORK_EXCEPTION);
}

}  // namespace
}  // namespace conclave
