#include "tests/simulation/cluster/simulation.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/partition/replica/replica.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/offsets_topic.h"
#include "tests/simulation/cluster/balance_workload.h"
#include "tests/simulation/cluster/bucket_workload.h"
#include "tests/simulation/cluster/changelog_workload.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/consumer_workload.h"
#include "tests/simulation/cluster/directory_faults.h"
#include "tests/simulation/cluster/group_workload.h"
#include "tests/simulation/cluster/kafka/kafka_workload.h"
#include "tests/simulation/cluster/lasting_fault.h"
#include "tests/simulation/cluster/metadata_coverage.h"
#include "tests/simulation/cluster/nemesis.h"
#include "tests/simulation/cluster/offsets_workload.h"
#include "tests/simulation/cluster/order_workload.h"
#include "tests/simulation/cluster/producer_workload.h"
#include "tests/simulation/cluster/reassignment_workload.h"
#include "tests/simulation/cluster/recorder.h"
#include "tests/simulation/cluster/removal_workload.h"
#include "tests/simulation/cluster/settings_workload.h"
#include "tests/simulation/cluster/share/queue_workload.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"
#include "tests/simulation/cluster/transactions/transaction_workload.h"
#include "tests/simulation/cluster/undelete_workload.h"
#include "tests/simulation/controllers/quorum_workload.h"
#include "tests/simulation/controllers/upgrade_workload.h"

namespace conclave::cluster_sim {
namespace {

constexpr char kTopic[] = "t";
constexpr char kChangelog[] = "changelog";
// Enough for a session timeout, elections, catching up, and retries.
constexpr Duration kWholeWithin = Duration::Seconds(60);
// Longer than all timeouts of deliveries and requests.
constexpr Duration kQuietWithin = Duration::Seconds(90);
// Enough for the members of a group to take over partitions, and for a session timeout.
constexpr Duration kReadWithin = Duration::Seconds(60);
// Enough for the session timeout of a Kafka member, and for a rebalance after it. That timeout
// starts again when a coordinator moves back to its broker, a minute after the broker's disk has
// hung.
constexpr Duration kKafkaWithin = Duration::Seconds(130);

std::string SecondsText(Duration duration) {
  return std::to_string(duration.milliseconds() / 1000) + " s";
}

class Run : private control_sim::ControlPlane::Observer {
 public:
  Run(const RunOptions& options, RunResult& result)
      : result_(result),
        random_(options.seed),
        swarm_(Draw(options)),
        cluster_(options.seed, WithTrace(swarm_.cluster, options.trace)),
        recorder_(cluster_),
        metadata_(result.coverage) {
    cluster_.plane().SetObserver(this);
  }

  void Execute() {
    std::string created =
        cluster_.CreateTopic(kTopic, swarm_.partitions, swarm_.replicas, swarm_.topic_settings);
    if (created.empty() && !swarm_.changelog_settings.empty()) {
      created = cluster_.CreateTopic(kChangelog, 1, 3, swarm_.changelog_settings);
    }
    if (created.empty() && swarm_.checks_order)
      created = cluster_.CreateTopic(OrderWorkload::kTopic, OrderWorkload::kPartitions, 3);
    if (created.empty() && swarm_.has_transactions) created = CreateTransactionTopics();
    if (created.empty() && swarm_.has_queue)
      created =
          cluster_.CreateTopic(QueueLedger::kDeadLetters, 1, 3, {{kDeadLettersEnable, "true"}});
    if (!created.empty()) {
      cluster_.Break(created);
    } else {
      StartClients();
      Nemesis nemesis(cluster_, random_.Fork("nemesis"), result_.coverage, kTopic, clients_,
                      group_.get(), swarm_.acknowledges_unsynced);
      if (swarm_.damages_journals) nemesis.DamageJournals();
      if (swarm_.uses_sync_quorum) nemesis.UseSyncQuorum();
      if (swarm_.demotes) nemesis.DemoteBrokers();
      if (swarm_.has_transactions) {
        nemesis.EndLeases();
        nemesis.AddTopic(TransactionContext::kTopic);
      }
      nemesis.Begin();
      DirectoryFaults directories(cluster_, random_.Fork("directories"), result_.coverage,
                                  swarm_.loses_disks);
      if (swarm_.cluster.directories > 1) directories.Begin();
      control_sim::QuorumWorkload quorum(cluster_.plane(), random_.Fork("quorum"));
      if (swarm_.changes_quorum) quorum.Start();
      control_sim::UpgradeWorkload upgrade(cluster_.plane(), random_.Fork("upgrade"),
                                           swarm_.new_release);
      if (swarm_.upgrades) upgrade.Start();
      BalanceWorkload balance(cluster_, random_.Fork("balancer"), result_.coverage, kTopic);
      if (swarm_.balances) balance.Begin();
      SettingsWorkload settings(cluster_, random_.Fork("settings"), result_.coverage);
      if (swarm_.changes_settings) settings.Begin();
      if (swarm_.undeletes)
        undeletes_.emplace(cluster_, random_.Fork("undelete"), result_.coverage).Begin();
      if (swarm_.has_bucket) StartBucket();
      cluster_.RunFor(swarm_.faults_for);
      if (bucket_) bucket_->End();
      if (queue_) queue_->End();
      if (undeletes_) undeletes_->End();
      settings.End();
      directories.End();
      balance.End();
      if (order_) order_->Stop();
      nemesis.End();
      if (transactions_) transactions_->Calm();
      if (moves_) moves_->Stop();
      if (changelog_moves_) changelog_moves_->Stop();
      if (transaction_moves_) transaction_moves_->Stop();
      if (swarm_.changes_quorum) Finish(quorum);
      if (swarm_.upgrades && cluster_.violation().empty()) Finish(upgrade, balance);
      if (swarm_.balances) balance.Settle();
      if (cluster_.violation().empty()) Recover();
    }
    Report();
  }

