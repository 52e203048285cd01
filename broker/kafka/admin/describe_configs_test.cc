#include "broker/kafka/admin/describe_configs.h"

#include <gtest/gtest.h>

#include "broker/kafka/admin/config_resources.h"
#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

using KafkaConfigResourcesTest = KafkaTest;

TEST_F(KafkaConfigResourcesTest, ListsTheGroupsThatHaveSettings) {
  Provide(metadata_methods::kGetMetadata, [](const auto&) { return v1::GetMetadataResponse(); });
  Provide(admin_methods::kDescribeBroker, [](const auto&) {
    v1::DescribeBrokerResponse broker;
    broker.add_groups_with_settings("workers");
    return broker;
  });
  ListConfigResourcesRequest request;
  EXPECT_EQ(Ask(1, request).config_resources.at(0).resource_type, kGroupResource);
  request.resource_types = {kGroupResource};
  EXPECT_EQ(Ask(1, request).config_resources.at(0).resource_name, "workers");
  request.resource_types = {kTopicResource};
  EXPECT_TRUE(Ask(1, request).config_resources.empty());
}

}  // namespace

}  // namespace conclave::kafka
