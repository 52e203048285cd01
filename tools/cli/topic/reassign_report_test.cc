#include "tools/cli/topic/reassign_report.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(ReassignReportTest, ShowsTheNewDirectory) {
  const ReassignArguments arguments;
  v1::ReassignPartitionsResponse response;
  response.add_partitions()->add_brokers(2);
  response.mutable_partitions(0)->mutable_directory()->set_broker_id(2);
  response.mutable_partitions(0)->mutable_directory()->set_path("/b");
  ReassignReport report(arguments);
  report.Add("t", response);
  EXPECT_EQ(report.Table(),
            "TOPIC  PARTITION  REPLICAS  ADDING  REMOVING  NEW DIRECTORY\n"
            "t      0          2         -       -         2:/b\n");
  EXPECT_TRUE(report.Hints().at(0).starts_with("the move of 1 partition has started"));
}

TEST(ReassignReportTest, SaysIfNothingWasCancelled) {
  ReassignArguments arguments;
  arguments.cancel = true;
  EXPECT_EQ(ReassignReport(arguments).Table(), "");
  EXPECT_TRUE(ReassignReport(arguments).Hints().at(0).ends_with("nothing was cancelled"));
}

TEST(ReassignReportTest, PointsToTheDecommissionAfterWithout) {
  ReassignArguments arguments;
  arguments.without = {4};
  EXPECT_TRUE(ReassignReport(arguments).Hints().at(0).ends_with("decommission 4'"));
  arguments.validate_only = true;
  EXPECT_EQ(ReassignReport(arguments).Hints(),
            std::vector<std::string>{"the request is valid. Nothing was changed"});
}

TEST(ReassignReportTest, ListsNoPartitionsAfterAutomatic) {
  ReassignArguments arguments;
  arguments.automatic = true;
  v1::ReassignPartitionsResponse response;
  response.add_partitions();
  ReassignReport report(arguments);
  report.Add("t", response);
  EXPECT_EQ(report.Table(), "");
  EXPECT_TRUE(report.Hints().at(0).ends_with("the balancer may move them"));
}

}  // namespace
}  // namespace conclave::tools
