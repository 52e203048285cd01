#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cluster/health_text.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/partition_filter.h"
#include "tools/cli/topic/partition_note.h"
#include "tools/cli/topic/topic_settings.h"

namespace conclave::tools {
namespace {

struct DescribeArguments {
  // Empty: all topics.
  std::vector<std::string> names;
  PartitionFilter filter;
  bool with_defaults = false;
};

std::string Joined(const google::protobuf::RepeatedField<int32_t>& ids) {
  std::string text;
  for (const int32_t id : ids) absl::StrAppend(&text, text.empty() ? "" : ",", id);
  return text.empty() ? "-" : text;
}

Json ToJson(const google::protobuf::RepeatedField<int32_t>& ids) {
  Json json = Json::Array();
  for (const int32_t id : ids) json.Add(id);
  return json;
}

Json ToJson(const v1::PartitionMove& move) {
  const Json future = {{"broker_id", move.future().broker_id()},
                       {"directory_id", IdText(move.future().directory_id())}};
  return {
      {"reason", ReasonName(move.reason())},
      {"from", ToJson(move.previous())},
      {"bytes_per_second", move.bytes_per_second() == 0 ? Json() : Json(move.bytes_per_second())},
      {"future", move.has_future() ? future : Json()}};
}

Json ToJson(const v1::PartitionDescription& partition) {
  Json replicas = Json::Array();
  for (const v1::Replica& replica : partition.replicas()) replicas.Add(replica.broker_id());
  const auto offset = [](bool known, int64_t value) { return known ? Json(value) : Json(nullptr); };
  Json json = {
      {"partition", partition.partition()},
      {"leader", partition.leader()},
      {"leader_epoch", partition.leader_epoch()},
      {"partition_epoch", partition.partition_epoch()},
      {"replicas", replicas},
      {"isr", ToJson(partition.isr())},
      {"elr", ToJson(partition.elr())},
      {"flush_policy", partition.flush_policy() == v1::FLUSH_POLICY_REPLICATED ? "replicated"
                       : partition.flush_policy() == v1::FLUSH_POLICY_QUORUM   ? "quorum"
                                                                               : "fsync"},
      {"log_start_offset", offset(partition.has_log_start_offset(), partition.log_start_offset())},
      {"high_watermark", offset(partition.has_high_watermark(), partition.high_watermark())},
      {"log_end_offset", offset(partition.has_log_end_offset(), partition.log_end_offset())}};
  if (partition.has_uploaded_end_offset())
    json.Set("uploaded_end_offset", partition.uploaded_end_offset());
  if (partition.adding_size() > 0) json.Set("adding", ToJson(partition.adding()));
  if (partition.removing_size() > 0) json.Set("removing", ToJson(partition.removing()));
  if (partition.has_move()) json.Set("move", ToJson(partition.move()));
  if (partition.is_placed_by_hand()) json.Set("placed_by_hand", true);
  if (partition.stopped_uncleanly_size() > 0) {
    json.Set("stopped_uncleanly", ToJson(partition.stopped_uncleanly()));
  }
  if (partition.problem() != v1::HEALTH_PROBLEM_UNSPECIFIED) {
    json.Set("problem", ProblemName(partition.problem()));
  }
  if (!partition.note().empty()) json.Set("note", partition.note());
  return json;
}

Json ToJson(const v1::TopicDescription& topic) {
  Json partitions = Json::Array();
  for (const v1::PartitionDescription& partition : topic.partitions()) {
    partitions.Add(ToJson(partition));
  }
  Json json = {{"name", topic.name()},
               {"topic_id", IdText(topic.topic_id())},
               {"partitions", partitions},
               {"config", SettingsToJson(topic)}};
  if (topic.configs_error().code() != v1::NONE) {
    json.Set("config_error", topic.configs_error().message());
  }
  return json;
}

using Row = std::vector<std::string>;

Row Headings() {
  return {"PARTITION", "LEADER",    "EPOCH",          "REPLICAS", "ISR",
          "ELR",       "LOG START", "HIGH WATERMARK", "NOTE"};
}

Row RowOf(const v1::PartitionDescription& p) {
  const auto offset = [](bool known, int64_t value) {
    return known ? std::to_string(value) : std::string("-");
  };
  std::string replicas;
  for (const v1::Replica& r : p.replicas()) {
    absl::StrAppend(&replicas, replicas.empty() ? "" : ",", r.broker_id());
  }
  std::string note = PartitionNote(p);
  if (p.has_uploaded_end_offset())
    absl::StrAppend(&note, note.empty() ? "" : "; ", "in the bucket below offset ",
                    p.uploaded_end_offset());
  return {std::to_string(p.partition()),
          p.leader() < 0 ? "none" : std::to_string(p.leader()),
          std::to_string(p.leader_epoch()),
          replicas,
          Joined(p.isr()),
          Joined(p.elr()),
          offset(p.has_log_start_offset(), p.log_start_offset()),
          offset(p.has_high_watermark(), p.high_watermark()),
          note};
}

void PrintTopic(const v1::TopicDescription& topic, bool with_defaults) {
  std::cout << "topic " << topic.name() << ", id " << IdText(topic.topic_id())
            << (topic.has_source_cluster_id() ? ", a read-only copy that a link fills" : "")
            << "\n\n";
  std::vector<Row> rows;
  for (const v1::PartitionDescription& partition : topic.partitions()) {
    rows.push_back(RowOf(partition));
  }
  PrintTable(Headings(), rows);
  std::cout << '\n';
  PrintSettings(topic, with_defaults);
}

void PrintTopics(const std::vector<v1::TopicDescription>& topics, bool with_defaults) {
  if (topics.empty()) std::cout << "there are no topics" << std::endl;
  for (size_t i = 0; i < topics.size(); ++i) {
    if (i > 0) std::cout << '\n';
    PrintTopic(topics[i], with_defaults);
  }
}

// Prints the selected partitions of all topics in one table, without the settings of the topics.
void PrintSelected(const std::vector<v1::TopicDescription>& topics, const PartitionFilter& filter) {
  std::vector<Row> rows;
  for (const v1::TopicDescription& topic : topics) {
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      Row row = RowOf(partition);
      row.insert(row.begin(), {topic.name(), PartitionHealthText(partition.problem())});
      // Moves the number of the partition next to the name of its topic.
      std::swap(row[1], row[2]);
      rows.push_back(std::move(row));
    }
  }
  if (rows.empty()) {
    std::cout << "no partition is " << filter.Description() << std::endl;
    return;
  }
  Row headings = Headings();
  headings.insert(headings.begin(), {"TOPIC", "HEALTH"});
  std::swap(headings[1], headings[2]);
  PrintTable(headings, rows);
}

int DescribeTopics(const Globals& globals, const DescribeArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::DescribeTopicsRequest request;
    for (const std::string& name : arguments.names) request.add_names(name);
    auto response =
        session.Call(&client::AdminClient::DescribeTopicsWithOffsets, std::move(request));
    if (!response.ok()) return Report(response.status());
    int exit_code = kDone;
    std::vector<v1::TopicDescription> topics;
    for (v1::TopicDescription& topic : *response->mutable_topics()) {
      if (topic.error().code() != v1::NONE) {
        exit_code = ReportTopicError(globals, topic.name(), StatusFromError(topic.error()));
        continue;
      }
      arguments.filter.Apply(topic);
      if (arguments.filter.SelectsAll() || topic.partitions_size() > 0) {
        topics.push_back(std::move(topic));
      }
    }
    if (globals.json()) {
      Json json = Json::Array();
      for (const v1::TopicDescription& topic : topics) json.Add(ToJson(topic));
      PrintJson({{"topics", json}});
    } else if (topics.empty() && exit_code != kDone) {
      return exit_code;
    } else if (arguments.filter.SelectsAll()) {
      PrintTopics(topics, arguments.with_defaults);
    } else {
      PrintSelected(topics, arguments.filter);
    }
    return exit_code;
  });
}

}  // namespace

void AddTopicDescribeCommand(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<DescribeArguments>();
  Command* describe = topic.AddCommand("describe", "Show the partitions and settings of topics");
  describe->AddOption("name", arguments->names, "Names of the topics (default: all topics)")
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  describe->AddFlag("--offline", arguments->filter.offline,
                    "Show only partitions that have no leader");
  describe->AddFlag("--under-replicated", arguments->filter.under_replicated,
                    "Show only partitions that lack in-sync replicas, including offline ones");
  describe
      ->AddFlag("--all", arguments->with_defaults,
                "Also show the settings that have their defaults. JSON always has them")
      ->Excludes(describe->OptionNamed("--offline"))
      ->Excludes(describe->OptionNamed("--under-replicated"));
  describe->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return DescribeTopics(globals, *arguments); };
  });
}

}  // namespace conclave::tools
