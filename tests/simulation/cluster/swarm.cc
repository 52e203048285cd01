#include "tests/simulation/cluster/swarm.h"

#include <algorithm>

#include "tests/simulation/controllers/upgrade_workload.h"

namespace conclave::cluster_sim {
namespace {

Duration Millis(int64_t n) { return Duration::Milliseconds(n); }

SimWire::Options DrawWire(Random& random) {
  SimWire::Options wire;
  wire.delay_max = Millis(random.Chance(0.7) ? 3 : 40);
  if (random.Chance(0.3)) wire.slow = 0.02;
  if (random.Chance(0.15)) wire.break_streams = 0.002;
  wire.break_after = Millis(random.Between(1'000, 15'000));
  return wire;
}

control_sim::DiskSpeed DrawDisks(Random& random) {
  control_sim::DiskSpeed disks;
  disks.max = Millis(random.Chance(0.7) ? 5 : 60);
  if (random.Chance(0.2)) disks.slow = 0.02;
  return disks;
}

// Tombstones stay for a shorter time than many faults last.
void DrawCompaction(Random& random, Swarm& swarm) {
  auto& settings = swarm.changelog_settings;
  settings["cleanup.policy"] = "compact";
  settings["segment.bytes"] = std::to_string(random.Between(1'024, 3'000));
  settings["delete.retention.ms"] = std::to_string(random.Between(0, 3'000));
  settings["min.cleanable.dirty.ratio"] = random.Chance(0.7) ? "0.05" : "0.5";
  if (random.Chance(0.3)) settings["max.compaction.lag.ms"] = "1000";
  if (random.Chance(0.2)) settings["min.compaction.lag.ms"] = "500";
  if (random.Chance(0.25)) {
    settings["cleanup.policy"] = "compact,delete";
    settings["retention.bytes"] = std::to_string(random.Between(3'000, 15'000));
    swarm.cluster.retention_check_interval = Millis(random.Between(300, 5'000));
  }
  swarm.cluster.compaction.check_interval = Millis(random.Between(300, 1'500));
  if (random.Chance(0.3)) swarm.cluster.compaction.key_bytes = 1'024;
  // With a limit, a pass takes long enough that faults can interrupt it.
  if (random.Chance(0.7)) {
    swarm.cluster.compaction.bytes_per_second = 1'000 * (10 + random.Below(90));
  }
}

void DrawPowerLoss(Random random, Swarm& swarm) {
  // With a minimum of one replica, or without syncs, the only copy of a record may be lost.
  swarm.damages_journals = random.Chance(0.3) && swarm.cluster.journal_file_bytes > 0 &&
                           !swarm.acknowledges_unsynced &&
                           !swarm.topic_settings.contains("min.insync.replicas");
  swarm.cluster.power_loss_election_wait =
      swarm.damages_journals ? Duration::Seconds(300) : Millis(random.Between(0, 5'000));
}

void DrawShards(Random random, Swarm& swarm) {
  if (random.Chance(0.4)) return;
  swarm.cluster.max_shards = 3;
  swarm.cluster.directories = static_cast<int>(random.Between(1, 3));
  swarm.checks_order = random.Chance(0.3);
  // With a minimum of one replica, the lost disk may have the only copy of a record.
  swarm.loses_disks = random.Chance(0.7) && swarm.cluster.directories > 1 &&
                      !swarm.topic_settings.contains("min.insync.replicas");
}

void DrawUpgrade(Random random, Swarm& swarm) {
  using control_sim::UpgradeWorkload;
  swarm.upgrades = random.Chance(0.15);
  swarm.new_release = UpgradeWorkload::ReleaseWith(kTestLevel);
  if (!swarm.upgrades) {
    if (random.Chance(0.1)) swarm.cluster.release = swarm.new_release;
  } else if (random.Chance(0.5)) {
    swarm.new_release = ThisRelease();
    swarm.cluster.release = UpgradeWorkload::ReleaseWith(static_cast<FeatureLevel>(
        random.Between(swarm.new_release.lowest_level, swarm.new_release.highest_level - 1)));
  }
}

void DrawTransactions(Random random, Swarm& swarm) {
  swarm.has_transactions = random.Chance(swarm.cluster.has_kafka_listeners ? 0.5 : 0.15);
  if (random.Chance(0.5))
    swarm.cluster.first_producer_epoch =
        ProducerEpoch(static_cast<int16_t>(random.Between(32'755, 32'766)));
}

void DrawBalance(Random random, Swarm& swarm) {
  swarm.balances = random.Chance(0.2);
  if (!swarm.balances) return;
  swarm.cluster.brokers = static_cast<int>(random.Between(4, 6));
  swarm.cluster.spare_brokers = static_cast<int>(random.Between(0, swarm.cluster.brokers - 3));
  if (random.Chance(0.7)) swarm.cluster.racks = static_cast<int>(random.Between(2, 3));
  // The times are so short that the balancer also acts between the faults.
  swarm.cluster.balance = {.interval = Millis(random.Between(300, 2'000)),
                           .settle_time = Millis(random.Between(100, 1'500)),
                           .gone_time = Millis(random.Between(1'500, 8'000))};
}

void DrawSlowMachines(Random random, Swarm& swarm) {
  swarm.uses_sync_quorum = random.Chance(0.3) && !swarm.acknowledges_unsynced;
  swarm.demotes = random.Chance(0.2);
  // The cluster must be whole soon after the last fault.
  swarm.cluster.demotion.recovery_time = Duration::Seconds(5);
}

}  // namespace

Swarm Swarm::Draw(Random random, bool may_have_bucket) {
  Swarm swarm;
  swarm.cluster.brokers = random.Chance(0.6) ? 3 : static_cast<int>(random.Between(4, 5));
  swarm.cluster.wire = DrawWire(random);
  swarm.cluster.disks = DrawDisks(random);
  if (random.Chance(0.3)) swarm.cluster.zero_tails = 0.5;
  swarm.partitions = static_cast<int>(random.Between(1, 3));
  swarm.replicas = random.Chance(0.85) ? 3 : 2;
  if (random.Chance(0.1)) swarm.topic_settings.emplace("min.insync.replicas", "1");
  // Segments with a few batches each, so that logs have several segments when they are recovered.
  if (random.Chance(0.5)) {
    swarm.topic_settings["segment.bytes"] = std::to_string(random.Between(1'024, 20'000));
  }
  if (random.Chance(0.2)) {
    swarm.retention = true;
    swarm.topic_settings["segment.bytes"] = std::to_string(random.Between(1'024, 5'000));
    swarm.topic_settings["retention.bytes"] = std::to_string(random.Between(2'000, 20'000));
    swarm.cluster.retention_check_interval = Millis(random.Between(300, 5'000));
  }
  swarm.producers = random.Chance(0.7) ? 1 : 2;
  swarm.between_sends = Millis(random.Chance(0.4) ? 10 : 100);
  if (random.Chance(0.5)) swarm.group_members = static_cast<int>(random.Between(1, 3));
  swarm.admin = random.Chance(0.3);
  swarm.between_admin_requests = Millis(random.Between(100, 1'000));
  // Uses its own random numbers, so that the other choices of existing seeds stay the same.
  Random flush = random.Fork("flush");
  if (!swarm.topic_settings.contains("min.insync.replicas") && flush.Chance(0.2)) {
    swarm.acknowledges_unsynced = true;
    swarm.topic_settings["flush.policy"] = "replicated";
    swarm.topic_settings["flush.ms"] = flush.Chance(0.5) ? "3600000" : "500";
  }
  Random removals = random.Fork("removals");
  if (swarm.retention && removals.Chance(0.6)) {
    swarm.between_removals = Millis(removals.Between(200, 5'000));
  }
  Random moves = random.Fork("moves");
  if (moves.Chance(0.3)) swarm.between_moves = Millis(moves.Between(500, 15'000));
  Random balance = random.Fork("balance");
  if (balance.Chance(0.5)) {
    swarm.cluster.leader_balance_interval = Millis(balance.Between(1'000, 10'000));
  }
  Random tail = random.Fork("tail");
  constexpr size_t kTails[] = {0, 512, 4096, size_t{32} << 20};
  swarm.cluster.tail_bytes = kTails[tail.Below(4)];
  // Without a journal, every sync is one of the segments.
  if (random.Fork("journal").Chance(0.3)) swarm.cluster.journal_file_bytes = 0;
  Random compaction = random.Fork("compaction");
  if (compaction.Chance(0.35)) DrawCompaction(compaction, swarm);
  Random quorum = random.Fork("quorum");
  swarm.changes_quorum = quorum.Chance(0.3);
  swarm.cluster.snapshot_bytes = 200 + quorum.Below(quorum.Chance(0.7) ? 1'000 : 20'000);
  swarm.cluster.retained_entries = quorum.Below(10);
  DrawPowerLoss(random.Fork("power loss"), swarm);
  DrawShards(random.Fork("shards"), swarm);
  DrawUpgrade(random.Fork("upgrade"), swarm);
  DrawSlowMachines(random.Fork("slow machines"), swarm);
  swarm.has_lasting_fault = random.Fork("lasting fault").Chance(0.4);
  swarm.cluster.has_kafka_listeners = random.Fork("kafka").Chance(0.35);
  swarm.migrates_group =
      swarm.cluster.release.highest_level >= kSettingsLevel && random.Fork("migration").Chance(0.5);
  DrawTransactions(random.Fork("transactions"), swarm);
  DrawBalance(random.Fork("balancer"), swarm);
  swarm.changes_settings = random.Fork("settings").Chance(0.25);
  swarm.undeletes = random.Fork("undelete").Chance(0.3);
  swarm.has_queue = random.Fork("queue").Chance(0.25);
  swarm.has_bucket = may_have_bucket && random.Fork("bucket").Chance(0.25);
  if (swarm.has_bucket && !swarm.retention)
    swarm.cluster.retention_check_interval =
        std::min(swarm.cluster.retention_check_interval, Millis(1'000));
  // Real brokers keep some disk space free (log.dir.free.bytes.min). Most seeds switch this off, so
  // that writes fail on a full disk.
  if (random.Fork("reserve").Chance(0.4)) swarm.cluster.free_bytes_min = 32 << 10;
  swarm.faults_for = Duration::Seconds(random.Between(25, 45));
  return swarm;
}

std::map<std::string, bool> Swarm::Features() const {
  return {
      {"balancer", balances},
      {"bucket", has_bucket},
      {"compaction", !changelog_settings.empty()},
      {"damaged_journals", damages_journals},
      {"deleted_records", between_removals.has_value()},
      {"demotions", demotes},
      {"directories", cluster.directories > 1},
      {"disk_reserve", cluster.free_bytes_min > 0},
      {"fsync", !acknowledges_unsynced && !uses_sync_quorum},
      {"group", group_members > 0},
      {"journal", cluster.journal_file_bytes > 0},
      {"kafka", cluster.has_kafka_listeners},
      {"lasting_fault", has_lasting_fault},
      {"leader_balance", cluster.leader_balance_interval > Duration()},
      {"little_key_memory", cluster.compaction.key_bytes <= 1'024},
      {"lost_disks", loses_disks},
      {"minimum_of_one", topic_settings.contains("min.insync.replicas")},
      {"moves", between_moves.has_value()},
      {"no_journal", cluster.journal_file_bytes == 0},
      {"one_shard", cluster.max_shards == 1},
      {"order", checks_order},
      {"queue", has_queue},
      {"quorum_changes", changes_quorum},
      {"racks", cluster.racks > 0},
      {"real_levels", upgrades && new_release == ThisRelease()},
      {"retention", retention},
      {"settings", changes_settings},
      {"shards", cluster.max_shards > 1},
      {"sync_quorum", uses_sync_quorum},
      {"topic_changes", admin},
      {"transactions", has_transactions},
      {"two_replicas", replicas == 2},
      {"undelete", undeletes},
      {"unsynced", acknowledges_unsynced},
      {"upgrade", upgrades},
  };
}

std::map<std::string, std::string> Swarm::TransactionSettings() const {
  std::map<std::string, std::string> settings = changelog_settings;
  settings.erase("retention.bytes");
  settings["cleanup.policy"] = changelog_settings.empty() ? "delete" : "compact";
  settings["segment.bytes"] = "1024";
  if (retention) {
    settings["retention.bytes"] = "1024";
    if (!changelog_settings.empty()) settings["cleanup.policy"] = "compact,delete";
  }
  if (acknowledges_unsynced) {
    for (const char* key : {"flush.policy", "flush.ms"}) settings[key] = topic_settings.at(key);
  }
  return settings;
}

bool Swarm::Has(const std::vector<std::string>& features) const {
  return std::ranges::all_of(features,
                             [this](const std::string& name) { return Features().at(name); });
}

void Swarm::KeepOneProducer(int sends_a_second) {
  producers = 1;
  has_queue = false;
  // A tenth of the sends are bursts of 2 to 20 records.
  between_sends = Duration::Nanoseconds(2'000'000'000 / sends_a_second);
  offsets = admin = upgrades = checks_order = changes_quorum = has_lasting_fault = false;
  cluster.has_kafka_listeners = has_transactions = false;
  balances = changes_settings = has_bucket = false;
  between_removals.reset();
  between_moves.reset();
  changelog_settings.clear();
  group_members = 0;
}

}  // namespace conclave::cluster_sim
