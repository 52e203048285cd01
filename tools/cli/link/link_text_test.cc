#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "tools/cli/link/check_text.h"
#include "tools/cli/link/link_output.h"
#include "tools/cli/link/status_text.h"

namespace conclave::tools {
namespace {

using testing::HasSubstr;

template <class Message>
Message Parsed(const std::string& text) {
  Message message;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &message));
  return message;
}

v1::GetLinksResponse WithTopic(const std::string& fields) {
  return Parsed<v1::GetLinksResponse>("links { sync { age_ms: 5 } topics { name: 'orders' " +
                                      fields + " } }");
}

TEST(LinkTextTest, ShowsAFullBarOnlyIfNothingIsLeft) {
  EXPECT_EQ(ProgressBar(0, 0), "[##########] 100%");
  EXPECT_EQ(ProgressBar(99'999, 100'000), "[#########.]  99%");
  EXPECT_EQ(ProgressBar(-5, 0), "[..........]   0%");
  EXPECT_EQ(CopyBar(Parsed<v1::LinkProgress>("unknown_partitions: 1")), "unknown");
}

TEST(LinkTextTest, ShowsTheProgressAndEachProblemOnce) {
  const std::string text = LinksText(WithTopic(R"(
      progress { source_offsets: 100 lag: 50 remaining_ms: 40000 }
      partitions { problem: 'no\nanswer' } partitions { partition: 1 problem: 'no\nanswer' })"),
                                     false);
  EXPECT_THAT(text, testing::ContainsRegex("orders .* 50% .* 40 s"));
  EXPECT_THAT(text, HasSubstr("orders-0 and 1 more: no\\"));
}

TEST(LinkTextTest, WaitsForEachPartitionButNotForAnOperator) {
  EXPECT_FALSE(*HaveCaughtUp(Parsed<v1::GetLinksResponse>("links {}"), 0));
  EXPECT_FALSE(*HaveCaughtUp(WithTopic("partitions {}"), 0));
  EXPECT_FALSE(*HaveCaughtUp(WithTopic("state: FAILING"), 0));
  const std::string behind = "partitions { report { has_caught_up: true source_end: 9 ";
  EXPECT_FALSE(*HaveCaughtUp(WithTopic(behind + "lag_ms: 5000 } }"), 0));
  EXPECT_TRUE(*HaveCaughtUp(WithTopic(behind + "lag_ms: 50 } }"), 0));
  EXPECT_FALSE(HaveCaughtUp(WithTopic("state: STOPPED"), 0).ok());
}

TEST(LinkTextTest, QuotesTheNamesOfASourceInCommands) {
  const std::string text = LinkCheckText(Parsed<v1::CheckLinkResponse>(R"(
      missing_users: ['a; reboot', '--help']
      other_acls { resource_type: RESOURCE_TYPE_TRANSACTIONAL_ID name: '$x' principal: 'User:b'
                   host: '*' operation: ACL_OPERATION_WRITE })"));
  EXPECT_THAT(text,
              HasSubstr("conclave user create 'a; reboot'\n  conclave user create -- --help\n"));
  EXPECT_THAT(text, HasSubstr("acl create --user b --operation write --transactional-id '$x'"));
}

TEST(LinkTextTest, WritesNumbersWordsAndNullsInJson) {
  EXPECT_THAT(LinkJson(Parsed<v1::LinkSettings>("bytes_per_second: 7 acls: LINK_ACLS_NONE")).text(),
              HasSubstr(R"("bytes_per_second":7,"is_paused":null,"acls":"none")"));
}

TEST(LinkTextTest, TheWaitEndsOnlyWithANewCut) {
  const auto links =
      Parsed<v1::GetLinksResponse>("links { sync { age_ms: 1 cut { unix_ms: 1 age_ms: 2000 } } }");
  EXPECT_FALSE(*HaveCaughtUp(links, 1000));
  EXPECT_TRUE(*HaveCaughtUp(links, 3000));
  EXPECT_FALSE(
      *HaveCaughtUp(Parsed<v1::GetLinksResponse>("links { sync { age_ms: 1 cut {} } }"), 3000));
  EXPECT_FALSE(
      HaveCaughtUp(WithTopic("partitions { report { is_gone_at_source: true failing_ms: 20000 } }"),
                   0)
          .ok());
}

}  // namespace
}  // namespace conclave::tools
