#include "tools/cli/balance/balance_json.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(BalanceJsonTest, UnknownValuesAreNull) {
  EXPECT_EQ(BalanceJson({}).text(),
            R"({"balanced":true,"paused_by_operator":false,"pause":null,"bytes_per_second":null,)"
            R"("remaining_bytes":0,"remaining_seconds":null,"goals":[],"brokers":[],)"
            R"("decommissions":[],"running":[],"planned":[],"blocked":[]})");
}

TEST(BalanceJsonTest, ClusterIsNotBalancedDuringTheMoveOfAnOperator) {
  v1::GetBalanceResponse status;
  status.add_running()->set_directory("/b");
  const std::string text = BalanceJson(status).text();
  EXPECT_TRUE(text.starts_with(R"({"balanced":false)")) << text;
  EXPECT_NE(text.find(R"("directory":{"broker_id":0,"path":"/b"})"), std::string::npos) << text;
}

}  // namespace
}  // namespace conclave::tools
