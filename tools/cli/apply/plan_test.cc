#include "tools/cli/apply/plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

class PlanTest : public ::testing::Test {
 protected:
  void Add(const std::string& name, Plan::Results results, absl::Status obstacle = {}) {
    plan_.AddRequest({{PlannedChange::Action::kAdd, "topic", name, {"detail"}, obstacle}},
                     [this, name, results](bool validate_only) {
                       sent_ += (validate_only ? "?" : "!") + name;
                       return results;
                     });
  }

  const std::vector<absl::Status> success_{absl::OkStatus()};
  const std::vector<absl::Status> refusal_{MakeError(v1::POLICY_VIOLATION, "no")};
  const Plan::OnProgress ignore_ = [](size_t) {};
  Plan plan_;
  std::string sent_;
};

TEST_F(PlanTest, ValidationFindsAllRefusalsAndKeepsEarlierErrors) {
  Add("a", refusal_);
  Add("b", success_, MakeError(v1::POLICY_VIOLATION, "add a flag"));
  Add("c", success_);
  EXPECT_FALSE(plan_.Validate(ignore_));
  EXPECT_EQ(sent_, "?a?b?c");
  ASSERT_EQ(plan_.Errors().size(), 2);
  EXPECT_EQ(plan_.Errors()[1].message(), "cannot add topic b: add a flag");
  EXPECT_FALSE(plan_.changes()[2].is_applied);
}

TEST_F(PlanTest, ValidationStopsIfTheClusterDoesNotAnswer) {
  Add("a", MakeError(v1::REQUEST_TIMED_OUT, "late"));
  Add("b", success_);
  EXPECT_FALSE(plan_.Validate(ignore_));
  EXPECT_EQ(sent_, "?a");
}

TEST_F(PlanTest, ExecutionStopsAtTheFirstError) {
  Add("a", success_);
  Add("b", refusal_);
  Add("c", success_);
  EXPECT_FALSE(plan_.Execute(ignore_));
  EXPECT_EQ(sent_, "!a!b");
  EXPECT_TRUE(plan_.changes()[0].is_applied);
  EXPECT_FALSE(plan_.changes()[1].is_applied);
}

TEST_F(PlanTest, AMissingResultIsAnError) {
  Add("a", std::vector<absl::Status>());
  EXPECT_FALSE(plan_.Execute(ignore_));
}

TEST_F(PlanTest, TextHasChangesAndNotes) {
  Add("a", success_);
  plan_.AddNote("Look.");
  EXPECT_EQ(plan_.ToText(), "+ topic a\n    detail\nNote: Look.\n");
}

}  // namespace
}  // namespace conclave::tools
