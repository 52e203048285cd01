
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/units.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/queue/commands.h"
#include "tools/cli/queue/queue_settings.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/topic/new_partitions.h"
#include "tools/cli/topic/topic_settings.h"
#include "tools/inspect/described_settings.h"
#include "tools/inspect/share_progress.h"

namespace conclave::tools {
namespace {

// A dead letter has more headers than its job.
constexpr int64_t kRoomForHeaders = 64 << 10;

struct QueueCreateArguments {
  std::string name;
  std::string topic;
  std::string dead_letters;
  int32_t partitions = 0;
  int32_t replicas = 0;
  std::string attempts;
  std::string retry_delay;
};

// Each step keeps what exists, so the command can continue after an interruption.
class QueueCreation {
 public:
  QueueCreation(const Globals& globals, const QueueCreateArguments& arguments,
                AdminSession& session)
      : globals_(globals), arguments_(arguments), session_(session) {}

  int Run() {
    absl::Status status = CheckGroup();
    if (status.ok()) status = ProvideTopics();
    if (status.ok()) status = StoreSettings(/*validate_only=*/false);
    if (!status.ok()) return Report(status);
    if (const int code = WaitForNewPartitions(session_, globals_, created_); code != kDone)
      return code;
    if (needs_start_ && !(status = StartGroup()).ok()) return Report(status);
    Print();
    return kDone;
  }

 private:
  absl::Status CheckGroup() {
    const auto group = session_.DescribeGroup(arguments_.name);
    if (ErrorCodeOf(group.status()) != v1::GROUP_ID_NOT_FOUND) {
      RETURN_IF_ERROR(group.status());
      if (group->type() != kShareGroupType)
        return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL, "a consumer group has the name \"",
                         arguments_.name, "\"; choose another name, or delete that group");
      // Every member can add a topic to the group, so the topic with the queue's name comes first.
      if (arguments_.topic.empty() && !group->offsets().empty() &&
          std::ranges::count(group->offsets(), topic_, &v1::CommittedOffset::topic) == 0)
        topic_ = group->offsets(0).topic();
      const auto reads = [this](const auto& member) {
        return std::ranges::count(member.topics(), topic_) > 0;
      };
      needs_start_ = std::ranges::none_of(group->members(), reads) &&
                     std::ranges::count(group->offsets(), topic_, &v1::CommittedOffset::topic) == 0;
      if (needs_start_ && !group->members().empty())
        return MakeError(v1::NON_EMPTY_GROUP, "the workers of queue ", arguments_.name,
                         " do not read topic ", topic_,
                         "; name their topic with --topic, or stop them first");
    }
    QueueSettings given = {{kDeadLetterTopic, arguments_.dead_letters},
                           {"share.delivery.count.limit", arguments_.attempts},
                           {"share.retry.backoff.ms", arguments_.retry_delay}};
    std::erase_if(given, [](const auto& entry) { return entry.second.empty(); });
    ASSIGN_OR_RETURN(auto stored, session_.SettingsOfGroup(arguments_.name));
    settings_ = SafeQueueSettings(arguments_.name, given, stored);
    const std::string& start = settings_["share.auto.offset.reset"];
    if (needs_start_ && start != "earliest" && start != "latest")
      return MakeError(v1::INVALID_CONFIG, "with share.auto.offset.reset=", start,
                       ", the queue could skip jobs before its first worker starts. "
                       "Unset it, or choose a start with 'conclave offsets set --share'");
    if (settings_[kDeadLetterTopic] == topic_)
      return MakeError(v1::INVALID_REQUEST, "the jobs and the dead letters need different topics");
    if (group.ok() && !group->members().empty() &&
        stored[kDeadLetterTopic] != settings_[kDeadLetterTopic])
      RETURN_IF_ERROR(CheckNoAcls());
    return StoreSettings(/*validate_only=*/true);
  }

  // A running worker would end if it may not write to the new topic for dead letters.
  absl::Status CheckNoAcls() {
    const auto acls = session_.Call(&client::AdminClient::DescribeAcls, v1::DescribeAclsRequest());
    if (acls.ok() ? acls->acls().empty() : !absl::IsPermissionDenied(acls.status()))
      return absl::OkStatus();
    return MakeError(v1::NON_EMPTY_GROUP, "the workers will need the permission to write to topic ",
                     settings_[kDeadLetterTopic],
                     ". Stop them, give it to them with 'conclave acl create', and try again");
  }

