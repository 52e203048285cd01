#include "tests/simulation/controllers/upgrade_workload.h"

#include "common/base/error/error.h"
#include "common/data/identity/stored_level.h"

namespace conclave::control_sim {

Release UpgradeWorkload::ReleaseWith(FeatureLevel highest_level) {
  const Release real = ThisRelease();
  return {real.version + "+" + std::to_string(highest_level), real.lowest_level, highest_level};
}

void UpgradeWorkload::Start() {
  plane_.LetFailIf(
      [this](int node, const absl::Status& why) { return UpgradeOutsider(node, why); });
  Schedule();
}

bool UpgradeWorkload::IsMember(int node) const {
  for (int controller = 0; controller < ControlPlane::kControllers; ++controller) {
    if (!plane_.IsUp(controller)) continue;
    const MetadataImage& image = plane_.ImageOf(controller);
    if (image.required_level() < new_.highest_level) continue;
    if (image.FindBroker(BrokerId(node)) != nullptr ||
        plane_.RaftOf(controller)
            .log()
            .voters()
            .Contains({NodeId(node), plane_.DirectoryIdOf(node)}))
      return true;
  }
  return false;
}

bool UpgradeWorkload::UpgradeOutsider(int node, const absl::Status& why_ended) {
  if (ErrorCodeOf(why_ended) != v1::UNSUPPORTED_VERSION || plane_.InstalledOn(node) != old_ ||
      IsMember(node))
    return false;
  ++counters_.outsiders;
  may_go_back_ = false;
  plane_.Install(node, new_);
  plane_.scheduler().After(Duration::Seconds(1), [this, node] {
    if (!plane_.IsUp(node)) plane_.Start(node);
  });
  return true;
}

void UpgradeWorkload::Schedule() {
  plane_.scheduler().After(Duration::Milliseconds(random_.Between(100, 3'000)), [this] {
    if (is_raised_) return;
    Act();
    Schedule();
  });
}

void UpgradeWorkload::Act() {
  if (is_finishing_ || random_.Chance(0.35)) return Raise();
  const auto first = static_cast<int>(random_.Below(static_cast<uint64_t>(plane_.nodes())));
  const bool goes_back = may_go_back_ && !is_asking_ && random_.Chance(0.2);
  const Release release = goes_back ? old_ : new_;
  for (int i = 0; i < plane_.nodes(); ++i) {
    const int node = (first + i) % plane_.nodes();
    if (plane_.InstalledOn(node) != release) return Replace(node, release);
  }
}

void UpgradeWorkload::Finish() {
  is_finishing_ = true;
  for (int node = 0; node < plane_.nodes(); ++node) {
    if (plane_.InstalledOn(node) != new_) Replace(node, new_);
  }
}

void UpgradeWorkload::Replace(int node, const Release& release) {
  plane_.WriteTrace("install " + release.version + " on " + ControlPlane::NameOf(node));
  ++(release == new_ ? counters_.upgraded : counters_.taken_back);
  plane_.Install(node, release);
  if (!plane_.IsUp(node)) return;
  plane_.Kill(node);
  plane_.Start(node);
}

void UpgradeWorkload::Raise() {
  if (std::exchange(is_asking_, true)) return;
  v1::UpgradeClusterRequest request;
  request.set_feature_level(new_.highest_level);
  plane_.admin_client().UpgradeCluster(
      request, [this, sent = plane_.scheduler().now()](
                   const absl::StatusOr<v1::UpgradeClusterResponse>& response) {
        is_asking_ = false;
        // After this time the client has sent the request twice, and the first one may still
        // arrive.
        const bool is_certain =
            response.ok() && plane_.scheduler().now() - sent < Duration::Seconds(3);
        if (!is_certain || response->required_level() == new_.highest_level) may_go_back_ = false;
        if (!response.ok()) return;
        plane_.WriteTrace("the feature level is " + std::to_string(response->feature_level()));
        if (response->required_level() < new_.highest_level) ++counters_.refused;
        is_raised_ = response->feature_level() == new_.highest_level;
        if (is_raised_) CheckOldProgramIsRefused();
      });
}

// A disk that has been replaced since the last step stores the level before its replicas get roles.
void UpgradeWorkload::CheckOldProgramIsRefused() {
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    if (!plane_.IsUp(node)) continue;
    for (broker::ReplicaManager* shard : plane_.ShardsOf(node)) {
      shard->partitions().ForEachReplica([&](const broker::Replica& replica) {
        if (replica.leader() == nullptr && replica.follower() == nullptr) return;
        const SimDisk& disk =
            plane_.DisksOf(node)[static_cast<size_t>(plane_.DiskWith(node, replica))];
        if (ReadStoredLevel(*disk.fs, disk.path, old_).ok())
          plane_.Break("the old program can start on " + disk.path + " of " +
                       ControlPlane::NameOf(node));
      });
    }
  }
}

}  // namespace conclave::control_sim
