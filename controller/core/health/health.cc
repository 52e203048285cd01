#include "controller/core/health/health.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/deleted_topics.h"
#include "controller/core/health/directory_health.h"
#include "controller/core/health/listener_health.h"

namespace conclave::controller {
namespace {

// Why a replica is not in sync, and what an operator can do about it. If a partition has several
// reasons, the operator gets the advice for the first one in the order of `Step`.
struct Reason {
  enum class Step { kSeeBroker, kCheckNetwork, kRemoveCause, kRepair, kWait };
  Step step;
  std::string text;

  friend auto operator<=>(const Reason&, const Reason&) = default;
};

std::string NextStep(Reason::Step step) {
  switch (step) {
    case Reason::Step::kSeeBroker:
      return "See the entry of this broker below";
    case Reason::Step::kCheckNetwork:
      return "Check the network between the two brokers, and `advertised.listener` of the leader";
    case Reason::Step::kRemoveCause:
      return "The broker keeps trying. If this lasts, remove the cause; the broker's log has the "
             "error of each partition";
    case Reason::Step::kRepair:
      return "Nothing, if another replica is in sync: the broker copies all records from it. "
             "'conclave topic describe' shows the details";
    case Reason::Step::kWait:
      return "Wait until the copy is complete. 'conclave cluster health --wait' returns then. A "
             "copy slows down while it delays producers. To speed it up, raise "
             "replica.copy.min.bytes.per.second";
  }
  return "";
}

std::string Count(size_t partitions) {
  return partitions == 1 ? "1 partition" : absl::StrCat(partitions, " partitions");
}

std::string DescribeProblem(v1::HealthProblem problem, size_t count) {
  const std::string partitions = Count(count);
  const char* const have = count == 1 ? " has" : " have";
  switch (problem) {
    case v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE:
      return absl::StrCat(partitions, have, " no leader and can be neither written nor read");
    case v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM:
      return absl::StrCat(partitions, have,
                          " fewer in-sync replicas than min.insync.replicas, so records with "
                          "acks=all are refused");
    case v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM:
      return absl::StrCat(partitions, have,
                          " no spare in-sync replica: if one more fails, records with acks=all are "
                          "refused");
    default:
      return absl::StrCat(partitions, have, " replicas that are not in sync");
  }
}

// Returns true if the broker should have an in-sync replica of the partition, but has none.
bool IsMissing(const Partition& partition, BrokerId broker) {
  return partition.Stays(broker) && !partition.IsBeingAdded(broker) && !partition.InIsr(broker);
}

v1::DirectoryState StateOf(const v1::DescribeBrokerResponse& broker, DirectoryId directory) {
  const auto found =
      std::ranges::find(broker.directories(), directory.ToBytes(), &v1::DirectoryDescription::id);
  return found == broker.directories().end() ? v1::DIRECTORY_STATE_ONLINE : found->state();
}

class HealthAssessment {
 public:
  explicit HealthAssessment(const HealthInputs& inputs) : in_(inputs) {
    for (const auto& [broker, answer] : in_.answers) {
      if (!answer.ok()) continue;
      for (const v1::FollowerFailure& failure : answer->follower_failures()) {
        if (const auto topic = TopicId::FromBytes(failure.topic_id()))
          failing_followers_.emplace(broker,
                                     PartitionId{*topic, PartitionIndex(failure.partition())});
      }
    }
  }

  v1::GetHealthResponse Run() {
    AssessPartitions();
    AssessDeletedTopics();
    for (const auto& [id, broker] : in_.image.brokers()) AssessBroker(broker);
    for (const auto& [id, why] : in_.other_histories) AddOtherHistory(id, why);
    AddFindings(FindListenerProblems(in_.image));
    AddFindings(FindQuorumProblems(in_.quorum, in_.voter_silence, in_.controller_answers));
    response_.set_cluster_id(in_.image.cluster_id().ToBytes());
    response_.set_brokers(static_cast<int32_t>(in_.image.brokers().size()));
    response_.set_controllers(in_.quorum.voters_size());
    response_.set_topics(static_cast<int32_t>(in_.image.visible_topic_count()));
    response_.set_partitions(static_cast<int32_t>(in_.image.visible_partition_count()));
    return std::move(response_);
  }

