#include "tools/cli/group/share_report.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(ShareReportTest, TheNoteLeavesOutZeros) {
  v1::DescribeShareOffsetsResponse response;
  v1::SharePartitionDescription& partition = *response.add_partitions();
  partition.set_waiting(7);
  partition.set_oldest_age_ms(180'000);
  partition.mutable_totals()->set_deleted(2);
  EXPECT_EQ(ShareListNote(ShareProgress(response)), "7 waiting, 2 deleted unread, oldest 3m");
  response.add_partitions()->mutable_error()->set_code(v1::LEADER_NOT_AVAILABLE);
  EXPECT_EQ(ShareLagText(ShareProgress(response)), ">=7");
}

TEST(ShareReportTest, JsonHasNoSumThatLacksAPartition) {
  v1::DescribeShareOffsetsResponse response;
  response.add_partitions();
  EXPECT_TRUE(ShareSumsToJson(ShareProgress(response)).text().starts_with(R"({"waiting":0,)"));
  response.add_partitions()->mutable_error()->set_code(v1::LEADER_NOT_AVAILABLE);
  auto object = ShareSumsToJson(ShareProgress(response));
  EXPECT_TRUE(object.text().starts_with(R"({"waiting":null,)")) << object.text();
  AddShareProgress(ShareProgress(response), object);
  EXPECT_NE(object.text().find(R"("lag":null)"), std::string::npos) << object.text();
}

}  // namespace
}  // namespace conclave::tools
