#include "broker/server/coordinator/state_memory_tracker.h"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>

#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

class StateMemoryTrackerTest : public testing::Test {
 protected:
  StateMemoryTrackerTest() {
    memory_.stored.SetLimit(1000);
    memory_.active.SetLimit(1000);
  }
  v1::ErrorCode Grow(const std::string& key, const std::string& user, StateSize growth) {
    const auto admission = tracker_->Admit(key, user, growth);
    if (admission.ok())
      sizes_[key] = {sizes_[key].stored + growth.stored, sizes_[key].active + growth.active};
    return ErrorCodeOf(admission.status());
  }

  CoordinatorMemory memory_;
  std::map<std::string, StateSize> sizes_;
  std::optional<StateMemoryTracker> tracker_{
      std::in_place, memory_, [this](const std::string& key) { return sizes_[key]; }};
};

TEST_F(StateMemoryTrackerTest, AFullShareStopsOnlyTheGrowthOfItsOwnersKeys) {
  EXPECT_EQ(Grow("g", "User:a", {.stored = 500}), v1::NONE);
  EXPECT_EQ(Grow("h", "User:a", {.stored = 1}), v1::POLICY_VIOLATION);
  EXPECT_EQ(Grow("g", "", {.stored = 1}), v1::POLICY_VIOLATION);
  EXPECT_EQ(Grow("g", "User:a", {.active = 100}), v1::NONE);
  EXPECT_EQ(Grow("g", "User:a", {.active = 500}), v1::OVERLOADED);
  EXPECT_EQ(Grow("h", "User:b", {.stored = 100}), v1::NONE);
  v1::DescribeBrokerResponse broker;
  memory_.AddFindings(broker);
  ASSERT_EQ(broker.memory_findings_size(), 1);
  EXPECT_NE(broker.memory_findings(0).what().find("User:a"), std::string::npos);

  sizes_.erase("g");
  tracker_->MeasureAll();
  EXPECT_EQ(tracker_->OwnerOf("g"), "");
  EXPECT_EQ(Grow("i", "User:a", {.stored = 400}), v1::NONE);
}

TEST_F(StateMemoryTrackerTest, StoredStateLoadsBeyondTheLimitAndGoesToItsFirstUser) {
  sizes_["old"] = {.stored = 5000};
  tracker_->Add("old", "");
  tracker_->MeasureAll();
  EXPECT_EQ(Grow("old", "User:a", {}), v1::NONE);
  EXPECT_EQ(Grow("old", "User:b", {}), v1::NONE);
  EXPECT_EQ(memory_.stored.usage().largest_owner, "User:a");
  EXPECT_EQ(memory_.stored.usage().used_bytes, 5000u);
  tracker_.reset();
  EXPECT_EQ(memory_.stored.usage().used_bytes, 0u);
}

TEST_F(StateMemoryTrackerTest, AWaitingRequestKeepsTheOwnerOfAKeyThatDoesNotExistYet) {
  const auto admission = tracker_->Admit("g", "User:a", {.stored = 1});
  tracker_->MeasureAll();
  EXPECT_EQ(tracker_->OwnerOf("g"), "User:a");
  tracker_.reset();
}

}  // namespace
}  // namespace conclave::broker
