#include "tests/simulation/operator/simulation.h"

#include <functional>
#include <sstream>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/network/rpc/admin_methods.h"
#include "tests/simulation/controllers/upgrade_workload.h"
#include "tests/simulation/operator/audit.h"
#include "tests/simulation/operator/groups.h"
#include "tests/simulation/operator/machines.h"
#include "tests/simulation/operator/repair.h"
#include "tests/simulation/operator/writers.h"

namespace conclave::operator_sim {
namespace {

using Features = std::map<std::string, bool>;

// Each round ends with a repair and all checks, because later steps would hide many faults.
constexpr int kRounds = 8;
constexpr int kStepsInRound = 30;

ControlPlane::Options OptionsWith(const Features& has, std::ostream* trace) {
  ControlPlane::Options options;
  options.brokers = has.at("balancer") ? 4 : 3;
  options.racks = has.at("racks") ? 2 : 0;
  options.directories = has.at("directories") ? 2 : 1;
  options.max_shards = has.at("shards") ? 2 : 1;
  options.is_secured = has.at("security");
  options.retention_check_interval = options.compaction.check_interval = Duration::Seconds(1);
  options.snapshot_bytes = 20'000;
  if (has.at("balancer"))
    options.balance = {.interval = Duration::Seconds(2),
                       .settle_time = Duration::Seconds(1),
                       .gone_time = Duration::Seconds(8)};
  if (has.at("upgrade"))
    options.release = control_sim::UpgradeWorkload::ReleaseWith(ThisRelease().highest_level - 1);
  options.text = trace;
  return options;
}

// The values are like RequestForm::text. Small segments let retention and compaction act soon.
ConfigMap TopicSettingsWith(const Features& has) {
  ConfigMap settings = {{"segment.bytes", "1024"}};
  if (has.at("compaction")) {
    settings["cleanup.policy"] = "compact";
    settings["delete.retention.ms"] = "(1000|30000)";
  } else if (has.at("bucket")) {
    settings["remote.storage.enable"] = "true";
    settings["local.retention.bytes"] = "(-2|0|3000)";
  }
  if (has.at("unclean_elections")) {
    settings["min.insync.replicas"] = "1";
    settings["unclean.leader.election.enable"] = "(true|true|false)";
  }
  if (has.at("retention") && !has.at("bucket")) settings["retention.bytes"] = "(500|3000)";
  if (has.at("unsynced")) settings["flush.policy"] = "replicated";
  return settings;
}

class OperatorRun {
 public:
  OperatorRun(uint64_t seed, std::ostream* trace)
      : features_(FeaturesOf(seed)),
        world_(Random(seed), OptionsWith(features_, trace), Has("link")) {}

  cluster_sim::RunResult Execute() {
    SetUp();
    for (int round = 0; round < kRounds && world_.violation().empty(); ++round) {
      PrepareRound();
      TakeSteps();
      if (world_.violation().empty()) CheckEnd();
    }
    std::ostringstream violation;
    if (!world_.violation().empty()) violation << world_.now() << ": " << world_.violation();
    return {violation.str(), world_.coverage(), world_.scheduler().events(),
            world_.now() - SimScheduler().now(), world_.scheduler().trace_hash()};
  }

 private:
  bool Has(const std::string& feature) const { return feature.empty() || features_.at(feature); }

  // A round leaves out most kinds of steps, so that the others meet more often (swarm testing).
  void AddStep(int weight, const std::string& feature, const std::function<void()>& step) {
    if (Has(feature) && world_.random().Chance(weight < 6 ? 0.3 : weight < 25 ? 0.6 : 1))
      steps_.insert(steps_.end(), static_cast<size_t>(weight), step);
  }

