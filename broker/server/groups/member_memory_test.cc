#include "broker/server/groups/member_memory.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::broker {
namespace {

TEST(MemberMemoryTest, AHostGetsAShareAndGetsItBackWhenItsMembersLeave) {
  constexpr size_t kLarge = 3 << 20;
  group::ClassicGeneration generation;
  MemberMemory memory(8 << 20,
                      [&](MemberMemory::Usage& usage) { MemberMemory::Count(generation, usage); });
  const auto admits = [&](const char* host, int second) {
    return memory.Admit(host, kLarge, MonotonicTime() + Duration::Seconds(second)).ok();
  };
  EXPECT_TRUE(admits("a", 0));
  EXPECT_FALSE(admits("a", 0));
  generation.members["m"].client_host = "a";
  generation.members["m"].protocols = {{"range", std::string(kLarge, 'm')}};
  EXPECT_FALSE(admits("a", 1));
  EXPECT_TRUE(admits("b", 1));
  generation.members.clear();
  EXPECT_TRUE(admits("a", 2));
}

TEST(MemberMemoryTest, OnlyASubscriptionMakesAHeartbeatCount) {
  v1::ConsumerHeartbeatRequest heartbeat;
  EXPECT_EQ(MemberMemory::GrowthBy(heartbeat), 0u);
  heartbeat.mutable_topics()->add_names("abc");
  EXPECT_EQ(MemberMemory::GrowthBy(heartbeat), 1024u + 64 + 3);
  heartbeat.set_member_epoch(-1);
  EXPECT_EQ(MemberMemory::GrowthBy(heartbeat), 0u);
}

TEST(MemberMemoryTest, AClassicMemberOfAConsumerGroupCountsWithItsMetadataAndItsTopics) {
  // This subscription of version 0 has the topics "a" and "b".
  const std::string subscription("\0\0\0\0\0\2\0\1a\0\1b\0\0\0\0", 16);
  group::ClassicGeneration generation;
  generation.protocol_type = "consumer";
  generation.members["m"].protocols = {{"range", subscription}};
  EXPECT_EQ(MemberMemory::GrowthByConversion(generation), 2u * 64);

  group::Group mixed;
  group::MemberDescription& member = mixed.members["m"].description.emplace();
  member.topics = {"a", "b"};
  member.classic = {group::GroupEpoch(1), {{"range", subscription}}};
  MemberMemory::Usage usage;
  MemberMemory::Count(mixed, usage);
  EXPECT_EQ(usage[""], 1024u + 2 * (64 + 1) + 64 + 5 + 16);
}

}  // namespace
}  // namespace conclave::broker