 private:
  static Swarm Draw(const RunOptions& options) {
    Swarm swarm = Swarm::Draw(Random(options.seed).Fork("swarm"), options.may_have_bucket);
    swarm.has_queue &= options.may_have_queue;
    if (options.sends_a_second > 0) swarm.KeepOneProducer(options.sends_a_second);
    return swarm;
  }

  static control_sim::ControlPlane::Options WithTrace(control_sim::ControlPlane::Options options,
                                                      std::ostream* trace) {
    options.text = trace;
    return options;
  }

  void OnImage(int node, const MetadataImage& image) override {
    metadata_.Observe(image);
    recorder_.Observe(node, image, kTopic);
    if (bucket_) bucket_->Observe(image);
  }
  void OnActive(int controller, Term term) override { recorder_.ObserveActive(controller, term); }

  std::string CreateTransactionTopics() {
    const std::string created =
        cluster_.CreateTopic(TransactionContext::kTopic, TransactionContext::kPartitions, 3,
                             swarm_.TransactionSettings());
    return !created.empty() ? created
                            : cluster_.CreateTopic(TransactionContext::kCopies,
                                                   TransactionContext::kPartitions, 3);
  }

  void StartTransactions() {
    transactions_.emplace(cluster_, random_.Fork("transactions"), result_.coverage);
    for (const std::string& name : transactions_->Names()) clients_.push_back(name);
    if (swarm_.between_removals) {
      transaction_removals_.emplace(cluster_, random_.Fork("transaction removals"),
                                    TransactionContext::kTopic, TransactionContext::kPartitions);
      transaction_removals_->Start(*swarm_.between_removals);
    }
    if (!swarm_.between_moves) return;
    transaction_moves_.emplace(cluster_, random_.Fork("transaction moves"),
                               TransactionContext::kTopic, TransactionContext::kPartitions, 2);
    transaction_moves_->Start(*swarm_.between_moves);
  }

  // Returns true if the simulation can continue.
  bool FinishTransactions() {
    transactions_->Finish(
        [this](Duration limit, const std::string& what, const std::function<bool()>& done) {
          return AwaitNowAndThen(limit, what, done);
        });
    return cluster_.violation().empty();
  }

