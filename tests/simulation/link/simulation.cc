#include "tests/simulation/link/simulation.h"

#include <algorithm>
#include <deque>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/network/rpc/admin_methods.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "tests/simulation/cluster/removal_workload.h"
#include "tests/simulation/link/applications.h"
#include "tests/simulation/link/backup_check.h"
#include "tests/simulation/link/differing_tail.h"
#include "tests/simulation/link/link_operator.h"
#include "tests/simulation/link/record_checks.h"
#include "tests/simulation/link/site.h"
#include "tests/simulation/link/site_faults.h"
#include "tests/simulation/link/site_history.h"
#include "tests/simulation/link/two_sites.h"

namespace conclave::link_sim {
namespace {

using cluster_sim::Swarm;

constexpr char kEvents[] = "events";
constexpr char kTable[] = "table";
constexpr char kEarlyGroup[] = "early";
constexpr char kLateGroup[] = "late";

// The simulation of links uses only the cluster and the faults of a swarm.
Swarm DrawSite(const Random& random) {
  Swarm swarm = Swarm::Draw(random);
  swarm.cluster.release = ThisRelease();
  swarm.cluster.brokers = std::min(swarm.cluster.brokers, 4);
  swarm.cluster.spare_brokers = 0;
  swarm.cluster.balance.interval = Duration();
  swarm.cluster.retention_check_interval = Duration::Seconds(2);
  swarm.cluster.compaction.check_interval = Duration::Seconds(2);
  return swarm;
}

// The applications begin in the east, move to the west, and return.
class RoundTrip {
 public:
  RoundTrip(uint64_t seed, std::ostream* trace)
      : random_(seed), sites_(seed, of_east_.cluster, of_west_.cluster, trace) {}

  cluster_sim::RunResult Execute() {
    for (const auto step :
         {&RoundTrip::Prepare, &RoundTrip::CopyUnderFaults, &RoundTrip::TruncateCopy,
          &RoundTrip::TruncateSource, &RoundTrip::MoveToWest, &RoundTrip::TakeOver,
          &RoundTrip::ReturnToEast}) {
      if (sites_.violation().empty()) (this->*step)();
    }
    const SimScheduler& scheduler = sites_.scheduler();
    return {sites_.violation(), east_.coverage(), scheduler.events(),
            scheduler.now() - SimScheduler().now(), scheduler.trace_hash()};
  }