  void TakeSteps() {
    steps_.clear();
    for (const RequestForm& form : RequestForms())
      AddStep(form.weight, form.feature, [this, &form] { admin_.Perform(form); });
    AddApplicationSteps();
    AddMachineSteps();
    for (int i = 0; i < kStepsInRound && world_.violation().empty(); ++i) {
      world_.Choose(steps_)();
      if (Has("steady_writes")) WriteSomewhere();
      // Most steps follow so soon that the cluster has not finished the previous one.
      world_.RunFor(Duration::Milliseconds(
          world_.random().Between(0, world_.random().Chance(0.1) ? 4'000 : 300)));
    }
  }

  void SetUp() {
    world_.Await("the cluster does not start", [this] { return world_.WhyNotWhole(); });
    PrepareRound();
    admin_.Insist(admin_methods::kCreateTopics.name,
                  "topics { name: 'a' partitions: 1 replication_factor: (2|2|3) $configs }");
    if (Has("queue")) SetUpDeadLetters();
    if (Has("link")) SetUpSource();
  }

  // Without this, most runs would soon have no bucket, and topics that keep or accept no records.
  void PrepareRound() {
    std::string settings = MapEntry("set", "bucket.upload.interval.ms", "(1000|1000|5000)");
    if (Has("expiring_producers"))
      settings += MapEntry("set", "producer.id.expiration.ms", "1000") +
                  MapEntry("set", "transactional.id.expiration.ms", "3000");
    admin_.Insist(admin_methods::kAlterBrokerConfigs.name,
                  settings + "allow_deletion: true (|resets_others: true)");
    if (Has("bucket") && !world_.image().bucket().is_set()) {
      world_.RunFor(Duration::Seconds(1));
      world_.plane().bucket().objects().clear();
      admin_.Insist(admin_methods::kSetBucket.name, "url: 'file:///bucket'");
      world_.RunFor(Duration::Seconds(3));
    }
    for (const char* name : {"a", "b"}) {
      if (world_.random().Chance(0.6)) admin_.ResetTopicSettings(name);
    }
  }

  // No default of the cluster may delete the dead letters, or keep them from being written.
  void CreateDeadLetterTopic() {
    std::string text = absl::StrCat("topics { partitions: 1 name: '", kDeadLetters, "' ");
    for (const auto& [key, value] : ConfigMap{{"errors.deadletterqueue.group.enable", "true"},
                                              {"retention.ms", "-1"},
                                              {"retention.bytes", "-1"},
                                              {"cleanup.policy", "delete"},
                                              {"flush.policy", "fsync"},
                                              {"max.message.bytes", "1000000"}})
      text += MapEntry("configs", key, value);
    admin_.Insist(admin_methods::kCreateTopics.name, text + "}");
  }

  void SetUpDeadLetters() {
    CreateDeadLetterTopic();
    admin_.Insist(admin_methods::kAlterGroupConfigs.name,
                  absl::StrCat("name: '", kShareGroup, "' ",
                               MapEntry("set", "errors.deadletterqueue.topic.name", kDeadLetters)));
  }

  void SetUpSource() {
    const auto request = FromText<v1::CreateTopicsRequest>(
        absl::StrCat("topics { partitions: 1 name: '", kSourceTopic, "' ",
                     MapEntry("configs", "segment.bytes", "1024"), "}"));
    v1::CreateTopicsResponse response;
    world_.Await("the source has no topic", [&] {
      return ProblemIn(
          world_.Call(*world_.source(), admin_methods::kCreateTopics.name, request, response));
    });
  }

  // During the faults, a partition may refuse any request. CheckEnd() demands success.
  void AddPartitionStep(int weight, const std::string& feature,
                        const std::function<absl::Status(const PartitionId&)>& step) {
    AddStep(weight, feature, [this, step] {
      const std::vector<PartitionId> all = ApplicationPartitions(world_.image());
      if (!all.empty()) step(world_.Choose(all)).IgnoreError();
    });
  }

  void WriteSomewhere() {
    const std::vector<PartitionId> all = ApplicationPartitions(world_.image());
    if (all.empty()) return;
    const PartitionId id = world_.Choose(all);
    writers_.Write(id, world_.random().Between(1, 12)).IgnoreError();
  }

  void AddApplicationSteps() {
    AddStep(30, "", [this] { WriteSomewhere(); });
    AddPartitionStep(10, "transactions", [this](const PartitionId& id) {
      return writers_.WriteTransaction(id, world_.random().Chance(0.7));
    });
    AddPartitionStep(8, "", [this](const PartitionId& id) { return Audit(world_, model_, id); });
    AddStep(2, "", [this] { writers_.Stop(); });
    AddStep(15, "link", [this] { writers_.WriteAtSource(); });
    for (const std::string& group : GroupNames()) {
      AddStep(4, "", [this, group] {
        groups_.Start(group);
        world_.RunFor(Duration::Milliseconds(world_.random().Between(0, 2'000)));
        if (world_.random().Chance(0.8)) groups_.Stop(group);
      });
    }
  }

  void AddMachineSteps() {
    AddStep(6, "", [this] { machines_.StopBroker(); });
    AddStep(16, "unclean_elections", [this] { machines_.StopBroker(); });
    AddStep(4, "", [this] { machines_.StartAll(); });
    AddStep(1, "", [this] { machines_.RestartController(); });
    AddStep(1, "", [this] { machines_.AddVoters(); });
    AddStep(1, "power_loss", [this] { machines_.CutPowerOfAll(); });
    AddStep(6, "lost_disks", [this] { machines_.ReplaceDisk(); });
    AddStep(2, "upgrade", [this] { machines_.InstallNewVersion(); });
    AddStep(1, "bucket", [this] { machines_.InterruptStore(); });
    AddStep(4, "recovered_quorum", [this] { machines_.RecoverQuorum(); });
    AddStep(4, "restore", [this] {
      writers_.Stop();
      groups_.Kill();
      machines_.Restore();
    });
  }

  std::vector<std::string> GroupNames() const {
    std::vector<std::string> names;
    if (Has("queue")) names.push_back(kShareGroup);
    if (Has("group")) names.push_back(kConsumerGroup);
    return names;
  }

  void CheckEnd() {
    Repair(world_, model_, admin_, machines_);
    // A restore does not bring this topic back, because it has no backup. The letters wait for it.
    if (Has("queue") && world_.image().FindTopic(kDeadLetters) == nullptr) CreateDeadLetterTopic();
    for (const PartitionId& id : ApplicationPartitions(world_.image())) {
      world_.Await("a partition takes no records", [&] {
        const absl::Status status = writers_.Write(id, 1);
        const v1::ErrorCode code = ErrorCodeOf(status);
        // A link or the settings of the topic may forbid the record.
        return code == v1::POLICY_VIOLATION || code == v1::MESSAGE_TOO_LARGE ||
                       code == v1::INVALID_TIMESTAMP
                   ? ""
                   : ProblemIn(status);
      });
      world_.Await("a partition cannot be read",
                   [&] { return ProblemIn(Audit(world_, model_, id)); });
    }
    for (const std::string& group : GroupNames()) {
      groups_.Start(group);
      world_.Await("the group " + group + " skips a record",
                   [&] { return groups_.FindUnread(group); });
    }
    world_.Await("a dead letter is missing",
                 [this] { return FindMissingDeadLetter(world_, model_); });
    for (const std::string& group : GroupNames()) {
      if (world_.random().Chance(0.8)) groups_.Stop(group);
    }
  }

  const Features features_;
  World world_;
  Model model_{world_};
  RandomOperator admin_{world_, model_, TopicSettingsWith(features_)};
  Machines machines_{world_, model_, admin_};
  Writers writers_{world_, model_};
  Groups groups_{world_, model_};
  // A step is in this list as often as its weight says.
  std::vector<std::function<void()>> steps_;
};

}  // namespace

std::map<std::string, bool> FeaturesOf(uint64_t seed) {
  const std::map<std::string, double> chances = {
      {"balancer", 0.25},    {"bucket", 0.5},
      {"compaction", 0.25},  {"deleted_records", 0.5},
      {"directories", 0.25}, {"expiring_producers", 0.25},
      {"group", 0.4},        {"link", 0.25},
      {"lost_disks", 0.3},   {"moves", 0.6},
      {"power_loss", 0.3},   {"queue", 0.5},
      {"racks", 0.2},        {"recovered_quorum", 0.25},
      {"restore", 0.4},      {"retention", 0.5},
      {"security", 0.3},     {"settings", 0.6},
      {"shards", 0.3},       {"steady_writes", 0.3},
      {"transactions", 0.3}, {"unclean_elections", 0.4},
      {"undelete", 0.4},     {"unsynced", 0.15},
      {"upgrade", 0.15}};
  Features features;
  for (const auto& [name, chance] : chances)
    features[name] = Random(seed).Fork(name).Chance(chance);
  features["restore"] &= features["bucket"];
  return features;
}

cluster_sim::RunResult RunSeed(uint64_t seed, std::ostream* trace) {
  return OperatorRun(seed, trace).Execute();
}

std::string ReplayCommand(uint64_t seed) {
  return "tools/simulate --operator --seed " + std::to_string(seed);
}

}  // namespace conclave::operator_sim
