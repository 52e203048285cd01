#include "broker/partition/lifecycle/log_creator.h"

#include <gtest/gtest.h>

#include <limits>
#include <set>
#include <string>
#include <vector>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

class LogCreatorTest : public testing::Test {
 protected:
  LogCreator::Events Events() {
    return {.identity_of = [this](const PartitionId& id) -> std::optional<log::PartitionIdentity> {
              if (!needed_.contains(id)) return std::nullopt;
              return PartitionWorld::Identity(id.index.value());
            },
            .must_wait = [this](const PartitionId& id) { return waiting_.contains(id); },
            .on_created =
                [this](const log::PartitionIdentity& identity, const LogCreator::OpenedLog& log) {
                  results_.push_back(std::to_string(identity.partition.value()) + ": " +
                                     v1::ErrorCode_Name(ErrorCodeOf(log.status())));
                },
            .on_group_created = [this] { ++groups_; }};
  }

  PartitionWorld world_;
  std::set<PartitionId> needed_ = {PartitionWorld::Id(0), PartitionWorld::Id(1),
                                   PartitionWorld::Id(2)};
  std::set<PartitionId> waiting_;
  std::vector<std::string> results_;
  int groups_ = 0;
  LogCreator creator_{
      world_.directory,
      *world_.fs,
      world_.opener.OptionsFor(PartitionWorld::Id(0), ReplicaOpener::Origin::kCreated),
      world_.run_state,
      world_.io_threads,
      world_.executor,
      Events()};
};

using Results = std::vector<std::string>;

TEST_F(LogCreatorTest, CreatesRequestedLogsTogether) {
  creator_.Request(PartitionWorld::Id(0));
  creator_.Request(PartitionWorld::Id(1));
  creator_.Request(PartitionWorld::Id(0));
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(results_, (Results{"0: NONE", "1: NONE"}));
  EXPECT_EQ(groups_, 1);
  EXPECT_TRUE(*world_.fs->Exists("data/t-0/partition.json"));
  EXPECT_FALSE(creator_.IsCreating());
}

TEST_F(LogCreatorTest, SkipsPartitionsThatAreNotNeededAnyMore) {
  creator_.Request(PartitionWorld::Id(0));
  needed_.erase(PartitionWorld::Id(0));
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(results_, Results());
  EXPECT_FALSE(*world_.fs->Exists("data/t-0"));
}

TEST_F(LogCreatorTest, APartitionCanWaitUntilResume) {
  waiting_.insert(PartitionWorld::Id(0));
  creator_.Request(PartitionWorld::Id(0));
  creator_.Request(PartitionWorld::Id(1));
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(results_, Results{"1: NONE"});
  EXPECT_TRUE(creator_.IsWaiting());
  waiting_.clear();
  creator_.Resume();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(results_, (Results{"1: NONE", "0: NONE"}));
}

TEST_F(LogCreatorTest, CreatesAsManyLogsAsTheResourcesAllow) {
  // A new log keeps three files open, and needs a few more for a moment.
  world_.fs->SetOpenFilesMax(world_.fs->open_files() + 6);
  std::vector<LogCreator::OpenedLog> open;
  for (int32_t i = 0; i < 3; ++i) creator_.Request(PartitionWorld::Id(i));
  world_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(results_.size(), 3u);
  EXPECT_EQ(results_.front(), "0: NONE");
  for (const std::string& result : results_) {
    const bool created = result.ends_with("NONE");
    EXPECT_TRUE(created || result.ends_with("OUT_OF_RESOURCES")) << result;
    EXPECT_EQ(*world_.fs->Exists("data/t-" + result.substr(0, 1)), created) << result;
  }
}

TEST_F(LogCreatorTest, CreatesNothingAfterAStop) {
  creator_.Request(PartitionWorld::Id(0));
  world_.run_state.BeginClosing();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(results_, Results());
}

}  // namespace
}  // namespace conclave::broker
