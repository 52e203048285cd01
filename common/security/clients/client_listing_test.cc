#include "common/security/clients/client_listing.h"

#include <gtest/gtest.h>

namespace conclave::security {
namespace {

class ClientListingTest : public testing::Test {
 protected:
  void Produce(const std::string& id, const std::string& topic, int64_t bytes) {
    table_.Update(ClientKeyView{.client_id = id}.Hashed(), {}, [&](ClientActivity& activity) {
      activity.Add({.produced_bytes = bytes});
      activity.AddTopic(topic, "", {.produced = bytes});
    });
  }
  v1::ListClientsResponse List(const std::string& topic = "") {
    v1::ListClientsRequest request;
    request.set_topic(topic);
    return ListClients(table_, request, {}, [](const ClientActivity::Topic& used) {
      return used.key == "secret" ? "" : used.key;
    });
  }

  ClientTable table_;
};

TEST_F(ClientListingTest, ListsTheHighestLoadsFirst) {
  for (int i = 1; i <= kMaxListedClients + 5; ++i) Produce(std::to_string(i), "t", 5 * i);
  const v1::ListClientsResponse response = List();
  EXPECT_EQ(response.omitted_clients(), 5);
  EXPECT_EQ(response.clients(0).per_second().produced_bytes(), kMaxListedClients + 5);
}

TEST_F(ClientListingTest, NeitherTheListNorTheFilterRevealsAHiddenTopic) {
  Produce("app", "secret", 1);
  Produce("app", "public", 1);
  EXPECT_EQ(List().clients(0).topics_size(), 1);
  EXPECT_EQ(List("public").clients_size(), 1);
  EXPECT_EQ(List("secret").clients_size(), 0);
}

}  // namespace
}  // namespace conclave::security
