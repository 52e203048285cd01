#include "client/admin/client_merge.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::client {
namespace {

void AddLoad(const std::string& id, double load, v1::ListClientsResponse& response) {
  v1::ClientDescription& client = *response.add_clients();
  client.set_client_id(id);
  client.mutable_per_second()->set_load(load);
  client.add_topics()->set_produced_bytes_per_second(load);
}

TEST(ClientMergeTest, SumsTheBrokersAndNamesThoseThatFail) {
  v1::ListClientsResponse first;
  AddLoad("local", 3, first);
  AddLoad("spread", 2, first);
  v1::ListClientsResponse second;
  AddLoad("spread", 2, second);
  const absl::Status failure = MakeError(v1::NETWORK_EXCEPTION, "no answer");
  const auto merged =
      MergeClients({{BrokerId(1), first}, {BrokerId(2), second}, {BrokerId(3), failure}});
  ASSERT_EQ(merged->clients_size(), 2);
  const v1::ClientDescription& top = merged->clients(0);
  EXPECT_EQ(top.client_id(), "spread");
  EXPECT_EQ(top.brokers_size(), 2);
  EXPECT_EQ(top.topics(0).produced_bytes_per_second(), 4);
  EXPECT_EQ(merged->failed_brokers(0).broker_id(), 3);
  EXPECT_EQ(MergeClients({{BrokerId(3), failure}}).status(), failure);
}

}  // namespace
}  // namespace conclave::client