  void StartClients() {
    for (int i = 0; i < swarm_.producers; ++i) {
      producers_.push_back(std::make_unique<ProducerWorkload>(
          cluster_, random_.Fork("producer " + std::to_string(i)), recorder_, kTopic,
          swarm_.partitions, i));
      producers_.back()->Start(swarm_.between_sends);
      clients_.push_back(producers_.back()->name());
    }
    clients_.push_back("client");
    consumer_.emplace(cluster_, random_.Fork("consumer"), recorder_, kTopic, swarm_.partitions);
    consumer_->Start();
    if (swarm_.offsets) {
      offsets_.emplace(cluster_, random_.Fork("offsets"), recorder_, kTopic);
      offsets_->Start();
    }
    if (swarm_.group_members > 0) {
      group_ = std::make_unique<GroupWorkload>(cluster_, random_.Fork("group"), recorder_, kTopic,
                                               swarm_.partitions, swarm_.group_members,
                                               result_.coverage);
      group_->Start();
      for (const std::string& name : group_->names()) clients_.push_back(name);
    }
    if (swarm_.cluster.has_kafka_listeners) {
      kafka_.emplace(cluster_, random_.Fork("kafka"), recorder_, result_.coverage, kTopic,
                     swarm_.partitions, swarm_.migrates_group);
      for (const std::string& name : kafka_->Names()) clients_.push_back(name);
    }
    if (swarm_.between_removals) {
      removals_.emplace(cluster_, random_.Fork("removals"), kTopic, swarm_.partitions);
      removals_->Start(*swarm_.between_removals);
    }
    if (swarm_.between_moves) {
      // Where unsynced records are acknowledged, two copies could be lost with a single power loss.
      moves_.emplace(cluster_, random_.Fork("moves"), kTopic, swarm_.partitions,
                     swarm_.acknowledges_unsynced ? 3 : 2);
      moves_->Start(*swarm_.between_moves);
    }
    if (swarm_.checks_order) order_.emplace(cluster_, random_.Fork("order"), result_.coverage);
    if (swarm_.has_transactions) StartTransactions();
    if (swarm_.has_queue) StartQueue();
    if (swarm_.admin) cluster_.plane().admin().Start(swarm_.between_admin_requests);
    if (!swarm_.changelog_settings.empty()) StartCompaction();
  }

  void StartQueue() {
    queue_
        .emplace(cluster_, random_.Fork("queue"), result_.coverage, kTopic, swarm_.partitions,
                 transactions_ ? &transactions_->ledger() : nullptr)
        .Begin();
    for (const std::string& name : queue_->Names()) clients_.push_back(name);
  }

  void StartBucket() {
    std::vector<std::string> topics = {kTopic};
    if (swarm_.has_transactions) topics.push_back(TransactionContext::kTopic);
    bucket_
        .emplace(cluster_, random_.Fork("bucket"), recorder_, result_.coverage, topics,
                 swarm_.partitions)
        .Begin();
  }

  void StartCompaction() {
    changelog_.emplace(cluster_, random_.Fork("changelog"), kChangelog);
    changelog_->Start();
    if (swarm_.between_moves) {
      changelog_moves_.emplace(cluster_, random_.Fork("changelog moves"), kChangelog, 1, 2);
      changelog_moves_->Start(*swarm_.between_moves);
    }
    if (swarm_.changelog_settings.contains("retention.bytes")) {
      changelog_removals_.emplace(cluster_, random_.Fork("changelog removals"), kChangelog, 1);
      changelog_removals_->Start(Duration::Seconds(8));
    }
    // By then the first request of a group has usually created the topic.
    cluster_.executor().PostAfter(Duration::Seconds(2), [this] {
      for (const char* topic : kInternalTopics) {
        if (topic == std::string_view(kTransactionStateTopic) && !swarm_.has_transactions) continue;
        cluster_.AlterLater(topic, {{"segment.bytes", "1024"}, {"delete.retention.ms", "500"}});
      }
    });
  }

  // Returns true if the simulation can continue.
  bool FinishKafkaClients() {
    kafka_->Stop();
    if (AwaitNowAndThen(kKafkaWithin, "the Kafka clients have not finished",
                        [&] { return kafka_->WhatIsLeft().empty(); })) {
      return true;
    }
    cluster_.plane().WriteTrace("Kafka clients: " + kafka_->WhatIsLeft());
    return false;
  }

  // Returns true if the simulation can continue.
  bool CheckChangelog() {
    const bool is_whole = AwaitNowAndThen(kQuietWithin, "a compacted topic is not whole", [&] {
      return changelog_->idle() && cluster_.IsWhole(kChangelog) &&
             cluster_.IsWhole(kConsumerOffsetsTopic);
    });
    if (!is_whole) {
      cluster_.plane().WriteTrace(cluster_.WhyNotWhole(kChangelog) +
                                  cluster_.WhyNotWhole(kConsumerOffsetsTopic));
    } else if (const std::string wrong = changelog_->CheckFinal(); !wrong.empty()) {
      cluster_.Break(wrong);
    }
    result_.coverage.Count("tombstones found removed", changelog_->history().removed_tombstones());
    return cluster_.violation().empty();
  }

