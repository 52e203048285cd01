#include "common/data/metadata/broker_settings.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "common/data/feature/release.h"
#include "common/data/metadata/testing.h"

namespace conclave {
namespace {

using metadata_testing::BatchOf;

class BrokerSettingsTest : public testing::Test {
 protected:
  BrokerSettingsTest() {
    BatchOf batch;
    v1::FeatureLevelRecord& level =
        *batch.Cluster(ClusterId::FromRandom(1, 1)).Add().mutable_feature_level();
    level.set_feature_level(kExpiryTimesLevel);
    level.set_required_level(kExpiryTimesLevel);
    Apply(batch);
  }
  void Apply(const BatchOf& batch) {
    ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch.batch()),
              absl::OkStatus());
  }
  void Register(int broker, const ExpiryTimes& times) {
    BatchOf batch;
    v1::RegisterBrokerRecord& record = *batch.Add().mutable_register_broker();
    record = metadata_testing::Registration(BrokerId(broker));
    *record.mutable_expiry_times() = ToProto(times);
    Apply(batch);
  }
  // An empty name means the cluster.
  void StoreRetention(const std::string& name, const std::string& minutes) {
    BatchOf batch;
    v1::ConfigRecord& record = *batch.Add().mutable_config();
    record.set_resource(v1::CONFIG_RESOURCE_BROKER);
    record.set_resource_name(name);
    record.set_key(kOffsetsRetention);
    record.set_value(minutes);
    Apply(batch);
  }
  ConfigMap SettingsOfFirstBroker(int64_t minutes_in_file) const {
    return SettingsAboveFile(image_, BrokerId(1), {{kOffsetsRetention, minutes_in_file}});
  }

  MetadataImage image_;
};

TEST_F(BrokerSettingsTest, TheLongestTimeOfAnyBrokerApplies) {
  Register(2, {{kOffsetsRetention, 50}});
  Register(3, {{kOffsetsRetention, 100}});
  Register(4, {});
  EXPECT_EQ(SettingsOfFirstBroker(10), (ConfigMap{{kOffsetsRetention, "100"}}));
  EXPECT_EQ(SettingsOfFirstBroker(100), ConfigMap());
  EXPECT_EQ(SettingsOfFirstBroker(200), ConfigMap());
}

TEST_F(BrokerSettingsTest, TheFileOfAnEarlierProcessOfTheSameBrokerDoesNotCount) {
  Register(1, {{kOffsetsRetention, 100}});
  EXPECT_EQ(SettingsOfFirstBroker(10), ConfigMap());
}

TEST_F(BrokerSettingsTest, TheValueOfTheClusterHasPriorityOverAllFiles) {
  Register(2, {{kOffsetsRetention, 100}});
  StoreRetention("", "5");
  EXPECT_EQ(SettingsOfFirstBroker(10), (ConfigMap{{kOffsetsRetention, "5"}}));
}

TEST_F(BrokerSettingsTest, AValueThatAnOldVersionHasStoredForOneBrokerCounts) {
  Register(1, {});
  Register(2, {});
  StoreRetention("", "20");
  StoreRetention("1", "5");
  EXPECT_EQ(SettingsOfFirstBroker(10), (ConfigMap{{kOffsetsRetention, "20"}}));
  StoreRetention("2", "70");
  EXPECT_EQ(SettingsOfFirstBroker(10), (ConfigMap{{kOffsetsRetention, "70"}}));
}

TEST_F(BrokerSettingsTest, TheMetadataKeepsOnlyExpiryTimes) {
  Register(2, {{kProducerIdExpiration, 1000}, {"log.level", 1}});
  const Broker& broker = *image_.FindBroker(BrokerId(2));
  EXPECT_EQ(broker.expiry_times, (ExpiryTimes{{kProducerIdExpiration, 1000}}));
  EXPECT_EQ(BrokerFromState(ToState(broker)).value(), broker);
}

}  // namespace
}  // namespace conclave
