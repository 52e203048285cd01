#include "tools/cli/security/acl_options.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace conclave::tools {
namespace {

using Lines = std::vector<std::string>;

Lines Expand(const AclOptions& options) {
  const auto acls = options.ToAcls();
  if (!acls.ok()) return {std::string(acls.status().message())};
  Lines lines;
  for (const v1::Acl& acl : *acls) lines.push_back(OptionsFor(acl));
  return lines;
}

TEST(AclOptionsTest, TheShortFormsHaveKafkasMeaning) {
  EXPECT_EQ(
      Expand({.users = {"a"},
              .producer = true,
              .consumer = true,
              .topics = {"t"},
              .group_prefixes = {"g"}}),
      (Lines{"--user a --operation write --topic t", "--user a --operation describe --topic t",
             "--user a --operation create --topic t", "--user a --operation read --topic t",
             "--user a --operation read --group-prefix g"}));
  EXPECT_EQ(Expand({.users = {"a"}, .admin = true}),
            (Lines{"--user a --operation all --topic '*'", "--user a --operation all --group '*'",
                   "--user a --operation all --cluster",
                   "--user a --operation all --transactional-id '*'"}));
}

TEST(AclOptionsTest, QuotesNamesForAShell) {
  EXPECT_EQ(
      Expand({.users = {"o'b"},
              .hosts = {"10.0.0.1"},
              .deny = true,
              .operations = {"describe-configs"},
              .groups = {"a b"}}),
      Lines{
          R"(--user 'o'\''b' --deny --host 10.0.0.1 --operation describe-configs --group 'a b')"});
}

TEST(AclOptionsTest, RefusesOptionsThatAreIncompleteOrDoNotFit) {
  for (const AclOptions& options :
       std::vector<AclOptions>{{.operations = {"read"}, .topics = {"t"}},
                               {.users = {"a"}, .topics = {"t"}},
                               {.users = {"a"}, .operations = {"read"}},
                               {.users = {"a"}, .operations = {"write"}, .groups = {"g"}},
                               {.users = {"a"}, .consumer = true, .topics = {"t"}},
                               {.users = {"a"}, .producer = true, .topics = {"t"}, .groups = {"g"}},
                               {.users = {"a"}, .admin = true, .topics = {"t"}}}) {
    EXPECT_FALSE(options.ToAcls().ok()) << Expand(options).front();
  }
}

TEST(AclOptionsTest, OnlyWiderFiltersSelectTheAclsOfAllUsers) {
  const AclOptions options{.users = {"a"}, .topics = {"t"}};
  ASSERT_EQ(options.ToFilters(false).size(), 1u);
  EXPECT_EQ(options.ToFilters(false)[0].pattern(), v1::AclFilter::LITERAL);
  EXPECT_EQ(options.ToFilters(true).at(1).principal(), "User:*");
  EXPECT_EQ(options.ToFilters(true).at(1).pattern(), v1::AclFilter::MATCH);
}

}  // namespace

}  // namespace conclave::tools
