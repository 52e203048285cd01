#include "common/security/clients/client_table.h"

#include <gtest/gtest.h>

#include <string>
#include <thread>

namespace conclave::security {
namespace {

void CountFor(ClientTable& table, const std::string& user, const std::string& id,
              const ClientCounts& counts) {
  table.Update(ClientKeyView{.user = user, .client_id = id}.Hashed(), MonotonicTime(),
               [&](ClientActivity& activity) { activity.Add(counts); });
}

TEST(ClientTableTest, ForgetsIdleClientsEvenIfNobodyReadsIt) {
  ClientTable table;
  CountFor(table, "ada", "idle", {.requests = 1});
  table.Update(ClientKeyView{.user = "bob"}.Hashed(), MonotonicTime() + ClientTable::kMaxIdle,
               [](ClientActivity&) {});
  EXPECT_EQ(table.size(), 1u);
}

TEST(ClientTableTest, AFloodOfIdsKeepsTheBusyClientAndCountsForItsUser) {
  ClientTable table;
  for (int i = 0; i < 50'000; ++i) {
    CountFor(table, "eve", std::to_string(i), {.requests = 1});
    // This client starts when the table is already full.
    if (i >= 20'000 && i % 100 == 0) CountFor(table, "ada", "busy", {.requests = 1});
    ASSERT_LE(table.size(), ClientTable::kMaxClients);
  }
  std::map<std::string, int64_t> requests;
  for (const auto& [key, activity] : table.Snapshot(MonotonicTime()))
    requests[key.client_id == "busy" ? "busy" : key.user] += activity.total().requests;
  EXPECT_GE(requests["busy"], 299);
  EXPECT_EQ(requests["eve"], 50'000);
  EXPECT_GT(table.evictions(), 0u);
}

TEST(ClientTableTest, AFloodOfUsersIsBoundedToo) {
  ClientTable table;
  for (int i = 0; i < 30'000; ++i) CountFor(table, std::to_string(i), "", {.requests = 1});
  EXPECT_LE(table.size(), ClientTable::kMaxClients);
  EXPECT_EQ(table.Snapshot(MonotonicTime()).size(), table.size());
}

TEST(ClientTableTest, SumsTheThreadsAndForgetsIdleClients) {
  ClientTable table;
  const auto count = [&] { CountFor(table, "ada", "app", {.requests = 1}); };
  std::thread other(count);
  count();
  other.join();
  const ClientTable::Clients clients = table.Snapshot(MonotonicTime());
  ASSERT_EQ(clients.size(), 1u);
  EXPECT_EQ(clients.begin()->second.Recent().requests, 2);
  EXPECT_TRUE(table.Snapshot(MonotonicTime() + ClientTable::kMaxIdle).empty());
  EXPECT_EQ(table.size(), 0u);
}

}  // namespace
}  // namespace conclave::security
