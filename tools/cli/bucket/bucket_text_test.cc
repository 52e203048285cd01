#include "tools/cli/bucket/bucket_text.h"

#include <string>

#include "conclave/v1/bucket.pb.h"
#include "gtest/gtest.h"

namespace conclave::tools {
namespace {

TEST(RestoreTextTest, NamesWhatIsMissingOrMayNotBeConsistent) {
  v1::SetBucketResponse restored;
  for (const char* name : {"orders", "plain"}) {
    v1::RestoredTopic& topic = *restored.add_topics();
    topic.set_name(name);
    topic.add_partitions();
  }
  v1::RestoredPartition& cut = *restored.mutable_topics(0)->add_partitions();
  cut.set_log_start_offset(10);
  cut.set_log_end_offset(30);
  cut.set_cut_transactions(1);
  restored.mutable_topics(1)->set_former_replication_factor(3);
  const std::string text = RestoreText(restored, /*is_rehearsal=*/false);
  for (const char* line :
       {"with records: orders (20 offsets)\n", "without records in the bucket: plain\n",
        "fewer replicas than before: plain\n", "committed transaction: orders-1\n"})
    EXPECT_NE(text.find(line), std::string::npos) << line << text;
}

}  // namespace
}  // namespace conclave::tools