 private:
  void RunUpTo(int64_t seconds) {
    east_.cluster().RunFor(Duration::Milliseconds(random_.Between(0, seconds * 1'000)));
  }

  Applications& NewApplications(Site& site) {
    return applications_.emplace_back(site, absl::StrCat("machine-", applications_.size()));
  }

  void StartClients(Site& site) {
    clients_ = &NewApplications(site);
    clients_->StartProducers(transactors_);
    if (has_late_group_) clients_->StartGroup(kLateGroup);
  }

  // Each cluster gets faults with this probability.
  void BeginFaults(double chance, int64_t seconds) {
    const auto begin = [&](LinkOperator& link, const Swarm& swarm) {
      if (!random_.Chance(chance)) return;
      faults_.emplace_back(link, swarm, kEvents,
                           random_.Fork(absl::StrCat("faults ", faults_.size())),
                           Duration::Seconds(seconds));
    };
    begin(sites_.to_west(), of_east_);
    begin(sites_.to_east(), of_west_);
  }

  // Returns true if the simulation can continue.
  bool AwaitWhole() {
    east_.AwaitWhole();
    west_.AwaitWhole();
    return sites_.violation().empty();
  }

  void Prepare() {
    // DataInvariants lets a tiered topic delete records only if it has retention.bytes.
    east_.Check(east_.cluster().CreateTopic(
        kEvents, 2, 3, {{"segment.bytes", "3000"}, {"retention.bytes", "1000000000"}}));
    east_.Check(east_.cluster().CreateTopic(kTable, 1, 3,
                                            {{"cleanup.policy", "compact"},
                                             {"segment.bytes", "2000"},
                                             {"min.cleanable.dirty.ratio", "0.1"}}));
    if (!AwaitWhole()) return;
    StartClients(east_);
    if (random_.Chance(0.4)) removals_.Start(Duration::Seconds(4));
    RunUpTo(8);
    if (!of_west_.has_bucket) return;
    v1::SetBucketRequest bucket;
    bucket.set_url(ControlPlane::kBucketUrl);
    west_.Repeat(admin_methods::kSetBucket, bucket);
    v1::AlterConfigsRequest settings;
    (*settings.mutable_set())["bucket.upload.interval.ms"] = "2000";
    west_.Repeat(admin_methods::kAlterBrokerConfigs, settings);
  }

  void TierCopy() {
    v1::AlterConfigsRequest request;
    request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
    request.set_name(kEvents);
    request.set_allow_deletion(true);
    (*request.mutable_set())["remote.storage.enable"] = "true";
    (*request.mutable_set())["local.retention.bytes"] = "0";
    west_.Repeat(admin_methods::kAlterConfigs, request);
  }

  void GrowSource() {
    const auto has_partitions = [this](size_t count) {
      return east_.history().Places().size() == count;
    };
    v1::CreatePartitionsRequest partitions;
    partitions.set_topic(kEvents);
    partitions.set_partitions(3);
    east_.RepeatUntil(admin_methods::kCreatePartitions, partitions,
                      [&] { return has_partitions(4); });
    v1::CreateTopicsRequest topics;
    topics.add_topics()->set_name("new");
    topics.mutable_topics(0)->set_partitions(1);
    topics.mutable_topics(0)->set_replication_factor(3);
    east_.RepeatUntil(admin_methods::kCreateTopics, topics, [&] { return has_partitions(5); });
    east_.coverage().Count("sources that have grown");
  }

  void CopyUnderFaults() {
    LinkOperator& link = sites_.to_west();
    Applications& old_member = NewApplications(east_);
    Applications& new_member = NewApplications(west_);
    old_member.StartGroup(kEarlyGroup);
    BeginFaults(0.8, 25);
    RunUpTo(2);
    link.Create();
    if (of_west_.has_bucket) TierCopy();
    RunUpTo(8);
    if (random_.Chance(0.5)) GrowSource();
    RunUpTo(8);
    old_member.Stop();
    link.MoveGroup(kEarlyGroup);
    new_member.StartGroup(kEarlyGroup);
    AwaitWhole();
    removals_.Stop();
    link.AwaitCaughtUp();
    new_member.Stop();
    west_.coverage().Count("uploaded segments given up", west_.cluster().counters().given_up);
    // A lost disk would take the records with it that were set aside.
    of_east_.loses_disks = false;
  }

  void TruncateCopy() {
    if (of_west_.has_bucket || !random_.Chance(0.3) || !AwaitWhole()) return;
    ElectStaleReplica(west_, {kEvents, 0}, [] {});
    sites_.to_west().AwaitCaughtUp();
    west_.coverage().Count("unclean elections in the copy");
  }

  // A tiered copy cannot be rewound.
  void TruncateSource() {
    if (of_west_.has_bucket || !random_.Chance(0.5) || !AwaitWhole()) return;
    LinkOperator& link = sites_.to_west();
    const Place place{kEvents, 1};
    link.invariants().SetCause(place, v1::COPY_STATE_DIVERGED, true);
    // Often the link returns only when the source is longer than the copy again.
    const bool is_hidden = random_.Chance(0.7);
    Offset copied;
    ElectStaleReplica(east_, place, [&] {
      copied = west_.history().LogOf(place).end;
      if (is_hidden) link.Cut();
      const int leader = west_.cluster().LeaderOf(place.topic, place.partition);
      if (leader < 0 || random_.Chance(0.5)) return;
      west_.plane().Crash(leader);
      west_.plane().Start(leader);
    });
    east_.Await("the source does not grow", [&] {
      return east_.history().LogOf(place).end > copied ? "" : "the copy is longer";
    });
    AwaitDecided(east_, place, copied);
    east_.plane().wire().HealAll();
    if (!link.invariants().Difference(place, east_.history().DeletedBelow(place), copied).empty())
      link.AwaitState(place, v1::COPY_STATE_DIVERGED, "a truncation of the source goes unnoticed");
    BeginFaults(0.3, 8);
    link.AwaitCaughtUp();
    west_.Check(link.invariants().Difference(place, east_.history().DeletedBelow(place), copied));
    link.invariants().SetCause(place, v1::COPY_STATE_DIVERGED, false);
  }

  void MoveToWest() {
    if (!AwaitWhole()) return;
    LinkOperator& link = sites_.to_west();
    // The copy falls behind, and a forced promotion may hit the middle of a transaction.
    if (random_.Chance(0.5)) link.SetRate(700);
    BeginFaults(0.4, 12);
    RunUpTo(6);
    const bool force = random_.Chance(0.6);
    if (force) {
      if (random_.Chance(0.7)) link.Cut();
      RunUpTo(5);
      link.Promote(force);
      clients_->Kill();
    } else {
      link.SetPaused(random_.Chance(0.6));
      RunUpTo(8);
      clients_->Stop();
      link.SetPaused(false);
      if (link.Promote(force)) link.CheckOffsets(kLateGroup);
    }
    StartClients(west_);
    clients_->AwaitProgress();
    east_.plane().wire().HealAll();
    if (random_.Chance(0.5)) link.Delete();
  }

  void TakeOver() {
    if (!AwaitWhole()) return;
    LinkOperator& link = sites_.to_east();
    std::vector<DifferingTail> tails;
    for (const Place& place : east_.history().Places()) {
      if (!east_.history().IsCompacted(place)) tails.emplace_back(link, place);
    }
    BeginFaults(0.5, 12);
    RunUpTo(4);
    link.Create(/*takes_over=*/true);
    for (int i = 0; i < 12 && of_west_.has_bucket; ++i) {
      RunUpTo(2);
      CheckRestoreSkipsNothing(west_);
    }
    AwaitWhole();
    clients_->Stop();
    CheckSameRecords(link);
    link.Verify();
    for (DifferingTail& tail : tails) tail.CheckRewound();
  }

  void ReturnToEast() {
    // The offsets must equal those of the source only after a planned promotion. A forced one
    // starts the groups at older offsets, so that they skip no work.
    if (sites_.to_east().Promote(/*force=*/false)) {
      for (const char* group : {kEarlyGroup, kLateGroup}) sites_.to_east().CheckOffsets(group);
    }
    StartClients(east_);
    BeginFaults(0.2, 8);
    clients_->AwaitProgress();
    AwaitWhole();
    clients_->Stop();
    CheckStoredRecords(east_);
    CheckStoredRecords(west_);
  }

  Random random_;
  Swarm of_east_ = DrawSite(random_.Fork("swarm of the east"));
  const Swarm of_west_ = DrawSite(random_.Fork("swarm of the west"));
  const int transactors_ = static_cast<int>(random_.Below(4));
  // A promotion also waits for the offsets of this group, which would hide that it is too early.
  const bool has_late_group_ = random_.Chance(0.6);
  TwoSites sites_;
  Site& east_ = sites_.east();
  Site& west_ = sites_.west();
  cluster_sim::RemovalWorkload removals_{east_.cluster(), random_.Fork("removals"), kEvents, 2};
  std::deque<SiteFaults> faults_;
  std::deque<Applications> applications_;
  // The producers and the late group, in the cluster that accepts records.
  Applications* clients_ = nullptr;
};

}  // namespace

cluster_sim::RunResult RunSeed(uint64_t seed, std::ostream* trace) {
  return RoundTrip(seed, trace).Execute();
}

std::string ReplayCommand(uint64_t seed) { return cluster_sim::ReplayCommand(seed) + " --link"; }

}  // namespace conclave::link_sim
