#include "tools/cli/bundle/collector.h"

#include <gtest/gtest.h>

#include <chrono>
#include <future>

namespace conclave::tools {
namespace {

TEST(CollectorTest, APartThatWaitsOrFailsDoesNotAffectOthers) {
  std::promise<void> second_has_run;
  Collector collector;
  collector.Add("slow", [&](BundleFiles& files) {
    const auto waited = second_has_run.get_future().wait_for(std::chrono::seconds(30));
    if (waited == std::future_status::ready) files["half"] = "1";
    return absl::DeadlineExceededError("late");
  });
  collector.Add("fast", [&](BundleFiles& files) {
    files["whole"] = "2";
    second_has_run.set_value();
    return absl::OkStatus();
  });
  const BundleContents contents = collector.Run();
  EXPECT_EQ(contents.files, (BundleFiles{{"half", "1"}, {"whole", "2"}}));
  ASSERT_EQ(contents.missing.size(), 1);
  EXPECT_EQ(contents.missing.at("slow").message(), "late");
  EXPECT_EQ(collector.finished(), 2);
}

}  // namespace
}  // namespace conclave::tools
