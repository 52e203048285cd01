#include "common/data/metadata/acl_set.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"

namespace conclave {
namespace {

using conclave::metadata_testing::AclFor;

// Kafka's rules, applied to each ACL of a list.
bool NaiveMatch(const v1::Acl& acl, const AclSet::Request& request) {
  const auto operation = acl.operation();
  const bool implies_describe =
      operation == v1::ACL_OPERATION_READ || operation == v1::ACL_OPERATION_WRITE ||
      operation == v1::ACL_OPERATION_DELETE || operation == v1::ACL_OPERATION_ALTER;
  const bool is_implied = (request.operation == v1::ACL_OPERATION_DESCRIBE && implies_describe) ||
                          (request.operation == v1::ACL_OPERATION_DESCRIBE_CONFIGS &&
                           operation == v1::ACL_OPERATION_ALTER_CONFIGS);
  return acl.resource_type() == request.type &&
         (acl.principal() == "User:*" || acl.principal() == request.principal) &&
         (acl.host() == "*" || acl.host() == request.host) &&
         (acl.prefixed() ? request.name.starts_with(acl.name())
                         : acl.name() == "*" || acl.name() == request.name) &&
         (operation == v1::ACL_OPERATION_ALL || operation == request.operation ||
          (is_implied && !acl.deny()));
}

bool NaiveAllows(const std::vector<v1::Acl>& acls, const AclSet::Request& request) {
  const auto any = [&](bool deny) {
    return std::ranges::any_of(
        acls, [&](const v1::Acl& acl) { return acl.deny() == deny && NaiveMatch(acl, request); });
  };
  return any(false) && !any(true);
}

class RandomAcls {
 public:
  explicit RandomAcls(uint64_t seed) : random_(seed) {}

  std::string Name() {
    std::string name;
    for (uint64_t i = 1 + random_.Below(3); i > 0; --i)
      name += "ab*"[random_.Below(random_.Chance(0.2) ? 3 : 2)];
    return name;
  }
  v1::Acl Acl() {
    v1::Acl acl = AclFor(std::string(1, "uv*"[random_.Below(3)]),
                         static_cast<v1::AclOperation>(random_.Between(2, 12)),
                         random_.Chance(0.8) ? v1::RESOURCE_TYPE_TOPIC : v1::RESOURCE_TYPE_GROUP,
                         "x", random_.Chance(0.25));
    acl.set_name(Name());
    acl.set_prefixed(random_.Chance(0.5));
    if (random_.Chance(0.3)) acl.set_host(random_.Chance(0.5) ? "10.0.0.1" : "10.0.0.2");
    return acl;
  }
  Random& random() { return random_; }

 private:
  Random random_;
};

TEST(AclSetTest, AgreesWithANaiveModelWhileAclsComeAndGo) {
  int allowed = 0;
  for (uint64_t seed = 0; seed < 100; ++seed) {
    RandomAcls source(seed);
    AclSet set;
    std::vector<v1::Acl> list;
    for (int step = 0; step < 80; ++step) {
      if (const v1::Acl acl = source.Acl(); set.Add(acl)) list.push_back(acl);
      if (source.random().Chance(0.3)) {
        std::swap(list[source.random().Below(list.size())], list.back());
        ASSERT_TRUE(set.Remove(list.back()));
        list.pop_back();
      }
      for (int i = 0; i < 5; ++i) {
        const v1::Acl asked = source.Acl();
        const AclSet::Request request{"User:u", "10.0.0.1", asked.operation(),
                                      asked.resource_type(), asked.name()};
        const bool expected = NaiveAllows(list, request);
        ASSERT_EQ(set.Allows(request), expected) << "seed " << seed << ": " << ToText(asked);
        const auto deciding = set.Decide(request);
        ASSERT_EQ(deciding && !deciding->deny(), expected);
        ASSERT_TRUE(!deciding || (NaiveMatch(*deciding, request) && set.Contains(*deciding)));
        ASSERT_TRUE(!expected || set.AllowsSome(request));
        allowed += expected;
      }
    }
    ASSERT_EQ(set.ToList().size(), list.size());
    for (const v1::Acl& acl : list) set.Remove(acl);
    ASSERT_EQ(set, AclSet());
  }
  EXPECT_GT(allowed, 4000);
}

TEST(AclSetTest, SomeTopicIsAllowedUnlessEveryPermissionIsDenied) {
  const AclSet::Request write{"User:u", "", v1::ACL_OPERATION_WRITE, v1::RESOURCE_TYPE_TOPIC, ""};
  AclSet set;
  set.Add(AclFor("u", write.operation, write.type, "ab*"));
  set.Add(AclFor("u", write.operation, write.type, "ab", /*deny=*/true));
  EXPECT_TRUE(set.AllowsSome(write));
  set.Add(AclFor("*", write.operation, write.type, "a*", /*deny=*/true));
  EXPECT_FALSE(set.AllowsSome(write));
}

TEST(AclSetTest, CreateOnTheClusterCoversTopicsThatAreNotDenied) {
  AclSet set;
  set.Add(AclFor("u", v1::ACL_OPERATION_CREATE, v1::RESOURCE_TYPE_CLUSTER, kClusterResource));
  set.Add(AclFor("u", v1::ACL_OPERATION_CREATE, v1::RESOURCE_TYPE_TOPIC, "b", /*deny=*/true));
  EXPECT_TRUE(set.Allows({"User:u", "", v1::ACL_OPERATION_CREATE, v1::RESOURCE_TYPE_TOPIC, "a"}));
  EXPECT_FALSE(set.Allows({"User:u", "", v1::ACL_OPERATION_CREATE, v1::RESOURCE_TYPE_TOPIC, "b"}));
}

TEST(AclSetTest, AHostMatchesInAnySpelling) {
  AclSet set;
  v1::Acl acl = AclFor("u", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
  acl.set_host("0:0:0:0:0:0:0:1");
  set.Add(acl);
  EXPECT_TRUE(set.Allows({"User:u", "::1", acl.operation(), acl.resource_type(), "t"}));
  EXPECT_EQ(set.ToList()[0].host(), acl.host());
}

TEST(AclSetTest, AnImageKeepsItsSecurityInSnapshotsAndUndoesABadBatch) {
  v1::MetadataBatch batch;
  *batch.add_records()->mutable_acl()->mutable_acl() =
      AclFor("u", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
  v1::Quota& quota = *batch.add_records()->mutable_quota();
  quota.mutable_entity()->set_user("");
  quota.set_fetch_bytes_per_second(5);
  v1::User& user = *batch.add_records()->mutable_user();
  user.set_name("u");
  v1::ScramCredential& credential = *user.add_credentials();
  credential.set_mechanism(v1::SCRAM_MECHANISM_SHA_256);
  credential.set_iterations(4096);
  credential.set_salt("salt");
  MetadataImage image;
  ASSERT_TRUE(image.Apply({LogIndex(1), Term(1)}, batch).ok());
  const auto copy = MetadataImage::FromSnapshot(image.contents().ToSnapshot().SerializeAsString());
  ASSERT_TRUE(copy.ok()) << copy.status();
  EXPECT_EQ(copy->security().acls->size() + copy->security().quotas->size() +
                copy->security().users->users().size(),
            3u);
  EXPECT_TRUE(*copy == image);

  batch.mutable_records(0)->mutable_acl()->set_removed(true);
  *batch.add_records() = batch.records(0);
  EXPECT_FALSE(image.Apply({LogIndex(2), Term(1)}, batch).ok());
  EXPECT_TRUE(*copy == image);
}

}  // namespace

}  // namespace conclave
