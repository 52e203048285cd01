#include "tools/cli/queue/queue_settings.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(QueueSettingsTest, KeepsWhatAnOperatorHasChosen) {
  const QueueSettings stored = {{"share.delivery.count.limit", "9"},
                                {"share.retry.backoff.ms", "2000"}};
  EXPECT_EQ(DescribeRetries(SafeQueueSettings("q", {{"share.delivery.count.limit", "4"}}, stored)),
            "A job gets 4 attempts, with delays from 2s to 8s. Then it becomes a dead letter in "
            "topic q-dead.");
  EXPECT_NE(DescribeRetries({}).find("DISCARDED"), std::string::npos);
}

}  // namespace
}  // namespace conclave::tools