  // Returns true if the simulation can continue.
  bool Await(Duration limit, const std::string& what, const std::function<bool()>& done) {
    if (cluster_.RunUntil(limit, done)) return true;
    cluster_.Break(what + " within " + SecondsText(limit));
    return false;
  }
  // Like Await(), for an expensive condition. The time limit starts again whenever the value of
  // `progress` changes, because the duration depends on how much the faults have left to do.
  bool AwaitNowAndThen(
      Duration limit, const std::string& what, const std::function<bool()>& done,
      const std::function<int64_t()>& progress = [] { return 0; }) {
    MonotonicTime until = cluster_.scheduler().now() + limit;
    int64_t reached = progress();
    while (cluster_.violation().empty()) {
      if (done()) return true;
      if (const int64_t now = progress(); now != reached) {
        reached = now;
        until = cluster_.scheduler().now() + limit;
      }
      if (cluster_.scheduler().now() >= until) {
        cluster_.Break(what + " within " + SecondsText(limit));
        break;
      }
      cluster_.RunFor(Duration::Milliseconds(100));
    }
    return false;
  }

  uint64_t Acknowledged() const {
    uint64_t sum = 0;
    for (const auto& producer : producers_) sum += producer->counters().acknowledged;
    return sum;
  }
  bool IsIdle() {
    for (const auto& producer : producers_) {
      if (!producer->idle()) return false;
    }
    return (!offsets_ || offsets_->idle()) && (!removals_ || removals_->idle()) &&
           cluster_.plane().admin().idle();
  }

  // Writes the last errors of the clients and the state of the topic to the trace. Returns false.
  bool TraceFailures() {
    for (const auto& producer : producers_) {
      cluster_.plane().WriteTrace(producer->name() + ": " + Describe(producer->last_failure()));
    }
    if (offsets_) cluster_.plane().WriteTrace("offsets: " + Describe(offsets_->last_failure()));
    for (int i = 0; i < swarm_.partitions; ++i) {
      cluster_.plane().WriteTrace(cluster_.DescribeReplicas(kTopic, i));
    }
    return false;
  }

  // Returns true if each partition of the topic can lose one replica and keep its minimum.
  bool HasSpareReplicas(std::string_view name) {
    if (cluster_.plane().Active() < 0) return false;
    const Topic* found = cluster_.plane().ImageOf(cluster_.plane().Active()).FindTopic(name);
    if (found == nullptr) return false;
    const Topic& topic = *found;
    return std::ranges::all_of(topic.partitions, [&](const Partition& partition) {
      return !partition.IsReassigned() &&
             partition.replicas.size() >
                 EffectiveMinInsyncReplicas(topic.configs, partition.ReplicasForMinIsr());
    });
  }

  // Acts as the operator for whom such a partition waits. These topics hold no records.
  void ElectIfTheLastInSyncLogIsLost() {
    const int active = cluster_.plane().Active();
    if (active < 0) return;
    const MetadataImage& image = cluster_.plane().ImageOf(active);
    for (const PartitionId& id : image.PartitionsLedBy(kNoBroker)) {
      const Partition& partition = *image.FindPartition(id);
      if (image.FindTopicIncludingDeleted(id.topic)->deletion) continue;
      const std::string topic = image.FindTopicIncludingDeleted(id.topic)->name;
      const bool has_lost_log =
          partition.note.find("its journal is damaged") != std::string::npos ||
          (swarm_.loses_disks &&
           partition.note.find("returned without directory") != std::string::npos);
      // A partition that was created while its other brokers were down has had only one in-sync
      // replica. One that was created after the loss, but before the controller learned of it, may
      // have had only one that worked.
      const bool was_replicated = partition.replicas.size() > 1 && !metadata_.WasAlwaysAlone(id) &&
                                  cluster_.HasLostACopy(id);
      if (was_replicated || !topic.starts_with("topic-") || !has_lost_log) continue;
      // If the election fails, the next call repeats it.
      cluster_.ElectUncleanly(topic, id.index.value());
      return;
    }
  }

