#include "controller/server/controller_metrics.h"

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/ascii.h"
#include "common/node/monitoring/node_metrics.h"
#include "controller/core/health/health.h"
#include "controller/core/placement/rack_rule.h"
#include "controller/settings/setting_health.h"

namespace conclave::controller {
namespace {

constexpr Metric kActive{
    "conclave_controller_active", MetricType::kGauge,
    "1 if this is the active controller. The sum over all controllers must be 1."};
constexpr Metric kBrokers{"conclave_brokers", MetricType::kGauge,
                          "The number of brokers by state: active, fenced or stopping."};
constexpr Metric kSilentFencings{"conclave_silent_brokers_fenced_total", MetricType::kCounter,
                                 "How often this controller has fenced a broker before its session "
                                 "timeout, because no node heard from it."};
constexpr Metric kDemoted{
    "conclave_brokers_demoted", MetricType::kGauge,
    "The number of brokers that are demoted, as a whole or with one directory."};
constexpr Metric kFeatureLevel{"conclave_feature_level", MetricType::kGauge,
                               "The feature level of the cluster."};
constexpr Metric kMissingBrokers{
    "conclave_brokers_missing_for_default_replicas", MetricType::kGauge,
    "The number of brokers that the cluster lacks for its default.replication.factor."};
constexpr Metric kTopics{"conclave_topics", MetricType::kGauge, "The number of topics."};
constexpr Metric kPartitions{"conclave_partitions", MetricType::kGauge,
                             "The number of partitions."};
constexpr Metric kDeletedTopics{"conclave_deleted_topics", MetricType::kGauge,
                                "The number of deleted topics that can still be undeleted."};
constexpr Metric kOffline{
    "conclave_partitions_offline", MetricType::kGauge,
    "The number of partitions without a leader, which can be neither written nor read."};
constexpr Metric kUnderMinimum{"conclave_partitions_under_min_isr", MetricType::kGauge,
                               "The number of partitions with fewer in-sync replicas than "
                               "min.insync.replicas, which refuse records with acks=all."};
constexpr Metric kAtMinimum{"conclave_partitions_at_min_isr", MetricType::kGauge,
                            "The number of partitions that lack in-sync replicas and have exactly "
                            "min.insync.replicas left."};
constexpr Metric kUnderReplicated{
    "conclave_partitions_under_replicated", MetricType::kGauge,
    "The number of partitions with a leader that lack in-sync replicas, including those at or "
    "under their minimum."};
constexpr Metric kElections{"conclave_leader_elections_total", MetricType::kCounter,
                            "The number of elections of partition leaders while this controller "
                            "was active, by kind: clean, preferred (from another leader to the "
                            "preferred replica) or unclean. An unclean election may lose records."};

constexpr Metric kLogEntries{
    "conclave_metadata_log_entries", MetricType::kGauge,
    "The number of entries in the controller's log. Snapshots keep it bounded."};
constexpr Metric kSnapshotIndex{"conclave_metadata_snapshot_index", MetricType::kGauge,
                                "The last index that the controller's newest snapshot covers."};
constexpr Metric kSnapshotFailures{
    "conclave_metadata_snapshot_failures_total", MetricType::kCounter,
    "The number of snapshots that the controller could not write. Its log names the cause."};

constexpr Metric kFull{"conclave_controller_disk_full", MetricType::kGauge,
                       "1 if the controller's disk has less than 64 MiB free."};

constexpr Metric kMoving{
    "conclave_partitions_moving", MetricType::kGauge,
    "The number of partitions with a replica that moves to another broker or directory."};
constexpr Metric kRackRule{
    "conclave_partitions_breaking_rack_rule", MetricType::kGauge,
    "The number of partitions with more replicas in one rack than necessary."};
constexpr Metric kBalancePaused{"conclave_balance_paused", MetricType::kGauge,
                                "1 if the balancer is paused, by an operator or by itself."};
constexpr Metric kBalanceRemaining{"conclave_balance_remaining_bytes", MetricType::kGauge,
                                   "The bytes that running and planned moves still have to copy."};
constexpr Metric kBalanceWaiting{"conclave_balance_planned_partitions", MetricType::kGauge,
                                 "The number of partitions whose move has not started yet, by "
                                 "goal: repair, decommission, racks, full_disk, leaders or load."};
constexpr Metric kBalanceBlocked{"conclave_balance_blocked_partitions", MetricType::kGauge,
                                 "The number of partitions that should move but cannot, by goal."};

constexpr const Metric* kAll[] = {
    &kActive,           &kBrokers,        &kDemoted,          &kSilentFencings,
    &kTopics,           &kPartitions,     &kDeletedTopics,    &kOffline,
    &kUnderMinimum,     &kAtMinimum,      &kUnderReplicated,  &kElections,
    &kLogEntries,       &kSnapshotIndex,  &kSnapshotFailures, &kFull,
    &kFeatureLevel,     &kMoving,         &kRackRule,         &kBalancePaused,
    &kBalanceRemaining, &kBalanceWaiting, &kBalanceBlocked,   &kMissingBrokers};

void AddBrokers(const MetadataImage& image, MetricSamples& samples) {
  std::map<std::string, double> states{{"active", 0}, {"fenced", 0}, {"stopping", 0}};
  for (const auto& [id, broker] : image.brokers()) {
    ++states[broker.fenced ? "fenced" : broker.stopping ? "stopping" : "active"];
  }
  for (const auto& [state, count] : states) samples.Add(kBrokers, count, {{"state", state}});
  samples.Add(kDemoted,
              static_cast<double>(std::ranges::count_if(image.brokers(), [](const auto& each) {
                return each.second.HasDemotedDirectory();
              })));
  samples.Add(kMissingBrokers, MissingBrokersForDefault(image));
}

void AddPartitions(const MetadataImage& image, MetricSamples& samples) {
  std::map<v1::HealthProblem, double> problems;
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (topic->deletion) continue;
    for (const Partition& partition : topic->partitions) ++problems[ProblemOf(*topic, partition)];
  }
  const double under_minimum = problems[v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM];
  const double at_minimum = problems[v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM];
  samples.Add(kOffline, problems[v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE]);
  samples.Add(kUnderMinimum, under_minimum);
  samples.Add(kAtMinimum, at_minimum);
  samples.Add(kUnderReplicated, under_minimum + at_minimum +
                                    problems[v1::HEALTH_PROBLEM_PARTITIONS_UNDER_REPLICATED]);
}

}  // namespace

