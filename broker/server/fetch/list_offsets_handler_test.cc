#include "broker/server/fetch/list_offsets_handler.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "broker/log/testing/blocking_changes.h"
#include "broker/server/fetch/fetch_testing.h"

namespace conclave::broker {

namespace {

class ListOffsetsHandlerTest : public FetchTest {
 protected:
  static constexpr int64_t kFirstMs = log_testing::kNowMs;

  ListOffsetsHandlerTest() : FetchTest(/*tail_bytes=*/0) {
    for (int i = 0; i < 5; ++i) Append(0, 1, {.timestamp_ms = kFirstMs + i});
  }

  void StartSearch(int64_t timestamp_ms) {
    v1::ListOffsetsRequest request;
    request.add_partitions()->set_timestamp_ms(timestamp_ms);
    listing_ = std::make_unique<ListOffsetsHandler>(
        context_, request, RequestContext(),
        RespondTo<v1::ListOffsetsResponse>([this](auto response) {
          if (response.ok()) result_ = response->partitions(0);
        }),
        [this] { listing_.reset(); });
    listing_->Start();
    EXPECT_FALSE(result_);
  }
  v1::ListOffsetsResult Result() {
    RunMilliseconds(1);
    return result_.value();
  }

  std::optional<v1::ListOffsetsResult> result_;
  std::unique_ptr<ListOffsetsHandler> listing_;
};

TEST_F(ListOffsetsHandlerTest, FindsATimestampOnAnIoThread) {
  StartSearch(kFirstMs + 2);
  EXPECT_EQ(Result().offset(), 2);
}

TEST_F(ListOffsetsHandlerTest, SearchesAgainIfRecordsWereDeletedMeanwhile) {
  StartSearch(kFirstMs + 2);
  ASSERT_TRUE(RemoveBeforeNow(Find(0)->log(), Offset(3)).ok());
  EXPECT_EQ(Result().offset(), 3);
}

TEST_F(ListOffsetsHandlerTest, AClientThatContinuesAtTheHighWatermarkMissesNoRecord) {
  StartSearch(kFirstMs + 100);
  Append(0, 1, {.timestamp_ms = kFirstMs + 100});
  EXPECT_EQ(Result().offset(), -1);
  EXPECT_EQ(Result().high_watermark(), 5);
}

TEST_F(ListOffsetsHandlerTest, ABrokerThatIsNoLongerTheLeaderDoesNotAnswerWithItsResult) {
  StartSearch(kFirstMs + 2);
  Resign(0);
  EXPECT_EQ(Result().error().code(), v1::NOT_LEADER_OR_FOLLOWER);
}

}  // namespace

}  // namespace conclave::broker
