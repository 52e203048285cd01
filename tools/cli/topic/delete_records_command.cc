#include "tools/cli/topic/delete_records_command.h"

#include <iostream>
#include <memory>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/config/retention_changes.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"

namespace conclave::tools {
namespace {

constexpr char kLatest[] = "latest";
constexpr int64_t kHighWatermark = -1;

struct Arguments {
  std::string topic;
  int32_t partition = 0;
  std::string before;
};

ValueCheck OffsetOrEnd() {
  return {[](const std::string& text) -> std::string {
            int64_t offset = 0;
            if (text == kLatest) return "";
            if (absl::SimpleAtoi(text, &offset) && offset >= 0) return "";
            return absl::StrCat(
                "\"", text,
                "\" is not an offset; use a number from 0 up, or \"latest\" to delete all records");
          },
          "OFFSET"};
}

int DeleteRecords(const Globals& globals, const Arguments& arguments) {
  v1::DeleteRecordsRequest request;
  v1::DeleteRecordsPartition* partition = request.add_partitions();
  partition->set_topic(arguments.topic);
  partition->set_partition(arguments.partition);
  int64_t before = kHighWatermark;
  if (arguments.before != kLatest && !absl::SimpleAtoi(arguments.before, &before))
    return kWrongUsage;
  partition->set_before_offset(before);
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response = session.Call(&client::AdminClient::DeleteRecords, std::move(request));
    if (!response.ok()) return Report(response.status());
    const v1::DeleteRecordsResult& result = response->partitions(0);
    if (result.error().code() != v1::NONE) {
      return ReportTopicError(globals, arguments.topic, StatusFromError(result.error()));
    }
    if (globals.json()) {
      Json partitions = Json::Array();
      partitions.Add({{"topic", arguments.topic},
                      {"partition", result.partition()},
                      {"log_start_offset", result.log_start_offset()}});
      PrintJson({{"partitions", partitions}});
    } else {
      PrintTable({"TOPIC", "PARTITION", "LOG START"},
                 {{arguments.topic, std::to_string(result.partition()),
                   std::to_string(result.log_start_offset())}});
    }
    return kDone;
  });
}

}  // namespace

void AddDeleteRecords(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<Arguments>();
  Command* command = topic.AddCommand(
      "delete-records", absl::StrCat("Permanently delete the records of a partition below an "
                                     "offset, on all replicas. Disk space "
                                     "is freed only for segments that lie completely below it. ",
                                     kLinksFollowDeletions));
  command->AddOption("name", arguments->topic, "Name of the topic")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command->AddOption("--partition", arguments->partition, "Partition whose records are deleted")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  command
      ->AddOption("--before", arguments->before,
                  "Delete all records below this offset; \"latest\" deletes all committed records")
      ->Transform(&ToKafkaPosition)
      ->Required()
      ->Check(OffsetOrEnd());
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return DeleteRecords(globals, *arguments); };
  });
}

}  // namespace conclave::tools
