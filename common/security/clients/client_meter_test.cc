#include "common/security/clients/client_meter.h"

#include <gtest/gtest.h>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::security {
namespace {

// Returns the counts after a produce request that fails, two fetches and a new producer.
ClientCounts CountsOfExample(bool is_kafka) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  ClientTable table;
  const ClientMeter meter(table, clock, {.user = "ada", .is_kafka = is_kafka});
  v1::ProduceRequest produce;
  produce.add_partitions()->add_records()->set_value("12345");
  meter.CountRequest(produce, {});
  v1::ProduceResponse refused;
  refused.add_partitions()->mutable_error()->set_code(v1::OVERLOADED);
  meter.CountResponse(refused, {});
  v1::FetchResponse fetched;
  meter.CountResponse(fetched, {});
  fetched.add_partitions()->add_records()->set_value("123");
  meter.CountResponse(fetched, {});
  meter.CountRequest(v1::InitProducerIdRequest(), {});
  return table.Snapshot(clock.Now()).begin()->second.total();
}

TEST(ClientMeterTest, CountsTheMessagesOfAGrpcClient) {
  const ClientCounts counts = CountsOfExample(/*is_kafka=*/false);
  EXPECT_EQ(counts.requests, 2);
  EXPECT_EQ(counts.errors, 1);
  EXPECT_EQ(counts.produced_bytes, 5);
  EXPECT_EQ(counts.produced_records, 1);
  EXPECT_EQ(counts.fetched_bytes, 3);
  EXPECT_EQ(counts.empty_fetches, 1);
  EXPECT_EQ(counts.new_producers, 1);
}

TEST(ClientMeterTest, LeavesRequestsAndErrorsToAKafkaConnection) {
  const ClientCounts counts = CountsOfExample(/*is_kafka=*/true);
  EXPECT_EQ(counts.requests + counts.errors, 0);
  EXPECT_EQ(counts.produced_bytes, 5);
}

}  // namespace
}  // namespace conclave::security
