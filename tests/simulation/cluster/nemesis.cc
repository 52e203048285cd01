#include "tests/simulation/cluster/nemesis.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/types/ids.h"
#include "common/data/config/demotion_config.h"
#include "common/data/metadata/demotion.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

namespace {

Duration Ms(int64_t n) { return Duration::Milliseconds(n); }

constexpr uint64_t kNoLimit = std::numeric_limits<uint64_t>::max();
constexpr Duration kLongerThanASession = Duration::Seconds(12);
// Longer than a session timeout followed by replica.lag.time.max.ms.
constexpr Duration kLongerThanAnything = Duration::Seconds(20);

}  // namespace

Nemesis::Nemesis(Cluster& cluster, const Random& random, Coverage& coverage, std::string topic,
                 std::vector<std::string> clients, GroupWorkload* group, bool acknowledges_unsynced)
    : FaultSchedule(cluster.scheduler(), random),
      cluster_(cluster),
      plane_(cluster.plane()),
      coverage_(coverage),
      topic_(std::move(topic)),
      clients_(std::move(clients)),
      group_(group),
      acknowledges_unsynced_(acknowledges_unsynced) {
  AddFault(0.6, 6, [this] { CrashBroker(); });
  AddFault(0.5, 6, [this] { CrashLeader(); });
  AddFault(0.4, 8, [this] { CrashController(); });
  AddFault(0.2, 15, [this] { CutPower(); });
  AddFault(0.4, 10, [this] { CrashLeaderAfterCut(); });
  AddFault(0.5, 6, [this] { CutBrokers(); });
  AddFault(0.4, 8, [this] { Isolate(); });
  AddFault(0.3, 10, [this] { Split(); });
  AddFault(0.4, 9, [this] { IsolateLeader(); });
  AddFault(0.4, 6, [this] { CutOneWay(); });
  AddFault(0.2, 10, [this] { CutIncoming(); });
  AddFault(0.4, 4, [this] { BreakStreams(); });
  AddFault(0.3, 7, [this] { Pause(); });
  AddFault(0.2, 10, [this] { StepClock(); });
  AddFault(0.2, 10, [this] { StopBroker(); });
  AddFault(0.15, 15, [this] { FailControllerDisk(); });
  // A failed sync loses unsynced data at a random moment, so only the policy fsync survives it.
  if (!acknowledges_unsynced_) AddFault(0.15, 12, [this] { FailBrokerSync(); });
  AddFault(0.25, 12, [this] { FillDisk(); });
  AddFault(0.25, 12, [this] { HangDisk(); });
  AddFault(0.7, 3, [this] { FlipBits(); });
  if (acknowledges_unsynced_) AddFault(0.5, 8, [this] { ChangeFlushPolicy(); });
  if (group_ != nullptr) {
    AddFault(0.5, 6, [this] { group_->CrashMember(); });
    AddFault(0.4, 8, [this] { PauseMember(); });
  }
  AddFault(0.25, 12, [this] { FailWrites(); });
}

void Nemesis::DamageJournals() {
  AddFault(1, 2, [this] { CutPowerAndDamageJournal(); });
}

void Nemesis::EndLeases() {
  AddFault(0.3, 15, [this] { CutOffQuorumAndBroker(); });
}

void Nemesis::UseSyncQuorum() {
  // The cluster refuses this until it has the feature level.
  const auto set_policy = [this](const char* policy) {
    cluster_.ConfigureLater("", "log.flush.policy", policy);
  };
  set_policy("quorum");
  AddFault(0.5, 5, [this, set_policy] { set_policy(random().Chance(0.25) ? "fsync" : "quorum"); });
  AddFault(1, 2, [this] { plane_.HangDisk(AnyBroker(), Ms(300), /*disk=*/0); });
  AddFault(1, 15, [this] { CutPowerDuringStall(); });
  Later(Duration::Seconds(3), [this] { CutPowerDuringStall(); });
}