void ElectionCounter::Count(const MetadataImage& before, const v1::MetadataBatch& batch) {
  const auto count = [&](const auto& record) {
    const auto topic = TopicId::FromBytes(record.topic_id());
    if (!topic || record.leader() < 0) return;
    const Partition* partition = before.FindPartition({*topic, PartitionIndex(record.partition())});
    // The first leader of a new partition is not elected.
    if (partition == nullptr || partition->leader_epoch.value() == record.leader_epoch()) return;
    // A move raises the leader epoch without an election.
    if (partition->leader.value() == record.leader() && partition->note == record.note()) return;
    // Only an unclean election leaves a note for operators although there is a leader.
    if (!record.note().empty()) {
      ++unclean_;
      return;
    }
    const bool moves_back = partition->leader != kNoBroker &&
                            partition->leader.value() != record.leader() &&
                            partition->replicas.front().broker.value() == record.leader();
    ++(moves_back ? preferred_ : clean_);
  };
  for (const v1::MetadataRecord& record : batch.records()) {
    if (record.has_partition()) count(record.partition());
    if (record.has_partition_change()) count(record.partition_change());
  }
}

void AddControllerMetrics(const MetadataImage& image, bool is_active,
                          const ElectionCounter& elections, MetricSamples& samples) {
  samples.Add(kActive, is_active ? 1 : 0);
  AddMetadataIndex(image.position().index, samples);
  samples.Add(kElections, static_cast<double>(elections.clean()), {{"kind", "clean"}});
  samples.Add(kElections, static_cast<double>(elections.preferred()), {{"kind", "preferred"}});
  samples.Add(kElections, static_cast<double>(elections.unclean()), {{"kind", "unclean"}});
  if (!is_active) return;
  samples.Add(kFeatureLevel, image.feature_level());
  samples.Add(kTopics, static_cast<double>(image.visible_topic_count()));
  samples.Add(kPartitions, static_cast<double>(image.visible_partition_count()));
  samples.Add(kDeletedTopics, static_cast<double>(image.deleted_topics().size()));
  AddBrokers(image, samples);
  AddPartitions(image, samples);
}

void AddBalanceMetrics(const MetadataImage& image, const v1::GetBalanceResponse& status,
                       MetricSamples& samples) {
  samples.Add(kMoving, static_cast<double>(image.MovingPartitions().size()));
  size_t violations = 0;
  for (const auto& [topic, partitions] : FindRackViolations(image)) violations += partitions.size();
  samples.Add(kRackRule, static_cast<double>(violations));
  samples.Add(kBalancePaused, image.balance().is_paused || !status.pause().empty() ? 1 : 0);
  samples.Add(kBalanceRemaining, static_cast<double>(status.remaining_bytes()));
  for (int reason = v1::MOVE_REASON_REPAIR; reason <= v1::MoveReason_MAX; ++reason) {
    const int index = reason - v1::MOVE_REASON_REPAIR;
    const v1::BalanceGoal goal =
        index < status.goals_size() ? status.goals(index) : v1::BalanceGoal();
    const std::string name =
        absl::AsciiStrToLower(v1::MoveReason_Name(reason).substr(sizeof "MOVE_REASON"));
    samples.Add(kBalanceWaiting, goal.planned(), {{"goal", name}});
    samples.Add(kBalanceBlocked, goal.blocked(), {{"goal", name}});
  }
}

void AddLogMetrics(uint64_t entries, LogIndex snapshot_index, uint64_t snapshot_failures,
                   MetricSamples& samples) {
  samples.Add(kLogEntries, static_cast<double>(entries));
  samples.Add(kSnapshotIndex, static_cast<double>(snapshot_index.value()));
  samples.Add(kSnapshotFailures, static_cast<double>(snapshot_failures));
}

void AddSilentFencings(uint64_t count, MetricSamples& samples) {
  samples.Add(kSilentFencings, static_cast<double>(count));
}

void AddFullDisk(bool is_full, MetricSamples& samples) { samples.Add(kFull, is_full ? 1 : 0); }

std::span<const Metric* const> ControllerMetrics() { return kAll; }

}  // namespace conclave::controller
