#include "tools/cli/apply/quota_section.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

std::string PlanQuotas(const std::vector<v1::Quota>& current, const std::string& file) {
  QuotaSection section;
  section.SetCurrent(current);
  const absl::Status read = section.Read(FileTable::Parse(file, "f").value());
  if (!read.ok()) return "refused";
  Plan plan;
  EXPECT_TRUE(section.AddToPlan({}, nullptr, plan).ok());
  return plan.ToText();
}

TEST(QuotaSectionTest, FindsEachKindOfDifference) {
  v1::Quota quota;
  quota.mutable_entity()->set_user("");
  quota.mutable_entity()->set_client_id("c");
  quota.set_fetch_bytes_per_second(2048);
  QuotaSection section;
  section.SetCurrent({quota});
  EXPECT_EQ(PlanQuotas({quota}, section.Export().value()), "");
  EXPECT_EQ(PlanQuotas({quota}, "quota = [{default-user = true, client-id = 'c', produce = 5}]"),
            "~ quota for the default user and client id \"c\"\n"
            "    produce: (no limit) -> 5B/s\n    fetch: 2KiB/s -> (no limit)\n");
  EXPECT_EQ(PlanQuotas({quota}, "quota = [{client-id = 'c', fetch = '2KiB'}]"),
            "+ quota for client id \"c\"\n    fetch: (no limit) -> 2KiB/s\n"
            "- quota for the default user and client id \"c\"\n    fetch: 2KiB/s -> (no limit)\n");
}

TEST(QuotaSectionTest, KnowsRequestsAndConnections) {
  v1::Quota quota;
  quota.mutable_entity()->set_ip("::1");
  quota.set_connections_per_second(2048);
  QuotaSection section;
  section.SetCurrent({quota});
  EXPECT_EQ(section.Export().value(), "\n[[quota]]\nip = \"::1\"\nconnections = 2048\n");
  EXPECT_EQ(PlanQuotas({quota}, "quota = [{ip = '0::1', connections = 2048}]"), "");
  EXPECT_EQ(PlanQuotas({}, "quota = [{user = 'a', requests = 5}]"),
            "+ quota for user \"a\"\n    requests: (no limit) -> 5/s\n");
  EXPECT_EQ(PlanQuotas({}, "quota = [{user = 'a', requests = '1KiB'}]"), "refused");
}

TEST(QuotaSectionTest, RefusesMistakes) {
  for (const std::string tables : {"{fetch = 1}", "{user = 'a'}", "{user = 'a', fetch = '1G'}",
                                   "{user = 'a', default-user = true, fetch = 1}",
                                   "{user = 'a', fetch = 1}, {user = 'a', produce = 1}"}) {
    EXPECT_EQ(PlanQuotas({}, "quota = [" + tables + "]"), "refused") << tables;
  }
}

}  // namespace
}  // namespace conclave::tools
