#ifndef CONCLAVE_RAFT_CORE_QUORUM_H_
#define CONCLAVE_RAFT_CORE_QUORUM_H_

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

// Calculates majorities. Pure functions.
//
// Raft is safe because any two majorities have a voter in common, and this voter remembers its
// votes and acknowledgements. A voter whose disk was lost and formatted again has forgotten them.
// Until it has caught up with the log it is a *joining* voter; all others are *established*.
//
// A majority of n voters therefore counts only if at least ceil(n / 2) of them are established.
// After the loss of one disk, such a quorum still has an established voter in common with every
// earlier majority. The only exception is a new cluster: if a majority of the voters are joining,
// they form a quorum by themselves.
//
// These rules apply only to the initial voters. Majorities of two different voter sets may have
// just one voter in common, so joining voters do not count at all once the set has changed.
namespace conclave::raft {

// Returns how many of `voters` are a majority.
constexpr size_t MajorityOf(size_t voters) { return voters / 2 + 1; }

// Returns how many voters of a majority must be established, which means that they have caught up
// since their disk was formatted. `voters` is the total number of voters.
constexpr size_t MinEstablished(size_t voters) { return (voters + 1) / 2; }

// Returns the greatest value that at least `count` of `values` have reached, or T() if there are
// fewer values.
template <typename T>
T ReachedBy(std::vector<T> values, size_t count) {
  if (values.size() < count) return T();
  const auto at = values.begin() + static_cast<std::ptrdiff_t>(count - 1);
  std::nth_element(values.begin(), at, values.end(), std::greater<T>());
  return *at;
}

// Returns the greatest value that a majority has reached. `values` has one value for each voter and
// must not be empty. Joining voters count like all others, which would be unsafe for log positions.
// Use this only for times, such as the last contact with a majority.
template <typename T>
T ReachedByMajority(std::vector<T> values) {
  const size_t majority = MajorityOf(values.size());
  return ReachedBy(std::move(values), majority);
}

// One value, such as a log index, for each voter. `joining` is for voters that are still catching
// up after their disk was formatted; `established` is for all other voters.
template <typename T>
struct VoterValues {
  std::vector<T> established;
  std::vector<T> joining;

  void Add(bool is_joining, T value) { (is_joining ? joining : established).push_back(value); }
};

// Returns the greatest value that a quorum has reached, or T() if there is none. Use this function
// for log positions and rounds of appends.
template <typename T>
T ReachedByQuorum(const VoterValues<T>& values) {
  std::vector<T> all = values.established;
  all.insert(all.end(), values.joining.begin(), values.joining.end());
  const size_t voters = all.size();
  return std::max(std::min(ReachedByMajority(std::move(all)),
                           ReachedBy(values.established, MinEstablished(voters))),
                  ReachedBy(values.joining, MajorityOf(voters)));
}

enum class VoteResult { kPending, kWon, kLost };

// Decides an election. `granted` counts the votes of established voters, `granted_joining` those of
// joining voters. The election is lost once so many voters have refused that the remaining voters
// cannot form a majority.
constexpr VoteResult CountVotes(size_t voters, size_t granted, size_t granted_joining,
                                size_t refused) {
  if (granted_joining >= MajorityOf(voters)) return VoteResult::kWon;
  if (granted + granted_joining >= MajorityOf(voters) && granted >= MinEstablished(voters)) {
    return VoteResult::kWon;
  }
  if (voters - refused < MajorityOf(voters)) return VoteResult::kLost;
  return VoteResult::kPending;
}

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_QUORUM_H_
