#include "common/network/rpc/transfer_meter.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(TransferMeterTest, TellsDataFromPings) {
  TransferMeter meter;
  EXPECT_FALSE(meter.Sample(1'000'000));
  EXPECT_TRUE(meter.Sample(1'100'000));
  EXPECT_FALSE(meter.Sample(1'100'100));
}

}  // namespace
}  // namespace conclave
