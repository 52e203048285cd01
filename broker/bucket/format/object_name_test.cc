#include "broker/bucket/format/object_name.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::bucket {
namespace {

TEST(ObjectNameTest, HasAStableTextForm) {
  const ObjectName name = {
      ObjectKind::kRecords, Offset(120), {2, LeaderEpoch(7), BrokerEpoch(300)}, 41, 0x1000000ab};
  EXPECT_EQ(name.ToString(), "records/0000000000000000120-2-7-300-41-1000000ab");
  EXPECT_EQ(ObjectName::Parse(name.ToString()), name);
  EXPECT_EQ(KeyOf({TopicId::FromRandom(0, 1), PartitionIndex(3)}, "roots/x"),
            "topics/AAAAAAAAAAAAAAAAAAAAAQ/3/roots/x");
}

TEST(ObjectNameTest, UnderstandsNothingElse) {
  for (const char* text :
       {"", "records", "records/120-2-7-300-41-ab", "shared/0000000000000000120-2-7-300-41-ab",
        "records/0000000000000000120-2-7-300-41-ab.bak",
        "records/0000000000000000120-2-7-300-41-ab-1", "records/0000000000000000120/2-7-300-41-ab",
        "roots/0000000000000000000-2-7-300-9223372036854775807-ab"}) {
    EXPECT_EQ(ObjectName::Parse(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace conclave::bucket
