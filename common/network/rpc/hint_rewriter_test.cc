#include "common/network/rpc/hint_rewriter.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "conclave/v1/produce.pb.h"

namespace conclave {
namespace {

HintRewriter OutsideRewriter() {
  return HintRewriter([](v1::NodeHint& hint) { hint.set_endpoint("outside:1"); });
}

TEST(HintRewriterTest, ChangesNestedHintsAndAddsNone) {
  v1::ProduceResponse response;
  response.add_partitions();
  response.add_partitions()->mutable_error()->mutable_hint()->set_endpoint("inside:1");
  OutsideRewriter().Rewrite(response);
  EXPECT_FALSE(response.partitions(0).has_error());
  EXPECT_EQ(response.partitions(1).error().hint().endpoint(), "outside:1");
}

TEST(HintRewriterTest, ChangesTheHintOfAStatus) {
  v1::NodeHint hint;
  hint.set_node_id(2);
  const v1::Error error =
      ErrorFromStatus(OutsideRewriter().Rewritten(MakeError(v1::NOT_COORDINATOR, "text", hint)));
  EXPECT_EQ(error.code(), v1::NOT_COORDINATOR);
  EXPECT_EQ(error.hint().node_id(), 2);
  EXPECT_EQ(error.hint().endpoint(), "outside:1");
  EXPECT_TRUE(OutsideRewriter().Rewritten(absl::OkStatus()).ok());
}

}  // namespace

}  // namespace conclave
