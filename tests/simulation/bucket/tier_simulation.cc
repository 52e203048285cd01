#include "tests/simulation/bucket/tier_simulation.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

#include "broker/bucket/format/object_name.h"
#include "broker/bucket/garbage_sweep.h"
#include "broker/bucket/manifest.h"
#include "broker/bucket/previous_owner_objects.h"
#include "broker/bucket/root_search.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

constexpr int kSteps = 80;

}  // namespace

absl::Status TierSimulation::Run() {
  clusters_.push_back({world_.owner, world_.authority, {v1::TierPointer()}});
  Elect(clusters_.back());
  for (int step = 0; step < kSteps; ++step) {
    world_.source.Grow(3, world_.clock.WallNow());
    InjectFault();
    world_.scheduler.RunFor(Duration::Milliseconds(world_.random.Between(0, 4'000)));
    RETURN_IF_ERROR(CheckSafety());
  }
  return CheckRest();
}

Future<bool> TierSimulation::Sleep(Duration longest) {
  const Future<bool>::Promise promise;
  world_.executor.PostAfter(Duration::Nanoseconds(world_.random.Between(0, longest.nanoseconds())),
                            [promise] { promise.Set(true); });
  return promise.future();
}

Future<absl::Status> TierSimulation::SendCommit(Cluster& cluster, TierCommit commit) {
  co_await Sleep(Duration::Milliseconds(500));
  if (!has_faults_ || world_.random.Chance(0.7)) co_return ApplyCommit(cluster, commit);
  if (world_.random.Chance(0.7)) {
    Sleep(Duration::Seconds(10)).Then([this, &cluster, commit](bool) {
      ApplyCommit(cluster, commit).IgnoreError();
    });
  }
  co_return MakeError(v1::REQUEST_TIMED_OUT, "the controller has not answered");
}

absl::Status TierSimulation::ApplyCommit(Cluster& cluster, const TierCommit& commit) {
  RETURN_IF_ERROR(CheckTierCommit(commit, cluster.authority, cluster.pointers.back()));
  for (Cluster& later : clusters_) {
    if (later.authority.owner > cluster.authority.owner)
      later.promised_end = std::max(later.promised_end, commit.pointer.end());
  }
  cluster.pointers.push_back(commit.pointer);
  ++commits_;
  return absl::OkStatus();
}

// The writer ignores errors, because the checks notice if it makes no progress.
Future<bool> TierSimulation::KeepWriting(TierWriter& writer) {
  for (;;) {
    co_await Sleep(Duration::Seconds(2));
    if (!(co_await writer.Prepare()).ok()) continue;
    const Offset end(writer.pointer().end());
    if (has_faults_ && world_.random.Chance(0.2)) {
      (co_await writer.Expire(RandomRetention(writer.pointer()))).IgnoreError();
    } else if (end < world_.source.end()) {
      (co_await writer.Append(
           world_.source.UploadFrom(end, static_cast<int>(world_.random.Between(1, 8)))))
          .IgnoreError();
    }
  }
}

Future<bool> TierSimulation::KeepSweeping(Cluster& cluster) {
  GarbageSweep sweep(world_.client, cluster.owner);
  for (;;) {
    co_await Sleep(Duration::Seconds(5));
    const size_t age = std::min<size_t>(world_.random.Below(3), cluster.pointers.size() - 1);
    const Manifest manifest(world_.cache, world_.partition,
                            cluster.pointers.rbegin()[static_cast<std::ptrdiff_t>(age)]);
    (co_await sweep.SweepPartition(manifest, world_.random.Chance(0.5)
                                                 ? GarbageSweep::Scope::kAll
                                                 : GarbageSweep::Scope::kExpired))
        .IgnoreError();
  }
}

Retention TierSimulation::RandomRetention(const v1::TierPointer& pointer) {
  Random& random = world_.random;
  if (random.Chance(0.05))
    return {.log_start = Offset(random.Between(0, world_.source.end().value()))};
  if (random.Chance(0.5))
    return {.kept_bytes = pointer.record_bytes() - random.Below(1 + pointer.record_bytes() / 4)};
  return {.older_than = WallTime::FromUnixMillis(world_.clock.WallNow().unix_millis() -
                                                 random.Between(20'000, 200'000))};
}

void TierSimulation::Elect(Cluster& cluster) {
  if (world_.random.Chance(0.3)) {
    ++cluster.authority.broker_epoch;
  } else {
    ++cluster.authority.leader_epoch;
    // The new leader may have registered before the old one.
    cluster.authority.broker_epoch = BrokerEpoch(world_.random.Between(1, 100));
  }
  world_.authority = cluster.authority;
  world_.pointer = cluster.pointers.back();
  leaders_.push_back({world_.NewWriter(
      [this, &cluster](TierCommit commit) { return SendCommit(cluster, std::move(commit)); })});
  leaders_.back().work.push_back(KeepWriting(leaders_.back().writer));
  leaders_.back().work.push_back(KeepSweeping(cluster));
  if (leaders_.size() > 4) leaders_.pop_front();
}

void TierSimulation::Restore() {
  const Cluster& old = clusters_.back();
  Cluster restored = {old.owner,
                      {old.authority.owner + 1, LeaderEpoch(), BrokerEpoch()},
                      {old.pointers[world_.random.Below(old.pointers.size())]}};
  ++restored.owner.number;
  restored.promised_end = std::max(old.promised_end, old.pointers.back().end());
  while (!world_.Wait(bucket::ClaimBucket(world_.client, restored.owner)).ok()) continue;
  clusters_.push_back(restored);
  // The old cluster has time to expire and to sweep before the new one reads the bucket.
  world_.scheduler.RunFor(Duration::Seconds(world_.random.Between(0, 10)));
  Elect(clusters_.back());
}

void TierSimulation::InjectFault() {
  Random& random = world_.random;
  if (random.Chance(0.15)) Elect(clusters_.back());
  if (random.Chance(0.03) && clusters_.size() > 1) Elect(*std::prev(clusters_.end(), 2));
  if (random.Chance(0.02)) Restore();
  if (!random.Chance(0.1)) return;
  const double rate = random.Chance(0.1) ? 0.7 : 0.1 * static_cast<double>(random.Below(3));
  world_.store.SetFaults({.throttled = rate / 2,
                          .lost_answer = rate,
                          .late = rate,
                          .flipped_bit = rate / 4,
                          .longest_lateness = Duration::Seconds(random.Between(1, 60)),
                          .longest_delay = Duration::Milliseconds(random.Between(1, 200))});
}

absl::Status TierSimulation::CheckSafety() {
  const Cluster& cluster = clusters_.back();
  const v1::TierPointer& committed = cluster.pointers.back();
  const bool is_own = committed.owner() == cluster.authority.owner;
  if (is_own && committed.end() < cluster.promised_end)
    return absl::DataLossError("the new owner lacks records of an earlier one");
  if (is_own) RETURN_IF_ERROR(world_.Compare(committed));
  bucket::BucketWorld copy;
  copy.store.objects() = world_.store.objects();
  ASSIGN_OR_RETURN(const std::optional<FoundRoot> newest,
                   copy.Wait(FindNewestRoot(copy.client, world_.partition)));
  const v1::TierPointer found = newest ? newest->pointer : v1::TierPointer();
  if (found.end() < std::max(cluster.promised_end, is_own ? committed.end() : 0))
    return absl::DataLossError("the newest root lacks committed records");
  return world_.Compare(found);
}

absl::Status TierSimulation::CheckRest() {
  has_faults_ = false;
  world_.store.SetFaults({});
  leaders_.clear();
  // The late requests arrive first. The commits after them make all orphans older than the pointer.
  world_.scheduler.RunFor(Duration::Seconds(600));
  world_.source.Grow(20, world_.clock.WallNow());
  Cluster& cluster = clusters_.back();
  Elect(cluster);
  world_.scheduler.RunFor(Duration::Seconds(600));
  RETURN_IF_ERROR(CheckSafety());
  if (cluster.pointers.back().end() != world_.source.end().value())
    return absl::InternalError("the tier has not got the whole log");
  const Manifest manifest(world_.cache, world_.partition, cluster.pointers.back());
  ASSIGN_OR_RETURN(const auto roots,
                   world_.Wait(ListNames(world_.client, world_.partition, ObjectKind::kRoot)));
  const PreviousOwnerObjects earlier(roots, manifest.pointer());
  for (const ObjectKind kind : {ObjectKind::kRoot, ObjectKind::kPage, ObjectKind::kRecords}) {
    for (const std::string& key : world_.Keys(kind)) {
      const ObjectName name = *ObjectName::Parse(key.substr(FolderOf(world_.partition).size() + 1));
      ASSIGN_OR_RETURN(const bool is_used, world_.Wait(manifest.Uses(name)));
      if (!is_used && !earlier.MustKeep(name))
        return absl::InternalError("the sweep has left " + key);
    }
  }
  return absl::OkStatus();
}

}  // namespace conclave::bucket