 private:
  // The problem, its cause and the next step. The order of the problems is their severity.
  using Group = std::tuple<v1::HealthProblem, std::string, std::string>;
  using Partitions = std::map<std::string, std::vector<int32_t>>;

  void AssessPartitions() {
    std::map<Group, Partitions> groups;
    for (const auto& [topic_id, topic] : in_.image.topics_including_deleted()) {
      if (topic->deletion) continue;
      for (size_t i = 0; i < topic->partitions.size(); ++i) {
        const PartitionId id{topic_id, PartitionIndex(static_cast<int32_t>(i))};
        if (const auto group = GroupOf(*topic, id, topic->partitions[i])) {
          groups[*group][topic->name].push_back(id.index.value());
        }
      }
    }
    for (const auto& [group, partitions] : groups) AddPartitions(group, partitions);
  }

  // Adds one warning for all deleted topics that may lack records.
  void AssessDeletedTopics() {
    v1::HealthFinding finding;
    size_t count = 0;
    bool has_older_deletion = false;
    for (const auto& [unix_ms, id] : in_.image.deleted_topics()) {
      const Topic& topic = *in_.image.FindTopicIncludingDeleted(id);
      const std::string loss = DescribePossibleLoss(topic);
      if (!loss.empty() && ++count == 1) finding.set_cause(loss);
      has_older_deletion |= AwaitsOperator(in_.image, *topic.deletion);
    }
    if (has_older_deletion) AddDeletedBeforeRecovery();
    if (count == 0) return;
    finding.set_problem(v1::HEALTH_PROBLEM_DELETED_TOPIC_INCOMPLETE);
    finding.set_is_warning(true);
    finding.set_what(absl::StrCat(count, count == 1 ? " deleted topic" : " deleted topics",
                                  " cannot be undeleted with all records now"));
    finding.set_next_step(
        "See 'conclave topic list --deleted'. If nobody needs such a topic, run 'conclave topic "
        "delete NAME --purge --id ID'. "
        "A transaction that wrote to it cannot end before that, or before its partitions have "
        "leaders");
    *response_.add_findings() = std::move(finding);
  }

  void AddDeletedBeforeRecovery() {
    v1::HealthFinding& finding = *response_.add_findings();
    finding.set_problem(v1::HEALTH_PROBLEM_TOPIC_DELETED_BEFORE_RECOVERY);
    finding.set_is_warning(true);
    finding.set_what(
        "the cluster does not purge the topics that were deleted before the recovery of the "
        "quorum");
    finding.set_cause(
        "the recovery may have lost an undelete, so their records may still be needed");
    finding.set_next_step(
        "See 'conclave topic list --deleted'. Undelete each such topic, or run 'conclave topic "
        "delete NAME --purge --id ID'");
  }

  // Returns nullopt if all replicas of the partition are in sync.
  std::optional<Group> GroupOf(const Topic& topic, const PartitionId& id,
                               const Partition& partition) const {
    const v1::HealthProblem problem = ProblemOf(topic, partition);
    if (problem == v1::HEALTH_PROBLEM_UNSPECIFIED) return std::nullopt;
    if (problem == v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE) {
      // The note was written when the leader was lost, and assumes that fenced brokers have
      // stopped.
      for (const BrokerId member : partition.isr) {
        const v1::DescribeBrokerResponse* answer = RunningFenced(member);
        if (answer == nullptr || answer->session_problem().empty()) continue;
        return Group{
            problem,
            absl::StrCat("broker ", member.value(),
                         " is in sync and running, but has no session with the active controller"),
            NextStep(Reason::Step::kSeeBroker)};
      }
      return Group{problem, partition.note,
                   "Do what the cause says. 'A partition has no leader' in docs/emergencies.md has "
                   "more"};
    }
    std::vector<Reason> reasons;
    for (const PartitionReplica& replica : partition.replicas) {
      if (!IsMissing(partition, replica.broker)) continue;
      reasons.push_back(WhyNotInSync(replica.broker, replica.directory, id, partition.leader));
    }
    std::sort(reasons.begin(), reasons.end());
    const std::string cause = absl::StrJoin(
        reasons, "; ", [](std::string* out, const Reason& reason) { out->append(reason.text); });
    const std::string next = NextStep(reasons.empty() ? Reason::Step::kWait : reasons.front().step);
    return Group{problem, cause, next};
  }