  absl::Status StoreSettings(bool validate_only) {
    v1::AlterConfigsRequest request;
    request.set_name(arguments_.name);
    request.mutable_set()->insert(settings_.begin(), settings_.end());
    request.set_validate_only(validate_only);
    return session_.Call(&client::AdminClient::AlterGroupConfigs, request).status();
  }

  absl::Status ProvideTopics() {
    v1::NewTopic wanted;
    wanted.set_name(topic_);
    if (arguments_.partitions > 0) wanted.set_partitions(arguments_.partitions);
    if (arguments_.replicas > 0) wanted.set_replication_factor(arguments_.replicas);
    auto& configs = *wanted.mutable_configs();
    configs["cleanup.policy"] = "delete";
    ASSIGN_OR_RETURN(const auto jobs, Provide(wanted, /*may_create=*/arguments_.topic.empty()));
    if (IsCompacted(jobs))
      return MakeError(v1::INVALID_CONFIG, "topic ", topic_,
                       " is compacted, so it would remove waiting jobs. Choose a topic with "
                       "cleanup.policy=delete");
    if (wanted.has_partitions() && wanted.partitions() != jobs.partitions_size())
      return MakeError(v1::TOPIC_ALREADY_EXISTS, "topic ", topic_, " exists with ",
                       jobs.partitions_size(), " partitions; leave out --partitions");
    jobs_ = ResolveTopicConfig({{"max.message.bytes", SettingOf(jobs, "max.message.bytes")},
                                {"retention.ms", SettingOf(jobs, "retention.ms")}},
                               /*replicas=*/1);
    wanted.set_name(settings_[kDeadLetterTopic]);
    wanted.set_partitions(1);
    configs[kDeadLettersEnable] = "true";
    configs["retention.ms"] = "-1";
    configs["retention.bytes"] = "-1";
    const std::string larger = absl::StrCat(jobs_.max_message_bytes + kRoomForHeaders);
    configs["max.message.bytes"] = TopicSettings()
                                       .Check("max.message.bytes", larger)
                                       .value_or(absl::StrCat(jobs_.max_message_bytes));
    ASSIGN_OR_RETURN(const auto dead, Provide(wanted, arguments_.dead_letters.empty()));
    if (SettingOf(dead, "retention.ms") != "-1")
      std::cerr << "conclave: warning: topic " << dead.name()
                << " deletes dead letters after its retention.ms" << std::endl;
    if (SettingOf(dead, kDeadLettersEnable) == "true" && !IsCompacted(dead))
      return absl::OkStatus();
    return MakeError(v1::INVALID_CONFIG, "topic ", dead.name(),
                     " cannot take dead letters. Give it the settings ", kDeadLettersEnable,
                     "=true and cleanup.policy=delete, or name another topic with --dead-letters");
  }

  absl::StatusOr<v1::TopicDescription> Provide(const v1::NewTopic& wanted, bool may_create) {
    if (may_create) {
      v1::CreateTopicsRequest request;
      request.set_timeout_ms(globals_.timeout_seconds * 1000);
      *request.add_topics() = wanted;
      ASSIGN_OR_RETURN(const auto response,
                       session_.Call(&client::AdminClient::CreateTopics, request));
      if (response.topics(0).error().code() != v1::TOPIC_ALREADY_EXISTS) {
        RETURN_IF_ERROR(StatusFromError(response.topics(0).error()));
        created_.push_back(wanted.name());
      }
    }
    v1::DescribeTopicsRequest request;
    request.add_names(wanted.name());
    ASSIGN_OR_RETURN(const auto response,
                     session_.Call(&client::AdminClient::DescribeTopics, request));
    RETURN_IF_ERROR(StatusFromError(response.topics(0).error()));
    RETURN_IF_ERROR(StatusFromError(response.topics(0).configs_error()));
    return response.topics(0);
  }

