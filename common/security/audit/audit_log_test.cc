#include "common/security/audit/audit_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/sim/sim_clock.h"
#include "common/sim/sim_executor.h"
#include "common/sim/sim_scheduler.h"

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

}  // namespace

}  // namespace conclave::security
