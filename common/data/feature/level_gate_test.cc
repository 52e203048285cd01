#include "common/data/feature/level_gate.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave {
namespace {

using ::testing::HasSubstr;

TEST(LevelGateTest, RefusesAFieldOfAHigherLevel) {
  v1::MetadataBatch batch;
  batch.add_records()->mutable_topic()->set_name("t");
  EXPECT_EQ(CheckLevel(batch, kFirstLevel), absl::OkStatus());
  batch.set_test_mark(true);
  EXPECT_EQ(CheckLevel(batch, kTestLevel), absl::OkStatus());
  EXPECT_THAT(
      CheckLevel(batch, kFirstLevel).ToString(),
      HasSubstr("MetadataBatch.test_mark needs feature level 1000, but the cluster has level 1"));
}

TEST(LevelGateTest, RefusesWhatThisProgramDoesNotKnow) {
  v1::MetadataBatch batch;
  v1::Replica& replica = *batch.add_records()->mutable_partition()->add_replicas();
  replica.GetReflection()->MutableUnknownFields(&replica)->AddVarint(77, 1);
  EXPECT_THAT(CheckLevel(batch, kTestLevel).ToString(),
              HasSubstr("field 77 of conclave.v1.Replica"));
  batch.mutable_records(0)->mutable_config()->set_resource(static_cast<v1::ConfigResource>(9));
  EXPECT_THAT(CheckLevel(batch, kTestLevel).ToString(), HasSubstr("the value 9 of"));
}

TEST(LevelGateTest, AcceptsAFieldThatWasRemoved) {
  v1::BrokerState state;
  state.GetReflection()->MutableUnknownFields(&state)->AddVarint(5, 1);
  EXPECT_EQ(CheckLevel(state, kFirstLevel), absl::OkStatus());
}

}  // namespace

}  // namespace conclave