  // Random stalls of the disks continue after the other faults. A broker that syncs often then
  // stalls much more often than idle brokers do, and rightly stays demoted (decision 0104).
  void EndDiskStallsIfABrokerIsDemoted() {
    ControlPlane& plane = cluster_.plane();
    if (plane.Active() < 0) return;
    for (const auto& [id, broker] : plane.ImageOf(plane.Active()).brokers()) {
      if (std::ranges::any_of(broker.directories, &BrokerDirectory::is_demoted))
        plane.EndDiskStalls();
    }
  }

  // Checks that all clients make progress while a fault lasts that the cluster can work around.
  // Returns true if the simulation can continue.
  bool CheckProgressDuringFault() {
    const MonotonicTime until = cluster_.scheduler().now() + kWholeWithin;
    while (cluster_.violation().empty() && !cluster_.IsEverythingWhole()) {
      if (cluster_.scheduler().now() >= until) {
        cluster_.Break("not every topic is whole within " + SecondsText(kWholeWithin) + ": " +
                       cluster_.WhyNotEverythingIsWhole());
      }
      ElectIfTheLastInSyncLogIsLost();
      EndDiskStallsIfABrokerIsDemoted();
      cluster_.RunFor(Duration::Milliseconds(100));
    }
    if (!cluster_.violation().empty()) return false;
    if (!HasSpareReplicas(kTopic)) return true;
    LastingFault fault(cluster_, random_.Fork("lasting fault"), kTopic, clients_);
    result_.coverage.Count("lasting faults");
    // Records and commits from before the leader's lease has ended prove little.
    cluster_.RunFor(Duration::Seconds(8));
    // A request for fewer replicas may have waited for a controller until now.
    if (!HasSpareReplicas(kTopic)) return true;
    const bool can_commit = offsets_ && HasSpareReplicas(kConsumerOffsetsTopic);
    const MonotonicTime since = cluster_.scheduler().now();
    const Duration limit = fault.limit() - Duration::Seconds(8);
    const auto offsets = offsets_ ? offsets_->counters() : OffsetsWorkload::Counters();
    const auto await = [&](const std::string& what, const std::function<bool()>& done) {
      return AwaitNowAndThen(since + limit - cluster_.scheduler().now(),
                             "no progress with " + fault.name() + ": " + what, done) ||
             TraceFailures();
    };
    if (!await("a producer got no acknowledgement", [&] {
          return std::ranges::all_of(
              producers_, [&](const auto& producer) { return producer->HasProgressSince(since); });
        })) {
      return false;
    }
    std::vector<Offset> ends;
    for (int i = 0; i < swarm_.partitions; ++i) ends.push_back(cluster_.CommittedEndOf(kTopic, i));
    return await("the consumer got no records",
                 [&] {
                   for (int i = 0; i < swarm_.partitions; ++i) {
                     if (consumer_->PositionOf(i) < ends[static_cast<size_t>(i)]) return false;
                   }
                   return true;
                 }) &&
           await("no offset was committed and read",
                 [&] {
                   return !can_commit || (offsets_->counters().committed > offsets.committed &&
                                          offsets_->counters().read > offsets.read);
                 }) &&
           AwaitNowAndThen(Duration::Seconds(20), "health does not name " + fault.name() + ",",
                           [&] {
                             const std::string why = fault.WhyNotNamed();
                             if (!why.empty()) cluster_.plane().WriteTrace("health: " + why);
                             return why.empty();
                           });
  }

  // The final read ends at the high watermark. That of a new leader may be below acknowledged
  // records for as long as an in-sync follower does not answer.
  bool IsAllCommitted() {
    if (!cluster_.IsWhole(kTopic)) return false;
    for (int i = 0; i < swarm_.partitions; ++i) {
      const broker::Replica& leader =
          *cluster_.plane().FindReplica(cluster_.LeaderOf(kTopic, i), cluster_.IdOf(kTopic, i));
      if (leader.high_watermark() < leader.log().log_end()) return false;
    }
    return true;
  }

