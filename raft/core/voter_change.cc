#include "raft/core/voter_change.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "raft/core/quorum.h"

namespace conclave::raft {
namespace {

constexpr char kBeingCommitted[] = "a change of the voters is being committed";

absl::Status Refused(std::string why) {
  return MakeError(v1::INCONSISTENT_VOTER_SET, std::move(why));
}

std::string NameOf(const ReplicaKey& key) { return absl::StrCat("controller ", key.node.value()); }

const PeerStatus* FindPeer(const Status& leader, const ReplicaKey& key) {
  const auto peer = std::ranges::find(leader.peers, key, &PeerStatus::key);
  return peer == leader.peers.end() ? nullptr : &*peer;
}

bool IsReachable(const Status& leader, const ReplicaKey& key) {
  const PeerStatus* peer = FindPeer(leader, key);
  return key == leader.self || (peer != nullptr && peer->state != PeerState::kUnreachable);
}

bool IsWorking(const Status& leader, const ReplicaKey& key, MonotonicTime since) {
  const PeerStatus* peer = FindPeer(leader, key);
  return key == leader.self ||
         (peer != nullptr && peer->state == PeerState::kInSync && peer->last_contact >= since);
}

bool HasWorkingMajority(const Status& leader, const VoterSet& voters, MonotonicTime since) {
  const auto working = std::ranges::count_if(voters.members(), [&](const VoterSet::Member& member) {
    return IsWorking(leader, member.key, since);
  });
  return static_cast<size_t>(working) >= MajorityOf(voters.size());
}

// Returns the step towards `target`, which differs from the current voters by one voter.
absl::StatusOr<VoterStep> StepTo(const Status& leader, const VoterSet& target,
                                 MonotonicTime since) {
  std::vector<std::string> unreachable;
  for (const VoterSet::Member& member : target.members()) {
    if (!IsReachable(leader, member.key)) unreachable.push_back(NameOf(member.key));
  }
  const size_t majority = MajorityOf(target.size());
  if (target.size() - unreachable.size() < majority) {
    return Refused(absl::StrCat("the quorum would stop, because it would need ", majority, " of ",
                                target.size(),
                                " voters. First start or remove those that do not answer: ",
                                absl::StrJoin(unreachable, ", ")));
  }
  if (!HasWorkingMajority(leader, target, since))
    return VoterStep{"too few of the remaining voters are in sync"};
  if (leader.voters.changed()) return VoterStep{kBeingCommitted, target};
  // A founding voter that is still joining could never take part afterwards.
  for (const PeerStatus& peer : leader.peers) {
    if (!target.Contains(peer.key) || peer.state == PeerState::kUnreachable) continue;
    if (peer.state != PeerState::kInSync)
      return VoterStep{NameOf(peer.key) + " is still copying the metadata"};
  }
  // The founding voters must commit the mark, and the joining ones do not count for it.
  if (!HasWorkingMajority(leader, leader.voters, since))
    return VoterStep{"too few of the current voters are in sync"};
  return VoterStep{kBeingCommitted, leader.voters.MarkedAsChanged()};
}

absl::StatusOr<VoterStep> RemovalStep(const Status& leader, const ReplicaKey& key,
                                      MonotonicTime since) {
  if (leader.voters.size() == 1) {
    return Refused(NameOf(key) + " is the only voter. First add a controller with another node id");
  }
  return StepTo(leader, leader.voters.Without(key.node), since);
}

size_t CountMissing(const VoterSet& voters, const VoterSet& in) {
  return static_cast<size_t>(std::ranges::count_if(
      voters.members(), [&](const VoterSet::Member& member) { return !in.Contains(member.key); }));
}

}  // namespace

absl::StatusOr<VoterStep> NextVoterStep(const Status& leader, const VoterChange& change,
                                        MonotonicTime since) {
  if (change.add == change.remove) {
    return Refused(
        "the request must name a controller to add, one to remove, or two different ones");
  }
  if (!leader.leader_serves || !leader.voters_committed) return VoterStep{kBeingCommitted};
  const bool adds = change.add && !leader.voters.Contains(*change.add);
  const bool removes = change.remove && leader.voters.Contains(*change.remove);
  if (!adds) return removes ? RemovalStep(leader, *change.remove, since) : VoterStep();

  const ReplicaKey& added = *change.add;
  // A removed leader is about to resign. Its successor can add it again.
  if (added == leader.self) return VoterStep{"the leadership of the quorum is changing"};
  const VoterSet::Member* same_node = leader.voters.Find(added.node);
  if (same_node != nullptr && same_node->key != change.remove) {
    return Refused(
        absl::StrCat(NameOf(added), " is a voter already, with the directory ",
                     same_node->key.directory.ToString(),
                     ". To use the new directory instead, run 'conclave quorum replace-voter ",
                     added.node.value(), "'"));
  }
  if (!IsReachable(leader, added))
    return VoterStep{"the new " + NameOf(added) + " does not answer the active controller"};
  if (!IsWorking(leader, added, since))
    return VoterStep{"the new " + NameOf(added) + " is still copying the metadata"};
  // A dead voter leaves first, because it would only raise the size of the majority.
  if (removes && (same_node != nullptr || !IsReachable(leader, *change.remove))) {
    return RemovalStep(leader, *change.remove, since);
  }
  return StepTo(leader, leader.voters.With({added, FindPeer(leader, added)->endpoint}), since);
}

absl::Status CheckSuccession(const VoterSet& before, const VoterSet& after) {
  const size_t differences = CountMissing(before, after) + CountMissing(after, before);
  if (after.empty() || differences > 1) return Refused("a change may add or remove only one voter");
  if (before.changed() ? !after.changed() : differences > 0) {
    return Refused("the voters must be marked as changed before the first change, and stay so");
  }
  return absl::OkStatus();
}

}  // namespace conclave::raft
