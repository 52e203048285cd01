#include "broker/partition/disk/delay_meter.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(DelayMeterTest, ReportsTheWaitsAndTheLoadOnce) {
  DelayMeter meter;
  for (const int seconds : {3, 1}) meter.AddSync(Duration::Seconds(seconds), 10);
  meter.SetTotals(3, 100);
  EXPECT_EQ(meter.Take().sync.Get(), Duration::Milliseconds(2500));
  meter.AddSync(std::nullopt, 5);
  meter.SetTotals(4, 40);
  meter.SetTotals(5, 47);
  const DelayMeter::Figures figures = meter.Take();
  EXPECT_EQ(figures.sync.Get(), std::nullopt);
  EXPECT_EQ(figures.synced_bytes, 5U);
  EXPECT_EQ(figures.file_reads, 2U);
  EXPECT_EQ(figures.client_bytes, 7U);
}

TEST(DelayMeterTest, OnlyASlowAppendCountsLikeASync) {
  DelayMeter meter;
  meter.AddAppend(Duration::Microseconds(30));
  EXPECT_EQ(meter.Take().sync.Get(), std::nullopt);
  meter.AddAppend(Duration::Milliseconds(250));
  EXPECT_EQ(meter.Take().sync.Get(), Duration::Milliseconds(250));
}

}  // namespace
}  // namespace conclave::broker