  // Checks the cluster after the faults: it must recover, accept requests, and have lost nothing.
  void Recover() {
    if (!AwaitNowAndThen(kWholeWithin, "after the last fault not whole", [&] {
          cluster_.RestoreLastRottenReplica();
          cluster_.ReadRotten();
          return cluster_.IsWhole(kTopic);
        })) {
      return cluster_.plane().WriteTrace(cluster_.WhyNotWhole(kTopic));
    }
    const uint64_t acknowledged = Acknowledged();
    const auto offsets_before = offsets_ ? offsets_->counters() : OffsetsWorkload::Counters();
    if (!Await(Duration::Seconds(30), "a whole cluster acknowledged nothing",
               [&] { return Acknowledged() > acknowledged; })) {
      TraceFailures();
      return;
    }
    const bool serves =
        Await(Duration::Seconds(30), "a whole cluster committed or read no offset", [&] {
          return !offsets_ || (offsets_->counters().committed > offsets_before.committed &&
                               offsets_->counters().read > offsets_before.read);
        });
    if (!serves || (swarm_.has_lasting_fault && !CheckProgressDuringFault())) return;
    for (const auto& producer : producers_) producer->Stop();
    if (offsets_) offsets_->Stop();
    if (removals_) removals_->Stop();
    if (transaction_removals_) transaction_removals_->Stop();
    if (changelog_) changelog_->Stop();
    if (changelog_removals_) changelog_removals_->Stop();
    cluster_.plane().admin().Stop();
    const bool quiet =
        Await(kQuietWithin, "requests had no outcome", [&] { return IsIdle(); }) &&
        (!kafka_ || FinishKafkaClients()) && (!transactions_ || FinishTransactions()) &&
        (!changelog_ || CheckChangelog()) && (!undeletes_ || undeletes_->CheckFinal()) &&
        AwaitNowAndThen(kWholeWithin, "the last records are not committed",
                        [&] { return IsAllCommitted(); }) &&
        AwaitNowAndThen(kReadWithin, "the consumer has not read everything",
                        [&] { return consumer_->IsAtEnd(); }) &&
        AwaitNowAndThen(
            kReadWithin, "the group has not read and committed everything, and nothing more",
            [&] { return group_ == nullptr || group_->IsAtEnd(); },
            [&] { return group_ == nullptr ? 0 : group_->Committed(); }) &&
        (!queue_ || queue_->CheckFinal()) && (!bucket_ || bucket_->CheckFinal()) &&
        // A session that a fault has broken may have ended only now.
        AwaitNowAndThen(kWholeWithin, "not whole at the end", [&] { return IsAllCommitted(); });
    if (!quiet) return cluster_.plane().WriteTrace(cluster_.WhyNotWhole(kTopic));
    CheckFinal();
  }

  void Finish(control_sim::QuorumWorkload& quorum) {
    quorum.Stop();
    Await(kWholeWithin, "a change of the voters is not complete", [&] { return quorum.idle(); });
    result_.coverage.Count("voters replaced", quorum.counters().replacements);
    result_.coverage.Count("addresses of controllers changed", quorum.counters().moves);
    result_.coverage.Count("transfers of the quorum's leadership", quorum.counters().transfers);
    result_.coverage.Count("snapshots damaged", quorum.counters().damages);
  }

  void Finish(control_sim::UpgradeWorkload& upgrade, BalanceWorkload& balance) {
    if (upgrade.is_raised()) result_.coverage.Count("levels raised during faults");
    upgrade.Finish();
    AwaitNowAndThen(kWholeWithin, "the feature level is not raised", [&] {
      // A registered broker that is down prevents the upgrade, as it should.
      if (!upgrade.is_raised()) balance.ReviveLostBrokers();
      return upgrade.is_raised();
    });
    result_.coverage.Count("old nodes refused", upgrade.counters().outsiders);
    result_.coverage.Count("nodes upgraded", upgrade.counters().upgraded);
    result_.coverage.Count("nodes taken back", upgrade.counters().taken_back);
    result_.coverage.Count("upgrades refused", upgrade.counters().refused);
  }

  void CheckFinal() {
    if (group_ != nullptr) group_->RecordEnd();
    recorder_.RecordEnd(kTopic, swarm_.partitions);
    if (const std::string wrong = recorder_.Check(); !wrong.empty()) return cluster_.Break(wrong);
    const std::string again = removals_ ? removals_->CheckFinal() : "";
    if (!again.empty()) return cluster_.Break(again);
    if (!swarm_.admin || cluster_.plane().Active() < 0) return;
    const MetadataImage& image = cluster_.plane().ImageOf(cluster_.plane().Active());
    if (const std::string wrong = cluster_.plane().admin().CheckFinal(image); !wrong.empty()) {
      cluster_.Break(wrong);
    }
  }

