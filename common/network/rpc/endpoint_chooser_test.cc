#include "common/network/rpc/endpoint_chooser.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"

namespace conclave {
namespace {

absl::Status NotController(const std::string& active) {
  v1::NodeHint hint;
  hint.set_endpoint(active);
  return MakeError(v1::NOT_CONTROLLER, "refused by the test", hint);
}

TEST(EndpointChooserTest, GoesThroughTheList) {
  EndpointChooser chooser({"a", "b", "c"});
  const absl::Status broken = absl::UnavailableError("broken by the test");
  EXPECT_EQ(chooser.current(), "a");
  chooser.Failed("a", broken);
  EXPECT_EQ(chooser.current(), "b");
  chooser.Failed("b", broken);
  chooser.Failed("c", broken);
  EXPECT_EQ(chooser.current(), "a");
}

TEST(EndpointChooserTest, FollowsHintsToNodesOutsideTheList) {
  EndpointChooser chooser({"a", "b"});
  chooser.Failed("a", NotController("z"));
  EXPECT_EQ(chooser.current(), "z");
  chooser.Failed("z", absl::UnavailableError("broken by the test"));
  EXPECT_EQ(chooser.current(), "b");
}

// Two callers share the chooser, and both got an error from the same node.
TEST(EndpointChooserTest, ALateFailureDoesNotUndoTheSwitch) {
  EndpointChooser chooser({"a", "b", "c"});
  chooser.Failed("a", NotController("c"));
  chooser.Failed("a", absl::UnavailableError("broken by the test"));
  chooser.Failed("a", NotController("b"));
  EXPECT_EQ(chooser.current(), "c");
}

TEST(EndpointChooserTest, IgnoresANodeThatNamesItself) {
  EndpointChooser chooser({"a", "b"});
  chooser.Failed("a", NotController("a"));
  EXPECT_EQ(chooser.current(), "b");
}

TEST(LearnedEndpointsTest, ComeBeforeTheConfiguredOnesAndReplaceEarlierOnes) {
  EndpointChooser chooser({"a", "b"});
  chooser.SetLearned({"x"});
  chooser.SetLearned({"c", "b"});
  std::string order;
  for (int i = 0; i < 5; ++i) {
    order += chooser.current();
    chooser.Failed(chooser.current(), absl::UnavailableError(""));
  }
  EXPECT_EQ(order, "acbac");
}

TEST(EndpointChooserTest, LeavesAHintedNodeThatIsNextInTheList) {
  EndpointChooser chooser({"a", "b", "c"});
  chooser.Failed("a", NotController("b"));
  chooser.Failed("b", absl::UnavailableError("broken by the test"));
  EXPECT_EQ(chooser.current(), "c");
}

}  // namespace
}  // namespace conclave
