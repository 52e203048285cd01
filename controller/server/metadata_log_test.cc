#include "controller/server/metadata_log.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace conclave::controller {
namespace {

// Returns the rules of a controller that knows the user "ada", and has not applied `batches` yet.
SecurityMetadata RulesBefore(const std::vector<std::string>& batches) {
  std::vector<raft::Entry> entries;
  for (const std::string& batch : batches) {
    entries.push_back({LogIndex(entries.size() + 1), Term(1), raft::EntryKind::kData,
                       std::make_shared<const std::string>(batch)});
  }
  v1::User ada;
  ada.set_name("ada");
  ada.add_credentials();
  SecurityMetadata applied;
  applied.users.Edit().Put(ada);
  return SecurityBeforeReplay(applied, raft::RaftLog::Recover(entries).value(), LogIndex());
}

std::string BatchThatRevokes(const std::string& id) {
  v1::MetadataBatch batch;
  batch.add_records()->mutable_revocation()->mutable_certificate()->set_id(id);
  return batch.SerializeAsString();
}

TEST(SecurityBeforeReplayTest, AddsLaterRevocationsAndKeepsTheUsers) {
  const SecurityMetadata rules = RulesBefore({BatchThatRevokes("a")});
  EXPECT_TRUE(rules.revocations->Contains("a"));
  EXPECT_NE(rules.users->Find("ada"), nullptr);
}

TEST(SecurityBeforeReplayTest, DropsTheUsersAfterAChangeOfAUserOrAnAcl) {
  v1::MetadataBatch of_user;
  of_user.add_records()->mutable_user();
  v1::MetadataBatch of_acl;
  of_acl.add_records()->mutable_acl();
  for (const v1::MetadataBatch& change : {of_user, of_acl}) {
    const SecurityMetadata rules =
        RulesBefore({BatchThatRevokes("a"), change.SerializeAsString(), BatchThatRevokes("b")});
    EXPECT_EQ(rules.revocations->size(), 2U);
    EXPECT_EQ(rules.users->Find("ada"), nullptr);
  }
}

TEST(SecurityBeforeReplayTest, AcceptsNoUserAndNoCertificateAfterAnUnreadableEntry) {
  const SecurityMetadata rules = RulesBefore({"\xff"});
  EXPECT_TRUE(rules.revocations->Contains("*"));
  EXPECT_EQ(rules.users->Find("ada"), nullptr);
}

}  // namespace
}  // namespace conclave::controller
