#include "common/security/audit/audit_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::security {
namespace {

using testing::HasSubstr;

class AuditLogTest : public testing::Test {
 protected:
  void Deny(const std::string& peer, const std::string& resource) {
    log_.Record({.kind = AuditEvent::Kind::kDenial, .peer = peer, .resource = resource});
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  std::vector<std::string> lines_;
  AuditLog log_{"broker-1", clock_, [this](std::string line, bool) { lines_.push_back(line); }};
};

TEST_F(AuditLogTest, RepeatedDenialsBecomeACount) {
  for (int port = 0; port < 5; ++port) Deny("10.0.0.1:" + std::to_string(port), "topic:t");
  ASSERT_EQ(lines_.size(), 1u);
  log_.EndPeriod();
  EXPECT_THAT(lines_.at(1), HasSubstr(R"("resource":"topic:t","count":4})"));
}

TEST_F(AuditLogTest, OneHostCannotHideTheDenialsOfOthersOrAnyChange) {
  for (int i = 0; i < 5000; ++i) Deny("10.0.0.1:1", std::to_string(i));
  EXPECT_EQ(lines_.size(), AuditLog::kMaxEventsOfHost);
  Deny("10.0.0.2:1", "other");
  EXPECT_THAT(lines_.back(), HasSubstr("other"));
  log_.Record({.kind = AuditEvent::Kind::kChange, .peer = "10.0.0.1:1", .request = R"({"a":1})"});
  EXPECT_THAT(lines_.back(), HasSubstr(R"("request":{"a":1})"));
  log_.EndPeriod();
  EXPECT_THAT(lines_.back(), HasSubstr(R"("count":4950)"));
}

TEST_F(AuditLogTest, ALoginIsWrittenOnceForEachConnection) {
  for (const char* peer : {"a:1", "a:1", "a:2"})
    log_.Record({.kind = AuditEvent::Kind::kLogin, .peer = peer});
  EXPECT_EQ(lines_.size(), 2u);
}

TEST_F(AuditLogTest, AClientCannotForgeLines) {
  Deny("a:1", "x\"}\n{\xff");
  EXPECT_THAT(lines_.at(0), HasSubstr(R"(x\"}\n{)"));
}

TEST_F(AuditLogTest, TheLoginsOfOneUserAreCountedBeyondItsBudget) {
  const auto log_in = [this](const char* user, int port) {
    log_.Record({.kind = AuditEvent::Kind::kLogin,
                 .principal = user,
                 .peer = "a:" + std::to_string(port),
                 .client_id = std::string(255, '\1')});
  };
  for (int port = 10'000; port < 15'000; ++port) log_in("User:careless", port);
  const size_t written = lines_.size();
  EXPECT_EQ(written, AuditLog::kBurstBytes / lines_[0].size() + 1);
  log_in("User:other", 1);
  EXPECT_THAT(lines_.back(), HasSubstr("User:other"));
  log_.EndPeriod();
  EXPECT_THAT(lines_.back(),
              HasSubstr(R"("User:careless","count":)" + std::to_string(5000 - written)));
  log_in("User:careless", 2);
  EXPECT_THAT(lines_.back(), HasSubstr(R"("a:2")"));
}

TEST_F(AuditLogTest, FrequentCommitsWithoutAMemberBecomeACount) {
  for (int i = 0; i < 100; ++i)
    log_.Record({.kind = AuditEvent::Kind::kGroupChange, .resource = "group:g"});
  log_.EndPeriod();
  ASSERT_EQ(lines_.size(), 11u);
  EXPECT_THAT(lines_.back(),
              HasSubstr(R"("event":"change","outcome":"omitted","resource":"group:g","count":90)"));
}

}  // namespace

}  // namespace conclave::security
