#include "raft/node/address_book.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "raft/core/admission.h"

namespace conclave::raft {
namespace {

using Addresses = std::vector<std::string>;

const ReplicaKey kVoter{NodeId(2), DirectoryId::FromRandom(2, 1)};
const ReplicaKey kNewDisk{NodeId(2), DirectoryId::FromRandom(2, 2)};

class AddressBookTest : public testing::Test {
 protected:
  AddressBookTest() { book_.SetOwn("own"); }

  void Hear(const ReplicaKey& from, const std::string& announced,
            const std::string& reached_at = "") {
    v1::RaftMessage message;
    *message.mutable_from() = ToProto(from);
    message.set_endpoint(announced);
    message.set_sent_to("own");
    message.set_reached_at(reached_at);
    book_.Learn(message, now_);
  }
  Addresses Route(const ReplicaKey& to) {
    sent_.Clear();
    *sent_.mutable_to() = ToProto(to);
    return book_.Route(sent_, *VoterSet::Of({{kVoter, "stored"}}), now_);
  }

  AddressBook book_{{{NodeId(2), "configured"}, {NodeId(2), "own"}}, Duration::Seconds(1)};
  MonotonicTime now_;
  v1::RaftMessage sent_;
};

TEST_F(AddressBookTest, TriesAllAddressesWhileNoneIsConfirmed) {
  Hear(kVoter, "announced");
  EXPECT_EQ(Route(kVoter), (Addresses{"announced", "configured", "stored"}));
  Hear(kVoter, "announced", "announced");
  Hear(kVoter, "announced", "stored");
  EXPECT_EQ(Route(kVoter), Addresses{"announced"});
  now_ = now_ + Duration::Seconds(1);
  EXPECT_EQ(Route(kVoter), (Addresses{"announced", "configured", "stored"}));
}

TEST_F(AddressBookTest, AWrongAnnouncementDoesNotReplaceAnAddressThatWorks) {
  Hear(kVoter, "wrong", "stored");
  EXPECT_EQ(Route(kVoter), (Addresses{"stored", "wrong"}));
  EXPECT_EQ(book_.BestAddress(kVoter, VoterSet()), "stored");
}

TEST_F(AddressBookTest, TwoDirectoriesOfOneNodeHaveTheirOwnAddresses) {
  Hear(kNewDisk, "new", "new");
  EXPECT_EQ(Route(kNewDisk), Addresses{"new"});
  EXPECT_EQ(Route(kVoter), (Addresses{"configured", "stored"}));
  EXPECT_EQ(Route({NodeId(2), DirectoryId()}), (Addresses{"configured", "new", "stored"}));
}

TEST_F(AddressBookTest, ConfirmsEachMessageOnlyOnce) {
  Hear(kVoter, "announced");
  Route(kVoter);
  EXPECT_EQ(sent_.reached_at(), "own");
  Route(kVoter);
  EXPECT_EQ(sent_.reached_at(), "");
}

TEST_F(AddressBookTest, ForgetsThePeerThatIsSilentLongest) {
  Hear(kVoter, "announced");
  now_ = now_ + Duration::Seconds(1);
  for (uint64_t i = 0; i < AddressBook::kMaxPeers; ++i)
    Hear({NodeId(3), DirectoryId::FromRandom(3, i)}, "other");
  EXPECT_EQ(Route(kVoter), (Addresses{"configured", "stored"}));
}

}  // namespace
}  // namespace conclave::raft