  Reason WhyNotInSync(BrokerId id, DirectoryId directory, const PartitionId& partition,
                      BrokerId leader) const {
    const std::string name = absl::StrCat("broker ", id.value());
    const Broker* broker = in_.image.FindBroker(id);
    if (broker == nullptr || broker->fenced)
      return {Reason::Step::kSeeBroker, name + (RunningFenced(id) ? " is not active" : " is down")};
    if (broker->stopping) return {Reason::Step::kSeeBroker, name + " is stopping"};
    const BrokerDirectory* disk = broker->FindDirectory(directory);
    if (disk == nullptr || disk->offline)
      return {Reason::Step::kSeeBroker, absl::StrCat("their directory on ", name, " is offline")};
    if (in_.reports.IsDamaged(id, partition)) {
      return {Reason::Step::kRepair, absl::StrCat("the records on ", name, " are damaged")};
    }
    const v1::DescribeBrokerResponse* answer = AnswerOf(id);
    if (answer == nullptr) return {Reason::Step::kSeeBroker, name + " does not answer"};
    for (const v1::UnreachableLeader& unreachable : answer->unreachable_leaders()) {
      if (unreachable.broker_id() != leader.value()) continue;
      return {Reason::Step::kCheckNetwork, absl::StrCat(name, " cannot reach the leader, broker ",
                                                        leader.value(), ": ", unreachable.error())};
    }
    const v1::DirectoryState state = StateOf(*answer, directory);
    if (state == v1::DIRECTORY_STATE_FULL) {
      return {Reason::Step::kSeeBroker, absl::StrCat("the disk of ", name, " is full")};
    }
    if (state != v1::DIRECTORY_STATE_ONLINE || disk->cannot_write) {
      return {Reason::Step::kSeeBroker,
              absl::StrCat("the disk of ", name, " does not store records")};
    }
    if (failing_followers_.contains({id, partition})) {
      // Errors often name their partition, so each one would make a finding of its own.
      return {Reason::Step::kRemoveCause,
              absl::StrCat(name, " reports that it cannot follow the leader",
                           answer->follower_failures_size() == 1 ? ": " : ", for example: ",
                           answer->follower_failures(0).error())};
    }
    if (disk->is_demoted) return {Reason::Step::kSeeBroker, name + " is demoted"};
    return {Reason::Step::kWait, name + " has not caught up with the leader, and reports no error"};
  }

  // Returns nullptr if the broker did not answer.
  const v1::DescribeBrokerResponse* AnswerOf(BrokerId id) const {
    const auto answer = in_.answers.find(id);
    return answer == in_.answers.end() || !answer->second.ok() ? nullptr : &*answer->second;
  }

  // Returns the answer of a fenced broker; nullptr if it did not answer.
  const v1::DescribeBrokerResponse* RunningFenced(BrokerId id) const {
    const auto answer = in_.fenced_answers.find(id);
    if (answer == in_.fenced_answers.end() || !answer->second.ok()) return nullptr;
    return answer->second->broker_id() == id.value() ? &*answer->second : nullptr;
  }

