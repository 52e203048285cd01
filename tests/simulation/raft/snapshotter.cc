#include "tests/simulation/raft/snapshotter.h"

#include <algorithm>
#include <memory>
#include <string>

namespace conclave::raft::sim {

Snapshotter::Snapshotter(World& world, const Swarm& swarm, int number, const Random& random)
    : world_(world),
      swarm_(swarm),
      node_(world.node(number)),
      random_(random.Fork("snapshots " + std::to_string(number))) {}

MonotonicTime Snapshotter::Within(Duration longest) {
  return world_.now() + Duration::Nanoseconds(random_.Between(0, longest.nanoseconds()));
}

void Snapshotter::Schedule() {
  if (swarm_.between_snapshots == Duration::Infinite()) return;
  world_.At(Within(swarm_.between_snapshots * 2), [this] { Capture(); });
}

void Snapshotter::Capture() {
  if (!node_.core || node_.state.applied() <= node_.core->snapshot_index()) return Schedule();
  // During the recovery, a new snapshot must not hide that the transfer of an earlier one is stuck.
  if (world_.is_healed() && !node_.core->PeerNeedsNewerSnapshot()) return Schedule();
  const Snapshot snapshot{
      node_.core->log().PrefixThrough(node_.state.applied()),
      std::make_shared<const std::string>(node_.state.Serialize(swarm_.snapshot_bytes))};
  const uint64_t incarnation = node_.incarnation;
  const MonotonicTime synced = std::max(Within(swarm_.snapshot_sync_max), node_.stalled_until);
  world_.At(synced, [=, this] { Sync(snapshot, incarnation); });
  const bool early = world_.fault() == DriverFault::kCutBeforeSnapshotSync;
  world_.At(early ? world_.now() : synced + swarm_.sync_max,
            [=, this] { Report(snapshot, incarnation); });
}

void Snapshotter::Sync(const Snapshot& snapshot, uint64_t incarnation) {
  if (!node_.core || node_.incarnation != incarnation) {
    ++world_.counters().snapshots_lost;
    return;
  }
  node_.disk.SaveSnapshot(snapshot);
  ++world_.counters().snapshots_saved;
  world_.WriteTrace(ToString(node_.key().node) + " has saved snapshot " +
                    ToString(snapshot.index()));
}

void Snapshotter::Report(const Snapshot& snapshot, uint64_t incarnation) {
  if (node_.incarnation != incarnation) return Schedule();
  if (node_.paused_until > world_.now()) {
    return world_.At(node_.paused_until, [=, this] { Report(snapshot, incarnation); });
  }
  world_.Call(node_.number, [&](RaftCore& core) { core.SnapshotSaved(snapshot, world_.now()); });
  Schedule();
}

}  // namespace conclave::raft::sim
