#include "tests/simulation/raft/administrator.h"

#include <string>

namespace conclave::raft::sim {
namespace {

constexpr Duration kPollInterval = Duration::Milliseconds(40);

}  // namespace

Administrator::Administrator(World& world, const Swarm& swarm, const Random& random)
    : world_(world), swarm_(swarm), random_(random.Fork("administrator")) {}

void Administrator::Start() {
  if (swarm_.changes_voters() || swarm_.between_transfers != Duration::Infinite()) Poll();
}

bool Administrator::IsDone(const RaftCore& leader) const { return !change_ && !FindRepair(leader); }

void Administrator::Poll() {
  // Requests also reach nodes that only believe that they lead.
  for (int number = 0; number < world_.nodes(); ++number) {
    if (!world_.IsUp(number) || world_.node(number).core->role() != Role::kLeader) continue;
    world_.Call(number, [this](RaftCore& leader) { Administer(leader); });
  }
  world_.At(world_.now() + kPollInterval, [this] { Poll(); });
}

bool Administrator::IsDue(Duration mean) {
  return !world_.is_healed() && mean != Duration::Infinite() &&
         random_.Chance(kPollInterval.seconds() / mean.seconds());
}

void Administrator::Administer(RaftCore& leader) {
  if (IsDue(swarm_.between_voter_changes) || (world_.is_healed() && !change_)) {
    change_ = FindRepair(leader);
    if (!change_ && !world_.is_healed()) change_ = DrawChange(leader.log().voters());
    requested_at_ = world_.now();
  }
  if (change_) ContinueChange(leader);
  if (IsDue(swarm_.between_unguarded_changes)) {
    for (int64_t i = random_.Between(1, 4); i > 0; --i) ProposeUnguarded(leader);
  }
  if (IsDue(swarm_.between_address_changes)) ChangeAddress(leader);
  if (IsDue(swarm_.between_transfers) &&
      leader.TransferLeadership(DrawNode().key(), world_.now()).ok()) {
    ++world_.counters().transfers;
  }
}

const SimNode& Administrator::DrawNode() {
  return world_.node(static_cast<int>(random_.Between(0, world_.nodes() - 1)));
}

VoterChange Administrator::DrawChange(const VoterSet& voters) {
  VoterChange change;
  for (int64_t i = random_.Between(1, 2); i > 0; --i) {
    const ReplicaKey& key = DrawNode().key();
    (voters.Contains(key) ? change.remove : change.add) = key;
  }
  return change;
}

// Returns the change that replaces a lost disk with the new disk of the same node.
std::optional<VoterChange> Administrator::FindRepair(const RaftCore& leader) const {
  if (!swarm_.changes_voters()) return std::nullopt;
  for (const VoterSet::Member& voter : leader.log().voters().members()) {
    const ReplicaKey& current = world_.node(voter.key.node.value() - 1).key();
    if (current != voter.key && CanCatchUp(current, leader)) return VoterChange{current, voter.key};
  }
  return std::nullopt;
}

bool Administrator::CanCatchUp(const ReplicaKey& replica, const RaftCore& leader) const {
  const SimNode& node = world_.node(replica.node.value() - 1);
  return node.key() == replica && !node.WaitsForNextElection(leader);
}

void Administrator::ContinueChange(RaftCore& leader) {
  const auto step = NextVoterStep(leader.GetStatus(), *change_, requested_at_);
  if (!step.ok() || (change_->add && !CanCatchUp(*change_->add, leader))) return change_.reset();
  if (step->voters) Propose(leader, *step->voters);
  if (!step->waiting_for.empty()) return;
  ++world_.counters().voter_changes;
  if (change_->add && change_->remove && change_->add->node == change_->remove->node)
    ++world_.counters().replaced_disks;
  change_.reset();
}

// Adds or removes any node without NextVoterStep(). The core alone must keep this safe.
void Administrator::ProposeUnguarded(RaftCore& leader) {
  VoterSet voters = leader.log().voters();
  const SimNode& node = DrawNode();
  if (!voters.changed() && random_.Chance(0.5)) {
    voters = voters.MarkedAsChanged();
  } else if (voters.Contains(node.key()) && voters.size() > 1) {
    voters = voters.Without(node.key().node);
  } else {
    voters = voters.With({node.key(), node.config.endpoint});
  }
  if (Propose(leader, voters)) ++world_.counters().unguarded_changes;
}

void Administrator::ChangeAddress(RaftCore& leader) {
  const VoterSet& voters = leader.log().voters();
  const ReplicaKey key = voters.members()[random_.Below(voters.size())].key;
  const std::string address = "moved:" + std::to_string(random_.Below(65'536));
  if (Propose(leader, voters.With({key, address}))) ++world_.counters().address_changes;
}

bool Administrator::Propose(RaftCore& leader, const VoterSet& voters) {
  if (!world_.budget().MayPropose(voters)) return false;
  const auto position = leader.ProposeVoters(voters, world_.now());
  if (!position.ok()) return false;
  world_.budget().OnProposed(*position, voters);
  if (!voters.Contains(leader.self())) ++world_.counters().removed_leaders;
  std::string line = ToString(leader.self().node) + " proposes at index " +
                     ToString(position->index) +
                     (voters.changed() ? " the voters" : " the founding voters");
  for (const VoterSet::Member& voter : voters.members()) line += " " + ToString(voter.key.node);
  world_.WriteTrace(line);
  return true;
}

}  // namespace conclave::raft::sim