  void AddPartitions(const Group& group, const Partitions& partitions) {
    v1::HealthFinding& finding = *response_.add_findings();
    size_t count = 0;
    for (const auto& [topic, indexes] : partitions) {
      v1::TopicPartitions& out = *finding.add_partitions();
      out.set_topic(topic);
      out.mutable_partitions()->Add(indexes.begin(), indexes.end());
      count += indexes.size();
    }
    finding.set_problem(std::get<v1::HealthProblem>(group));
    finding.set_what(DescribeProblem(finding.problem(), count));
    finding.set_cause(std::get<1>(group));
    finding.set_next_step(std::get<2>(group));
  }

  void AssessBroker(const Broker& broker) {
    if (broker.fenced && in_.other_histories.contains(broker.id)) return;
    if (broker.fenced) return AddDown(broker);
    AddDamage(broker);
    AddSetAside(broker);
    AddFindings(FindSlowness(in_.image, broker, in_.reports));
    AddFindings(FindHangingDisks(broker, in_.reports));
    const auto answer = in_.answers.find(broker.id);
    if (answer == in_.answers.end()) return;
    if (!answer->second.ok())
      return AddUnreachable(broker, std::string(answer->second.status().message()));
    const v1::DescribeBrokerResponse& description = *answer->second;
    if (description.broker_id() != broker.id.value()) {
      return AddUnreachable(broker,
                            absl::StrCat("broker ", description.broker_id(), " answers there"));
    }
    AddCompactionFailures(broker, description);
    AddTooManyProducers(broker, description.partition_with_too_many_producers());
    for (const v1::OpenTransaction& open : description.transactions()) AddTransaction(broker, open);
    response_.mutable_findings()->MergeFrom(description.share_findings());
    response_.mutable_findings()->MergeFrom(description.memory_findings());
    AddFindings(FindDirectoryProblems(in_.image, broker, description));
  }

  void AddFindings(std::vector<v1::HealthFinding> findings) {
    for (v1::HealthFinding& finding : findings) *response_.add_findings() = std::move(finding);
  }

  void AddTransaction(const Broker& coordinator, const v1::OpenTransaction& open) {
    if (!response_.has_oldest_transaction() ||
        open.age_ms() > response_.oldest_transaction().age_ms())
      *response_.mutable_oldest_transaction() = open;
    if (open.delay().empty()) return;
    Add(coordinator, v1::HEALTH_PROBLEM_TRANSACTION_DELAYED,
        absl::StrCat("cannot end the transaction of the transactional id \"",
                     open.transactional_id(), "\", which began ", open.age_ms() / 1000, " s ago"),
        open.delay(),
        "Repair that partition. If its topic is deleted, start its brokers again, or run 'conclave "
        "topic delete NAME --purge --id ID'. The transaction then ends by itself. Until then, its "
        "producer "
        "and consumers of committed records wait");
  }

  void AddTooManyProducers(const Broker& broker, const std::string& partition) {
    if (partition.empty()) return;
    Add(broker, v1::HEALTH_PROBLEM_TOO_MANY_PRODUCERS,
        "has too many producers. If it forgets one early, a late retry may be stored twice",
        "it has reached producer.id.max.entries in the last hour. Transactional producers stay for "
        "five minutes even above this limit. Many producers write to " +
            partition,
        "Look for an application that creates a new producer or transactional id for each record, "
        "or raise the setting");
    response_.mutable_findings()->rbegin()->set_is_warning(true);
  }

