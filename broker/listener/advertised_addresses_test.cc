#include "broker/listener/advertised_addresses.h"

#include <gtest/gtest.h>

#include "common/data/metadata/testing.h"

namespace conclave::broker {
namespace {

TEST(AdvertisedAddressesTest, AHintGetsTheAddressForTheListenerOrNone) {
  metadata_testing::BatchOf batch;
  v1::RegisterBrokerRecord& record =
      *batch.Cluster(ClusterId::FromRandom(1, 1)).Add().mutable_register_broker() =
          metadata_testing::Registration(BrokerId(2));
  record.add_listeners()->set_name("outside");
  record.mutable_listeners(0)->set_endpoint("far:1");
  MetadataImage image;
  ASSERT_TRUE(image.Apply({LogIndex(1), Term(1)}, batch.batch()).ok());
  AdvertisedAddresses addresses;
  addresses.Update(image);
  const auto rewritten = [&](const char* endpoint, const char* listener) {
    v1::NodeHint hint;
    hint.set_node_id(2);
    hint.set_endpoint(endpoint);
    addresses.Rewrite(hint, listener);
    return hint.endpoint();
  };
  EXPECT_EQ(rewritten("host2:7400", "outside"), "far:1");
  EXPECT_EQ(rewritten("host2:7400", "other"), "");
  EXPECT_EQ(rewritten("controller2:7300", "outside"), "controller2:7300");
  EXPECT_EQ(addresses.Find(BrokerId(2), "grpc")->endpoint, "host2:7400");
  EXPECT_FALSE(addresses.Find(BrokerId(2), "other"));
}

}  // namespace

}  // namespace conclave::broker