void Nemesis::CutPowerDuringStall() {
  const int stalled = AnyBroker();
  const int leaving = random().Chance(0.5) ? AnyBrokerBut(stalled) : -1;
  for (int disk = 0; disk < plane_.options().directories; ++disk)
    plane_.HangDisk(stalled, Duration::Seconds(2), disk);
  After(Ms(700), [this, leaving] {
    if (leaving >= 0 && plane_.IsUp(leaving)) plane_.Kill(leaving);
  });
  After(Ms(random().Between(800, 2'000)), [this, stalled] {
    coverage_.Count("power cuts during stalls");
    for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
      plane_.Crash(node);
      RestartLater(node, Ms(node == stalled ? 100 : 14'000));
    }
  });
}

void Nemesis::DemoteBrokers() {
  AddFault(1, 6, [this] {
    cluster_.ConfigureLater(std::to_string(AnyBroker()), kBrokerDemoted, "true");
  });
  EndDemotions();
}

// This goes on after the faults, because a request may have waited for a controller.
void Nemesis::EndDemotions() {
  cluster_.executor().PostAfter(Duration::Seconds(8), [this] { EndDemotions(); });
  if (plane_.Active() < 0) return;
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    if (IsDemotedByOperator(plane_.ImageOf(plane_.Active()), BrokerId(node)))
      cluster_.ConfigureLater(std::to_string(node), kBrokerDemoted, "false");
  }
}

void Nemesis::End() {
  Finish();
  plane_.WriteTrace("end of the faults");
  plane_.RepairDisks();
  plane_.wire().HealAll();
  for (int node = 0; node < plane_.nodes(); ++node) {
    plane_.Resume(node);
    if (plane_.IsEnding(node) && plane_.IsUp(node)) EndProcess(node);
    if (!plane_.IsUp(node)) plane_.Start(node);
  }
  // Clock errors add up. A leader whose clock is more than message.timestamp.after.max.ms behind
  // refuses all records, which is correct. The clocks must therefore be corrected before the
  // recovery.
  for (const auto& [node, error] : std::exchange(clock_errors_, {})) {
    plane_.StepWallClock(node, Duration() - error);
  }
}

int Nemesis::AnyController() {
  const int active = plane_.Active();
  if (active >= 0 && random().Chance(0.6)) return active;
  return static_cast<int>(random().Below(ControlPlane::kControllers));
}

int Nemesis::AnyBroker() {
  const int leader = random().Chance(0.4) ? cluster_.LeaderOf(topic_, 0) : -1;
  return leader >= 0 ? leader : plane_.AnyBroker(random());
}

int Nemesis::AnyBrokerBut(int broker) {
  int other = broker;
  while (other == broker) other = plane_.AnyBroker(random());
  return other;
}

int Nemesis::AnyDisk() {
  return plane_.options().directories == 1
             ? 0
             : static_cast<int>(
                   random().Below(static_cast<uint64_t>(plane_.options().directories)));
}

std::string Nemesis::AnyName() {
  if (!clients_.empty() && random().Chance(0.2)) return clients_[random().Below(clients_.size())];
  return ControlPlane::NameOf(AnyNode());
}

// --- Crashes

void Nemesis::Crash(int node, Duration down_for) {
  if (!plane_.IsUp(node)) return;
  if (random().Chance(0.4) || !MayLosePower(node)) {
    coverage_.Count("processes killed");
    plane_.Kill(node);
  } else {
    coverage_.Count("nodes without power");
    plane_.Crash(node);
  }
  RestartLater(node, down_for);
}

bool Nemesis::MayLosePower(int node) {
  return !acknowledges_unsynced_ || node < ControlPlane::kControllers ||
         std::ranges::all_of(topics_,
                             [this](const auto& topic) { return cluster_.IsWhole(topic); });
}

void Nemesis::EndProcess(int node) {
  if (MayLosePower(node)) {
    plane_.Crash(node);
  } else {
    plane_.Kill(node);
  }
}

void Nemesis::RestartLater(int node, Duration within) {
  Later(within, [this, node] {
    if (!plane_.IsUp(node)) plane_.Start(node);
  });
}

Duration Nemesis::DownFor() { return Ms(random().Chance(0.4) ? 60 : 8'000); }

void Nemesis::CrashBroker() {
  coverage_.Count("broker crashes");
  Crash(plane_.AnyBroker(random()), DownFor());
}

void Nemesis::CrashLeader() {
  const int leader = cluster_.LeaderOf(topic_, 0);
  if (leader < 0) return;
  coverage_.Count("leader crashes");
  Crash(leader, DownFor());
}

void Nemesis::CrashController() {
  coverage_.Count("controller crashes");
  Crash(AnyController(), DownFor());
}

void Nemesis::CutPower() {
  coverage_.Count("power cuts");
  const bool all = random().Chance(0.4);
  for (int node = 0; node < plane_.nodes(); ++node) {
    if (all || random().Chance(0.6)) Crash(node, Ms(3'000));
  }
}

void Nemesis::CutPowerAndDamageJournal() {
  // Only if the other replicas have every record.
  if (!cluster_.IsEverythingWhole()) return;
  const int damaged = AnyBroker();
  if (plane_.IsRetired(damaged)) return;
  coverage_.Count("journals damaged");
  const auto damage = random().Chance(0.6)   ? JournalDamage::kLastGroup
                      : random().Chance(0.5) ? JournalDamage::kCut
                                             : JournalDamage::kDeleted;
  cluster_.CutPowerAndDamageJournal(damaged, damage);
  // Usually the sessions end first, so that the controller knows that all brokers are down.
  After(Ms(random().Between(0, 9'000)), [this, damaged] {
    if (!plane_.IsUp(damaged)) plane_.Start(damaged);
    for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
      RestartLater(node, Duration::Seconds(5));
    }
  });
}

void Nemesis::CrashLeaderAfterCut() {
  const int leader = cluster_.LeaderOf(topic_, 0);
  if (leader < 0) return;
  coverage_.Count("leaders cut off and crashed");
  plane_.WriteTrace("cut " + ControlPlane::NameOf(leader) + " from other brokers, to crash it");
  for (int other = ControlPlane::kControllers; other < plane_.nodes(); ++other) {
    if (other != leader) Cut(ControlPlane::NameOf(leader), ControlPlane::NameOf(other));
  }
  After(Ms(random().Between(50, 3'000)), [this, leader] {
    Crash(leader, DownFor());
    Heal();
  });
}

// --- The network

void Nemesis::Cut(const std::string& a, const std::string& b) { plane_.wire().CutBothWays(a, b); }

void Nemesis::HealAfter(Duration min, Duration max) {
  After(Ms(random().Between(min.milliseconds(), max.milliseconds())), [this] { Heal(); });
}

void Nemesis::Heal() {
  if (cluster_.scheduler().now() < isolated_until_) return;
  plane_.WriteTrace("end all cuts");
  plane_.wire().HealAll();
}

void Nemesis::CutBrokers() {
  coverage_.Count("brokers cut from brokers");
  const int broker = AnyBroker();
  const bool all = random().Chance(0.5);
  plane_.WriteTrace("cut " + ControlPlane::NameOf(broker) + " from other brokers");
  for (int other = ControlPlane::kControllers; other < plane_.nodes(); ++other) {
    if (other != broker && (all || random().Chance(0.5))) {
      Cut(ControlPlane::NameOf(broker), ControlPlane::NameOf(other));
    }
  }
  HealAfter(Duration(), Duration::Seconds(random().Chance(0.5) ? 2 : 15));
}

void Nemesis::Isolate() {
  coverage_.Count("nodes isolated");
  const int node = random().Chance(0.7) ? AnyBroker() : AnyController();
  plane_.WriteTrace("isolate " + ControlPlane::NameOf(node));
  for (int other = 0; other < plane_.nodes(); ++other) {
    if (other != node) Cut(ControlPlane::NameOf(node), ControlPlane::NameOf(other));
  }
  if (random().Chance(0.5)) {
    for (const std::string& client : clients_) Cut(ControlPlane::NameOf(node), client);
  }
  HealAfter(Ms(1'000), kLongerThanAnything);
}

// No controller can elect new leaders, and the cut broker does not confirm the old ones.
void Nemesis::CutOffQuorumAndBroker() {
  coverage_.Count("outages that end leases");
  plane_.WriteTrace("isolate two controllers and a broker");
  for (const int node : {0, 1, AnyBroker()}) {
    for (int other = 0; other < plane_.nodes(); ++other) {
      if (other != node) Cut(ControlPlane::NameOf(node), ControlPlane::NameOf(other));
    }
  }
  HealAfter(Ms(8'000), kLongerThanASession);
}

void Nemesis::Split() {
  coverage_.Count("splits");
  std::vector<std::string> sides[2];
  for (int node = 0; node < plane_.nodes(); ++node) {
    sides[random().Below(2)].push_back(ControlPlane::NameOf(node));
  }
  for (const std::string& client : clients_) sides[random().Below(2)].push_back(client);
  plane_.WriteTrace("split");
  for (const std::string& a : sides[0]) {
    for (const std::string& b : sides[1]) Cut(a, b);
  }
  HealAfter(Ms(1'000), kLongerThanAnything);
}

void Nemesis::IsolateLeader() {
  const int leader = cluster_.LeaderOf(random().Chance(0.7) ? topic_ : "__consumer_offsets", 0);
  if (leader < 0) return;
  coverage_.Count("leaders isolated");
  // A firewall may reset the connections. The controller then elects another leader while the lease
  // of this one still holds.
  const bool resets = random().Chance(0.5);
  // Usually isolates another broker together with the leader, because two replicas satisfy the
  // minimum ISR.
  const int with = random().Chance(0.8) ? AnyBrokerBut(leader) : leader;
  const bool with_clients = random().Chance(resets ? 0.2 : 0.7);
  plane_.WriteTrace("isolate " + ControlPlane::NameOf(leader) + " and " +
                    ControlPlane::NameOf(with));
  for (int other = 0; other < plane_.nodes(); ++other) {
    if (other == leader || other == with) continue;
    Cut(ControlPlane::NameOf(leader), ControlPlane::NameOf(other));
    if (with != leader) Cut(ControlPlane::NameOf(with), ControlPlane::NameOf(other));
    if (resets) plane_.BreakStreams(leader, other);
    if (!with_clients) continue;
    for (const std::string& client : clients_) Cut(client, ControlPlane::NameOf(other));
  }
  isolated_until_ = cluster_.scheduler().now() + kLongerThanASession;
  HealAfter(kLongerThanASession, kLongerThanAnything);
}

void Nemesis::CutOneWay() {
  const std::string a = AnyName();
  const std::string b = AnyName();
  if (a == b) return;
  coverage_.Count("one-way cuts");
  plane_.WriteTrace("cut " + a + " to " + b);
  plane_.wire().Cut(a, b);
  HealAfter(Duration(), Duration::Seconds(10));
}

void Nemesis::CutIncoming() {
  coverage_.Count("nodes that cannot receive");
  const int node = random().Chance(0.5) ? AnyBroker() : AnyController();
  plane_.WriteTrace("cut all to " + ControlPlane::NameOf(node));
  for (int other = 0; other < plane_.nodes(); ++other) {
    if (other != node) plane_.wire().Cut(ControlPlane::NameOf(other), ControlPlane::NameOf(node));
  }
  HealAfter(Duration(), Duration::Seconds(10));
}

void Nemesis::BreakStreams() {
  coverage_.Count("streams broken");
  plane_.network().BreakStreams(ControlPlane::NameOf(AnyBroker()), AnyName());
}

// --- Clocks, disks, and stops

void Nemesis::Pause() {
  const int node = random().Chance(0.7) ? AnyBroker() : AnyController();
  if (!plane_.IsUp(node)) return;
  coverage_.Count("pauses");
  plane_.Pause(node);
  Later(random().Chance(0.5) ? Ms(900) : kLongerThanASession,
        [this, node] { plane_.Resume(node); });
}

void Nemesis::PauseMember() {
  group_->PauseMember(random().Chance(0.5) ? Ms(900) : kLongerThanASession);
}

void Nemesis::StepClock() {
  coverage_.Count("clock steps");
  const int node = AnyNode();
  const Duration step = Duration::Seconds(random().Between(-3'600, 3'600));
  clock_errors_[node] = clock_errors_[node] + step;
  plane_.StepWallClock(node, step);
}

void Nemesis::StopBroker() {
  const int node = AnyBroker();
  if (!plane_.IsUp(node)) return;
  coverage_.Count("clean stops");
  plane_.StopBroker(node);
  After(Duration::Seconds(8), [this, node] {
    if (plane_.IsUp(node) && plane_.IsEnding(node)) EndProcess(node);
    if (!plane_.IsUp(node)) plane_.Start(node);
  });
}

void Nemesis::FailControllerDisk() {
  const int node = AnyController();
  if (!plane_.IsUp(node)) return;
  coverage_.Count("controller writes failed");
  plane_.FailDisk(node, random().Chance(0.5));
  RestartLater(node, Duration::Seconds(5));
}

void Nemesis::FailBrokerSync() {
  const int node = AnyBroker();
  if (!plane_.IsUp(node)) return;
  coverage_.Count("broker syncs failed");
  plane_.WriteTrace("a sync of " + ControlPlane::NameOf(node) + " will fail");
  plane_.LetFail(node);
  plane_.DiskOf(node, AnyDisk()).FailSync(static_cast<int>(random().Between(1, 20)));
  RestartLater(node, Duration::Seconds(8));
  // After a failed sync, the kernel may have records in memory that are not on the disk. A power
  // failure shows whether the next process relies on them.
  After(Duration::Seconds(10), [this, node] {
    if (!plane_.IsUp(node) || !MayLosePower(node)) return;
    plane_.Crash(node);
    RestartLater(node, Duration::Seconds(8));
  });
}

void Nemesis::FillDisk() {
  const int node = AnyBroker();
  coverage_.Count("disks filled");
  plane_.WriteTrace("the disk of " + ControlPlane::NameOf(node) + " is full");
  SimFileSystem& disk = plane_.DiskOf(node, AnyDisk());
  disk.SetCapacity(disk.used_bytes() + random().Below(2'000 + plane_.options().free_bytes_min));
  Later(kLongerThanASession, [this, node, &disk] {
    plane_.WriteTrace("the disk of " + ControlPlane::NameOf(node) + " has free space");
    disk.SetCapacity(kNoLimit);
  });
}

void Nemesis::HangDisk() {
  const int node = AnyBroker();
  coverage_.Count("disks hung");
  const int disk = AnyDisk();
  plane_.HangDisk(node, Duration::Seconds(random().Between(1, 20)), disk);
}

void Nemesis::FailWrites() {
  const int node = AnyBroker();
  coverage_.Count("disks that fail to write");
  plane_.WriteTrace("the writes of " + ControlPlane::NameOf(node) + " fail");
  SimFileSystem& disk = plane_.DiskOf(node, AnyDisk());
  disk.FailAppendsTo(".log");
  Later(kLongerThanAnything, [this, node, &disk] {
    plane_.WriteTrace("the writes of " + ControlPlane::NameOf(node) + " succeed again");
    disk.FailAppendsTo("");
  });
}

void Nemesis::FlipBits() {
  // Only if a replica without damage remains. A broker that has crashed right after it had found
  // damage may not know it any more, so earlier damage is read again first.
  cluster_.ReadRotten();
  if (!cluster_.IsWhole(topic_)) return;
  if (cluster_.RotAtLeader(topic_, 0)) coverage_.Count("bits rotten");
}

void Nemesis::ChangeFlushPolicy() {
  policy_is_fsync_ = !policy_is_fsync_;
  coverage_.Count("flush policy changes");
  cluster_.AlterLater(topic_, {{"flush.policy", policy_is_fsync_ ? "fsync" : "replicated"}});
}

}  // namespace conclave::cluster_sim