  // Adds one finding for the broker, with the cause of the oldest failure.
  void AddCompactionFailures(const Broker& broker, const v1::DescribeBrokerResponse& description) {
    Partitions partitions;
    const v1::CompactionFailure* oldest = nullptr;
    for (const v1::CompactionFailure& failure : description.compaction_failures()) {
      partitions[failure.topic()].push_back(failure.partition());
      if (oldest == nullptr || failure.failing_for_ms() > oldest->failing_for_ms()) {
        oldest = &failure;
      }
    }
    if (oldest == nullptr) return;
    AddPartitions({v1::HEALTH_PROBLEM_COMPACTION_FAILS,
                   absl::StrCat(oldest->topic(), "-", oldest->partition(), " has been failing for ",
                                oldest->failing_for_ms() / 1000, " s: ", oldest->error()),
                   "Remove the cause, because the logs grow meanwhile. The broker tries again "
                   "within five minutes, and its log has the error of each partition"},
                  partitions);
    v1::HealthFinding& finding = *response_.mutable_findings()->rbegin();
    finding.set_broker_id(broker.id.value());
    finding.set_what(
        absl::StrCat("broker ", broker.id.value(), " cannot compact ",
                     Count(static_cast<size_t>(description.compaction_failures_size()))));
  }

  // The metadata may not know this broker at all.
  void AddOtherHistory(BrokerId id, const std::string& why) {
    v1::HealthFinding& finding = *response_.add_findings();
    finding.set_problem(v1::HEALTH_PROBLEM_BROKER_DOWN);
    finding.set_broker_id(id.value());
    finding.set_what(absl::StrCat("broker ", id.value(), " cannot register"));
    finding.set_cause(why);
    finding.set_next_step("Follow 'The quorum is lost' in docs/emergencies.md");
  }

  void AddRunningFenced(const Broker& broker, const std::string& cause, const std::string& report) {
    Add(broker, v1::HEALTH_PROBLEM_BROKER_DOWN, "is running, but is not active",
        report.empty() ? cause : absl::StrCat(cause, ". It reports ", report),
        report.empty() ? "Wait if it is starting or stopping. Otherwise read its log"
                       : "Remove the cause that it reports. If it gets no answer, check the "
                         "network and the firewall from this broker to the controllers");
  }

  void AddDown(const Broker& broker) {
    const auto reason = in_.fenced_reasons.find(broker.id);
    const std::string cause = reason == in_.fenced_reasons.end()
                                  ? "it has not contacted the active controller since that became "
                                    "active"
                                  : reason->second;
    if (const v1::DescribeBrokerResponse* answer = RunningFenced(broker.id))
      return AddRunningFenced(broker, cause, answer->session_problem());
    const std::string remove =
        absl::StrCat("remove it with 'conclave broker decommission ", broker.id.value(), "'");
    Add(broker, v1::HEALTH_PROBLEM_BROKER_DOWN, "is not active",
        broker.stopping ? "it has been stopped" : cause,
        in_.image.PartitionsOn(broker.id).empty()
            ? absl::StrCat("It has no replicas, so you can ", remove,
                           ". To keep it, read the end of its log and start it")
            : absl::StrCat("If its process has ended, read the end of its log and start it. If the "
                           "process is paused "
                           "or hangs, continue or restart it; if it runs, read its log and check "
                           "its network. If it will "
                           "not return, ",
                           remove));
  }

  void AddUnreachable(const Broker& broker, const std::string& error) {
    Add(broker, v1::HEALTH_PROBLEM_BROKER_UNREACHABLE, "cannot be reached at its address", error,
        "Clients and other brokers use this address. Check that the process runs and is not paused "
        "or overloaded, and that "
        "`advertised.listener` in its configuration is an address that other machines can reach");
  }

  void AddDamage(const Broker& broker) {
    const ReplicaReports::Damages& damages = in_.reports.DamagedOn(broker.id);
    Partitions partitions;
    const std::string* first = nullptr;
    for (const auto& [id, damage] : damages) {
      const Topic* topic = in_.image.FindTopicIncludingDeleted(id.topic);
      if (topic == nullptr) continue;
      partitions[topic->name].push_back(id.index.value());
      if (first == nullptr) first = &damage.what;
    }
    if (first == nullptr) return;
    AddPartitions({v1::HEALTH_PROBLEM_REPLICAS_DAMAGED, *first,
                   "If another replica is in sync, the broker copies all records from it. If not, "
                   "see 'A disk is damaged' in docs/emergencies.md"},
                  partitions);
    v1::HealthFinding& finding = *response_.mutable_findings()->rbegin();
    finding.set_broker_id(broker.id.value());
    finding.set_what(absl::StrCat("broker ", broker.id.value(), " has damaged records in ",
                                  Count(damages.size())));
  }

