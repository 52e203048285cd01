#include "broker/server/services/transaction_verifier.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {
namespace {

class TransactionVerifierTest : public testing::Test {
 protected:
  absl::Status Add(int partition, int epoch, int32_t bytes = 100) {
    BatchHeader header;
    header.producer_epoch = ProducerEpoch(static_cast<int16_t>(epoch));
    header.length = bytes;
    return queue_.Add("user", "id",
                      {{TopicId(), PartitionIndex(partition)},
                       header,
                       true,
                       [this, batch = ++batches_](const auto& result) {
                         done_ += std::to_string(batch) + (result.ok() ? "+" : "-");
                       }});
  }
  void Run() { scheduler_.RunFor(Duration::Seconds(1)); }
  void Answer(const TransactionVerifier::Result& result) {
    std::exchange(answer_, nullptr)(result);
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  std::vector<int> asked_partitions_;
  TransactionVerifier::Done answer_;
  TransactionVerifier queue_{
      [this](const v1::VerifyTransactionRequest& request, TransactionVerifier::Done done) {
        asked_partitions_.push_back(request.partitions_size());
        answer_ = std::move(done);
      },
      executor_};
  int batches_ = 0;
  std::string done_;
};

TEST_F(TransactionVerifierTest, AUserWithInventedProducersLeavesRoomForOthers) {
  const auto add = [this](const std::string& user, int64_t producer) {
    BatchHeader header;
    header.producer_id = ProducerId(producer);
    return queue_.Add(user, user, {{}, header, true, [](const auto&) {}});
  };
  int accepted = 0;
  for (int producer = 0; producer < 60'000; ++producer) accepted += add("a", producer).ok();
  EXPECT_LT(accepted, 4'000);
  EXPECT_EQ(add("b", 60'000), absl::OkStatus());
}

TEST_F(TransactionVerifierTest, BatchesShareRequestsAndKeepTheirOrder) {
  ASSERT_TRUE(Add(0, 0).ok() && Add(1, 0).ok());
  Run();
  ASSERT_TRUE(Add(0, 0).ok() && Add(0, 1).ok());
  Answer(v1::VerifyTransactionResponse());
  EXPECT_EQ(done_, "1+2+3+");
  Answer(MakeError(v1::PRODUCER_FENCED, "fenced"));
  EXPECT_EQ(done_, "1+2+3+4-");
  EXPECT_EQ(asked_partitions_, (std::vector{2, 1}));
  EXPECT_FALSE(queue_.Has("id", BatchHeader().producer_id, {TopicId(), PartitionIndex(0)}));
}

TEST_F(TransactionVerifierTest, LimitsTheWaitingBytes) {
  ASSERT_TRUE(Add(0, 0, 64 << 20).ok());
  EXPECT_EQ(ErrorCodeOf(Add(0, 0, 1 << 20)), v1::OVERLOADED);
}

}  // namespace

}  // namespace conclave::broker
