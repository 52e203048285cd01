#include "tests/simulation/controllers/quorum_workload.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::control_sim {

void QuorumWorkload::Schedule() {
  plane_.scheduler().After(Duration::Milliseconds(random_.Between(100, 3'000)), [this] {
    if (is_stopped_) return;
    IsComplete() ? Act() : Schedule();
  });
}

bool QuorumWorkload::IsComplete() const {
  if (plane_.Active() < 0) return false;
  for (int node = 0; node < ControlPlane::kControllers; ++node) {
    if (!plane_.IsUp(node) || plane_.RaftOf(node).lacks_snapshot()) return false;
  }
  return std::ranges::all_of(
      plane_.RaftOf(plane_.Active()).GetStatus().peers, [this](const raft::PeerStatus& peer) {
        return peer.observer || (peer.state == raft::PeerState::kInSync &&
                                 peer.last_contact > last_restart_ + Duration::Seconds(2));
      });
}

void QuorumWorkload::Act() {
  const int node = static_cast<int>(random_.Below(ControlPlane::kControllers));
  const uint64_t action = random_.Below(5);
  if (action == 0) return Replace(node, [this] { Schedule(); });
  if (action == 1) {
    v1::ChangeVotersRequest request;
    *request.mutable_remove() = IdOf(node);
    return ChangeVoters(request, [this, node] { Replace(node, [this] { Schedule(); }); });
  }
  // The first controller keeps its address, because a broker that is cut off must know one.
  if (action == 2 && node != 0) {
    ++counters_.moves;
    Restart(node, [&] { plane_.MoveController(node); });
  } else if (action == 3) {
    ++counters_.damages;
    Restart(node, [&] { plane_.DamageSnapshots(node, random_.Chance(0.5)); });
  } else {
    v1::TransferLeaderRequest request;
    request.set_node_id(node);
    plane_.admin_client().TransferLeader(request, [this](const auto& response) {
      if (response.ok()) ++counters_.transfers;
    });
  }
  Schedule();
}

void QuorumWorkload::Replace(int node, std::function<void()> done) {
  ++counters_.replacements;
  v1::ChangeVotersRequest request;
  *request.mutable_remove() = IdOf(node);
  Restart(node, [&] {
    plane_.WipeController(node);
    if (node != 0 && random_.Chance(0.5)) plane_.MoveController(node);
  });
  *request.mutable_add() = IdOf(node);
  ChangeVoters(request, std::move(done));
}

void QuorumWorkload::Restart(int node, const std::function<void()>& while_down) {
  if (plane_.IsUp(node)) plane_.Crash(node);
  while_down();
  plane_.Start(node);
  last_restart_ = plane_.scheduler().now();
}

v1::QuorumMemberId QuorumWorkload::IdOf(int node) const {
  v1::QuorumMemberId id;
  id.set_node_id(node);
  id.set_directory_id(plane_.DirectoryIdOf(node).ToBytes());
  return id;
}

void QuorumWorkload::ChangeVoters(const v1::ChangeVotersRequest& request,
                                  std::function<void()> done) {
  ++open_changes_;
  plane_.admin_client().ChangeVoters(request, [this, request,
                                               done = std::move(done)](const auto& response) {
    const std::string open = response.ok() ? response->waiting_for() : Describe(response.status());
    plane_.WriteTrace("change of the voters: " + (open.empty() ? "done" : open));
    plane_.scheduler().After(Duration::Milliseconds(20), [this, request, done, open] {
      --open_changes_;
      open.empty() ? done() : ChangeVoters(request, done);
    });
  });
}

}  // namespace conclave::control_sim