  void Report() {
    result_.violation = cluster_.violation();
    if (!result_.violation.empty()) {
      std::ostringstream out;
      out << cluster_.scheduler().now() << ": " << result_.violation;
      result_.violation = out.str();
    }
    result_.events = cluster_.scheduler().events();
    result_.simulated = cluster_.scheduler().now() - SimScheduler().now();
    result_.trace_hash = cluster_.scheduler().trace_hash();
    Coverage& coverage = result_.coverage;
    coverage.Count("snapshots installed", cluster_.plane().snapshots_installed());
    for (const auto& producer : producers_) {
      coverage.Count("sent", producer->counters().sent);
      coverage.Count("acknowledged", producer->counters().acknowledged);
      coverage.Count("sends refused", producer->counters().refused);
      coverage.Count("sends unknown", producer->counters().unknown);
      coverage.Count("retries answered as duplicates", producer->counters().duplicates);
    }
    if (consumer_) {
      coverage.Count("polled", consumer_->polled());
      coverage.Count("skips of the consumer", consumer_->skips());
    }
    if (offsets_) {
      coverage.Count("offsets committed", offsets_->counters().committed);
      coverage.Count("offsets read", offsets_->counters().read);
      coverage.Count("coordinators found elsewhere", offsets_->counters().moves);
    }
    if (removals_) coverage.Count("records deleted by offset", removals_->done());
    coverage.Count("batches committed", cluster_.counters().batches_committed);
    coverage.Count("batches compared", cluster_.counters().batches_compared);
    coverage.Count("partition leaders", cluster_.counters().leaders);
    coverage.Count("truncations", cluster_.counters().truncations);
    coverage.Count("logs shorter after a restart", cluster_.counters().recovered_shorter);
    coverage.Count("operations checked", recorder_.history().operations());
    coverage.Count("log starts moved", cluster_.counters().log_starts_moved);
    coverage.Count("uploaded segments given up", cluster_.counters().given_up);
    coverage.Count("followers rebuilt", cluster_.counters().rebuilt);
    coverage.Count("compactions", cluster_.counters().compactions);
    coverage.Count("compactions of offsets", cluster_.counters().offsets_compactions);
    coverage.Count("compacted logs copied again", cluster_.counters().copied_again);
    coverage.Count("damaged replicas replaced", cluster_.counters().replaced);
    for (int node = control_sim::ControlPlane::kControllers; node < cluster_.plane().nodes();
         ++node) {
      if (!cluster_.plane().IsUp(node)) continue;
      for (const broker::ReplicaManager* shard : cluster_.plane().ShardsOf(node)) {
        coverage.Count("reads from files", shard->reads().finished());
        coverage.Count("outdated reads discarded", shard->reads().outdated());
      }
    }
    coverage.Count("controllers became active", cluster_.plane().activations());
    const auto& admin = cluster_.plane().admin().counters();
    coverage.Count("other topics created", admin.created);
    coverage.Count("other topics deleted", admin.deleted);
    // Ends all requests before their clients are destroyed.
    cluster_.executor().Stop();
  }

  RunResult& result_;
  const Random random_;
  const Swarm swarm_;
  Cluster cluster_;
  Recorder recorder_;
  MetadataCoverage metadata_;
  std::vector<std::unique_ptr<ProducerWorkload>> producers_;
  std::optional<ConsumerWorkload> consumer_;
  std::optional<OffsetsWorkload> offsets_;
  std::optional<OrderWorkload> order_;
  std::optional<UndeleteWorkload> undeletes_;
  std::optional<BucketWorkload> bucket_;
  std::optional<RemovalWorkload> removals_;
  std::optional<ReassignmentWorkload> moves_;
  std::optional<ChangelogWorkload> changelog_;
  std::optional<ReassignmentWorkload> changelog_moves_;
  std::optional<RemovalWorkload> changelog_removals_;
  std::unique_ptr<GroupWorkload> group_;
  std::optional<KafkaWorkload> kafka_;
  std::optional<TransactionWorkload> transactions_;
  std::optional<ReassignmentWorkload> transaction_moves_;
  std::optional<RemovalWorkload> transaction_removals_;
  std::optional<QueueWorkload> queue_;
  std::vector<std::string> clients_;
};

}  // namespace

Swarm SwarmOf(uint64_t seed) { return Swarm::Draw(Random(seed).Fork("swarm")); }

RunResult RunSeed(const RunOptions& options) {
  RunResult result;
  Run(options, result).Execute();
  return result;
}

std::string ReplayCommand(uint64_t seed) { return "tools/simulate --seed " + std::to_string(seed); }

}  // namespace conclave::cluster_sim