  // The description of the records completes the sentence.
  const char* CauseOfSetAside(const PartitionId& id) const {
    if (in_.image.links().CopyOf(id).has_rewind())
      return "a link has rewound the log to agree with its source, which removed ";
    if (in_.image.bucket().PointerOf(id).end() > 0)
      return "either the bucket or a newly elected leader may have lacked ";
    return "a leader was elected that lacked ";
  }

  void AddSetAside(const Broker& broker) {
    const std::vector<ReplicaReports::SetAside>& all = in_.reports.SetAsideOn(broker.id);
    if (all.empty()) return;
    Partitions partitions;
    for (const ReplicaReports::SetAside& records : all) {
      const Topic* topic = in_.image.FindTopicIncludingDeleted(records.partition.topic);
      if (topic == nullptr) continue;
      std::vector<int32_t>& indexes = partitions[topic->name];
      const int32_t index = records.partition.index.value();
      if (std::ranges::count(indexes, index) == 0) indexes.push_back(index);
    }
    AddPartitions(
        {v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE,
         absl::StrCat(CauseOfSetAside(all.front().partition), DescribeSetAside(all.front()),
                      all.size() == 1 ? "" : ", and those in the directories beside it"),
         "Read the .log files there with 'conclave dump segment --records FILE', and "
         "produce them again if you need them. Then move or delete the directory; that ends this "
         "entry. See 'Records were set aside' in docs/emergencies.md"},
        partitions);
    v1::HealthFinding& finding = *response_.mutable_findings()->rbegin();
    finding.set_broker_id(broker.id.value());
    finding.set_lasts(true);
    finding.set_what(absl::StrCat("broker ", broker.id.value(),
                                  " has set aside records that may have been acknowledged"));
  }

  void Add(const Broker& broker, v1::HealthProblem problem, const std::string& what,
           const std::string& cause, const std::string& next_step) {
    v1::HealthFinding& finding = *response_.add_findings();
    finding.set_problem(problem);
    finding.set_broker_id(broker.id.value());
    finding.set_what(absl::StrCat("broker ", broker.id.value(), " (", broker.endpoint, ") ", what));
    finding.set_cause(cause);
    finding.set_next_step(next_step);
  }

  const HealthInputs& in_;
  std::set<std::pair<BrokerId, PartitionId>> failing_followers_;
  v1::GetHealthResponse response_;
};

}  // namespace

v1::HealthProblem ProblemOf(const Topic& topic, const Partition& partition) {
  if (partition.leader == kNoBroker) return v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE;
  const size_t in_sync = partition.isr.size();
  const size_t minimum = EffectiveMinInsyncReplicas(topic.configs, partition.ReplicasForMinIsr());
  if (in_sync < minimum) return v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM;
  const bool is_whole = std::none_of(
      partition.replicas.begin(), partition.replicas.end(),
      [&](const PartitionReplica& replica) { return IsMissing(partition, replica.broker); });
  if (is_whole) return v1::HEALTH_PROBLEM_UNSPECIFIED;
  return in_sync == minimum ? v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM
                            : v1::HEALTH_PROBLEM_PARTITIONS_UNDER_REPLICATED;
}

std::string DescribeSetAside(const ReplicaReports::SetAside& records) {
  return absl::StrCat("the records at offsets ", records.first.value(), " to ",
                      records.end.value() - 1, " in ", records.directory);
}

v1::GetHealthResponse AssessHealth(const HealthInputs& inputs) {
  return HealthAssessment(inputs).Run();
}

}  // namespace conclave::controller
