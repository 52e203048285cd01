#include "tools/cli/bundle/node_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(NodeDirectoryTest, ListsEachNodeOnceWithTheAddressThatAnswers) {
  NodeDirectory directory;
  directory.Add({"outside:1"});
  directory.Add({"dead:1"});
  EXPECT_THAT(directory.TakeNewAddresses(), ::testing::ElementsAre("outside:1", "dead:1"));
  directory.Add({"outside:1", NodeRole::kBroker, 1, true});
  directory.Add({"inside:1", NodeRole::kBroker, 1});
  directory.Add({"outside:1", NodeRole::kBroker, 7});
  directory.Add({"c1:2", NodeRole::kController});
  directory.Add({"[::1]:2", NodeRole::kController});
  directory.Add({"c1:2", NodeRole::kController, 1});
  directory.Add({"", NodeRole::kController});
  EXPECT_EQ(directory.TakeNewAddresses().size(), 3);
  std::vector<std::string> names;
  for (const KnownNode& node : directory.Nodes()) names.push_back(node.Name());
  EXPECT_THAT(names, ::testing::ElementsAre("node-at-dead_1", "controller-at-___1__2",
                                            "controller-1", "broker-1"));
  EXPECT_EQ(directory.Nodes().back().address, "outside:1");
  EXPECT_EQ(directory.Nodes().back().Label(), "broker 1");
}

TEST(NodeDirectoryTest, ALongAddressFitsIntoAPath) {
  const KnownNode node{"first." + std::string(200, 'x') + ":7300", NodeRole::kController};
  EXPECT_LE(("nodes/" + node.Name() + "/settings.json").size(), 100);
  EXPECT_TRUE(node.Name().ends_with("_7300"));
}

}  // namespace
}  // namespace conclave::tools
