#include "broker/server/routing/fetch_limits.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::broker {
namespace {

TEST(FetchLimitsTest, PartitionsWithLargeBatchesTakeTurns) {
  size_t turn = 0;
  for (const size_t expected : {0, 1, 2, 0}) {
    fetch_methods::FetchResponse response;
    for (int i = 0; i < 3; ++i) {
      response.message.add_partitions()->set_next_offset(9);
      response.payloads.emplace_back(std::string(100, 'b'));
    }
    DropExcess(response, 50, turn, [](int) { return 5; });
    for (size_t i = 0; i < 3; ++i) {
      EXPECT_EQ(response.payloads[i].size(), i == expected ? 100u : 0u);
      EXPECT_EQ(response.message.partitions(static_cast<int>(i)).next_offset(),
                i == expected ? 9 : 5);
    }
  }
}

TEST(FetchLimitsTest, NoPartGetsTheDefaultLimit) {
  EXPECT_EQ(MaxBytesOfPart(0, 4), 512 << 10);
  EXPECT_EQ(MaxBytesOfPart(1, 4), 1);
}

TEST(FetchLimitsTest, APartOfAStreamGetsTheDefaultOfAPartitionWithinTheLimit) {
  EXPECT_EQ(MaxBytesOfStreamPart(0, 48), 1 << 20);
  EXPECT_EQ(MaxBytesOfStreamPart(4 << 20, 2), 2 << 20);
  EXPECT_EQ(MaxBytesOfStreamPart(1000, 48), 1000);
}

}  // namespace
}  // namespace conclave::broker
