#include "broker/partition/replica/log_appender.h"

#include <gmock/gmock.h>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

// Each segment has room for one batch, and the first segment is full.
class LogAppenderTest : public testing::Test {
 protected:
  LogAppenderTest() {
    world_.AppendCommitted(replica_, 1, {.value_bytes = 800});
    SetTopicConfig(replica_, ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
    EXPECT_TRUE(replica_.appender().AppendAndAwait(
        log_testing::HeaderOf(batch_), v1::ACKS_ALL, [this](const Replica&) { return prepared_; },
        [this](const auto& appended) {
          events_ += appended.ok() ? "at " + ToString(appended->offsets.base_offset)
                                   : v1::ErrorCode_Name(ErrorCodeOf(appended.status()));
        },
        [this](const absl::Status& status) { events_ += ", commit " + Describe(status); }));
  }
  std::string Events() {
    world_.pending.Add(replica_);
    world_.RunFor(Duration::Milliseconds(1));
    return events_;
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  const Buffer batch_ = log_testing::MakeBatch({.value_bytes = 800});
  absl::StatusOr<PreparedAppend> prepared_ = batch_;
  std::string events_;
};

TEST_F(LogAppenderTest, WaitsForTheLogAndThenForTheCommit) {
  EXPECT_EQ(Events(), "at 1");
  world_.Sync(replica_);
  EXPECT_EQ(Events(), "at 1, commit OK");
}

TEST_F(LogAppenderTest, TheChecksRunAfterTheWait) {
  prepared_ = MakeError(v1::PRODUCER_FENCED, "fenced");
  EXPECT_EQ(Events(), "PRODUCER_FENCED");
  EXPECT_EQ(replica_.reader().end(), Offset(1));
}

TEST_F(LogAppenderTest, ADuplicateOnlyAwaitsTheStoredRecords) {
  prepared_ = log::AppendResult{Offset(0), Offset(1), /*duplicate=*/true};
  EXPECT_EQ(Events(), "at 0, commit OK");
  EXPECT_EQ(replica_.reader().end(), Offset(1));
}

TEST_F(LogAppenderTest, TheEndOfTheLeadershipEndsTheWait) {
  replica_.EndRole();
  EXPECT_EQ(Events(), "NOT_LEADER_OR_FOLLOWER");
}

}  // namespace
}  // namespace conclave::broker
