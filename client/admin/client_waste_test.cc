#include "client/admin/client_waste.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

namespace conclave::client {
namespace {

std::string KindsOf(const std::string& rates) {
  v1::ClientDescription client;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(rates, client.mutable_per_second()));
  std::string kinds;
  for (const v1::ClientWaste& waste : FindWaste(client)) kinds += waste.kind();
  return kinds;
}

TEST(ClientWasteTest, FindsEachKind) {
  EXPECT_EQ(KindsOf("produced_batches: 100 produced_records: 100 produced_bytes: 9000"),
            "tiny-batches");
  EXPECT_EQ(KindsOf("new_producers: 5 produced_records: 5"), "short-lived-producers");
  EXPECT_EQ(KindsOf("new_connections: 5"), "short-lived-connections");
  EXPECT_EQ(KindsOf("empty_fetches: 500"), "empty-fetches");
  EXPECT_EQ(KindsOf("requests: 10 errors: 9"), "failing-requests");
}

TEST(ClientWasteTest, SlowOrEfficientClientsHaveNone) {
  EXPECT_EQ(KindsOf("produced_batches: 2 produced_records: 2 produced_bytes: 200"), "");
  EXPECT_EQ(KindsOf("produced_batches: 100 produced_records: 100 produced_bytes: 9e6"), "");
  EXPECT_EQ(KindsOf("requests: 1000 errors: 9 empty_fetches: 2 new_producers: 0.2"), "");
}

}  // namespace
}  // namespace conclave::client
