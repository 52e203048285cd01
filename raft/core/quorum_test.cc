#include "raft/core/quorum.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

#include "common/base/random/random.h"

namespace conclave::raft {
namespace {

// The definition of a majority: more than half of the values are at least `value`.
bool AMajorityHas(const std::vector<int>& values, int value) {
  size_t have = 0;
  for (int v : values) have += v >= value ? 1 : 0;
  return have * 2 > values.size();
}

TEST(QuorumTest, ReachedByMajorityAgreesWithItsDefinition) {
  Random random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::vector<int> values(1 + random.Below(9));
    for (int& v : values) v = static_cast<int>(random.Below(6));
    int naive = 0;
    for (int candidate = 0; candidate <= 6; ++candidate) {
      if (AMajorityHas(values, candidate)) naive = candidate;
    }
    ASSERT_EQ(ReachedByMajority(values), naive);
  }
}

// Tries every way in which the remaining voters could still vote.
VoteResult NaiveVoteResult(size_t voters, size_t granted, size_t refused) {
  bool can_win = false, can_lose = false;
  for (size_t more = 0; more <= voters - granted - refused; ++more) {
    ((granted + more) * 2 > voters ? can_win : can_lose) = true;
  }
  if (!can_win) return VoteResult::kLost;
  return can_lose ? VoteResult::kPending : VoteResult::kWon;
}

TEST(QuorumTest, CountVotesAgreesWithTryingAllRemainingVotes) {
  for (size_t voters = 1; voters <= 9; ++voters) {
    for (size_t granted = 0; granted <= voters; ++granted) {
      for (size_t refused = 0; granted + refused <= voters; ++refused) {
        EXPECT_EQ(CountVotes(voters, granted, 0, refused),
                  NaiveVoteResult(voters, granted, refused))
            << granted << " for, " << refused << " against, of " << voters;
      }
    }
  }
}

// A majority has stored something, then one voter of it loses its disk and joins again. Every
// quorum with this voter must contain another voter of that majority.
TEST(QuorumTest, AQuorumWithAJoiningVoterHasAnEstablishedVoterOfEachEarlierMajority) {
  for (size_t voters = 2; voters <= 7; ++voters) {
    for (uint32_t stored = 0; stored < 1U << voters; ++stored) {
      if (static_cast<size_t>(std::popcount(stored)) < MajorityOf(voters)) continue;
      // The first voter is the one that loses its disk.
      if ((stored & 1) == 0) continue;
      for (uint32_t granted = 1; granted < 1U << voters; granted += 2) {
        const size_t established = static_cast<size_t>(std::popcount(granted)) - 1;
        if (CountVotes(voters, established, 1, 0) != VoteResult::kWon) continue;
        EXPECT_NE(stored & granted & ~1U, 0U) << voters << " voters";
      }
    }
  }
}

TEST(QuorumTest, ReachedByQuorumAgreesWithCountVotes) {
  Random random(3);
  for (int round = 0; round < 20'000; ++round) {
    VoterValues<uint64_t> values;
    const size_t voters = 1 + random.Below(7);
    for (size_t i = 0; i < voters; ++i) values.Add(random.Chance(0.3), random.Below(6));
    const auto count = [](const std::vector<uint64_t>& some, uint64_t least) {
      return static_cast<size_t>(
          std::count_if(some.begin(), some.end(), [&](uint64_t v) { return v >= least; }));
    };
    uint64_t naive = 0;
    for (uint64_t candidate = 1; candidate <= 6; ++candidate) {
      if (CountVotes(voters, count(values.established, candidate), count(values.joining, candidate),
                     0) == VoteResult::kWon) {
        naive = candidate;
      }
    }
    ASSERT_EQ(ReachedByQuorum(values), naive);
  }
}

}  // namespace
}  // namespace conclave::raft