  // With stored progress, the cluster counts the jobs before the first worker starts.
  absl::Status StartGroup() {
    DataSession data(session_.access(), Duration::Seconds(globals_.timeout_seconds));
    data.MakeConsumer(client::ResetPolicy::kNone);
    ASSIGN_OR_RETURN(const auto partitions, data.Partitions(topic_));
    ASSIGN_OR_RETURN(const auto starts,
                     data.ListOffsets(topic_, partitions,
                                      settings_["share.auto.offset.reset"] == "latest"
                                          ? v1::OFFSET_SPEC_LATEST
                                          : v1::OFFSET_SPEC_EARLIEST));
    v1::ResetShareOffsetsRequest request;
    request.set_group(arguments_.name);
    for (size_t i = 0; i < starts.size(); ++i) {
      v1::OffsetCommit& offset = *request.add_offsets();
      offset.set_topic(topic_);
      offset.set_partition(partitions[i].value());
      offset.set_offset(starts[i].offset.value());
    }
    const auto reset = session_.Call(&client::GroupAdmin::ResetShareOffsets, request);
    // A worker has been faster, and starts the group itself.
    if (ErrorCodeOf(reset.status()) == v1::NON_EMPTY_GROUP) return absl::OkStatus();
    return reset.ok() ? FirstErrorOf(reset->offsets()) : reset.status();
  }

  void Print() {
    if (globals_.json()) {
      Json created = Json::Array();
      for (const std::string& name : created_) created.Add(name);
      return PrintJson({{"queue", arguments_.name},
                        {"topic", topic_},
                        {"dead_letter_topic", settings_[kDeadLetterTopic]},
                        {"created_topics", created}});
    }
    std::cout << "Queue " << Printable(arguments_.name) << " gets its jobs from the "
              << (std::ranges::count(created_, topic_) > 0 ? "new" : "existing") << " topic "
              << topic_ << ".\n"
              << DescribeRetries(settings_) << '\n';
    if (jobs_.retention_age)
      std::cout << "The topic deletes a job after "
                << DurationWithUnit(jobs_.retention_age->milliseconds())
                << ", even if it still waits (retention.ms).\n";
    std::cout << "Add jobs with 'conclave produce " << topic_
              << "', and run them with 'conclave queue work'.\n";
  }

  const Globals& globals_;
  const QueueCreateArguments& arguments_;
  AdminSession& session_;
  std::string topic_ = arguments_.topic.empty() ? arguments_.name : arguments_.topic;
  QueueSettings settings_;
  TopicConfig jobs_;
  std::vector<std::string> created_;
  bool needs_start_ = true;
};

}  // namespace

void AddQueueCreateCommand(Command& queue, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<QueueCreateArguments>();
  Command* command = queue.AddCommand("create", "Create a queue with retries and dead letters");
  command->Footer(
      "The command creates the topics NAME and NAME-dead, and the share group NAME.\n"
      "It keeps what exists already, and changes only the settings that you give or that are not "
      "set.");
  command->AddOption("name", arguments->name, "Name of the queue")->Required()->Check(GroupName());
  Option* topic =
      command->AddOption("--topic", arguments->topic, "Take the jobs from this existing topic");
  Option* dead = command
                     ->AddOption("--dead-letters", arguments->dead_letters,
                                 "Write the dead letters to this existing topic")
                     ->ValueName("TOPIC");
  for (Option* option : {topic, dead})
    option->Check(NotEmpty())->Check(Utf8Text())->Suggest(Suggestion::kTopics);
  command
      ->AddOption("--partitions", arguments->partitions,
                  "Number of partitions for the jobs (default: that of the cluster)")
      ->Check(Range(1, INT32_MAX))
      ->Excludes(topic);
  command
      ->AddOption("--replicas,--replication-factor", arguments->replicas,
                  "Number of replicas of new topics (default: that of the cluster)")
      ->Check(Range(1, INT16_MAX));
  command
      ->AddOption("--attempts", arguments->attempts,
                  "Number of attempts for each job (default: 10)")
      ->Check(Range(1, 10'000))
      ->ValueName("NUMBER");
  command
      ->AddOption("--retry-delay", arguments->retry_delay,
                  "Delay before the first retry, which doubles with each further one (default: 1s)")
      ->Transform(DurationToMilliseconds())
      ->ValueName("DURATION");
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] {
      return WithSession(globals, [&](AdminSession& session) {
        return QueueCreation(globals, *arguments, session).Run();
      });
    };
  });
}

}  // namespace conclave::tools
