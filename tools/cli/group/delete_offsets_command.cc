#include "tools/cli/group/delete_offsets_command.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "conclave/v1/group.pb.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/json.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/group/waiting_letters.h"
#include "tools/cli/session/admin_session.h"
#include "tools/inspect/share_progress.h"

namespace conclave::tools {
namespace {

struct DeleteOffsetsArguments {
  std::string group;
  std::vector<std::string> topics;
  std::vector<int32_t> partitions;
};

using Offsets = std::vector<v1::CommittedOffset>;

absl::Status NoOffset(const DeleteOffsetsArguments& arguments, const std::string& what) {
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "group ", arguments.group,
                   " has no committed offset for ", what,
                   "; nothing was deleted. 'conclave offsets describe' shows its offsets");
}

// Returns the offsets that the command line names. Fails if a topic or partition has none, because
// its name is probably wrong.
absl::StatusOr<Offsets> Select(const v1::GroupDescription& group,
                               const DeleteOffsetsArguments& arguments) {
  Offsets selected;
  for (const std::string& topic : std::set(arguments.topics.begin(), arguments.topics.end())) {
    std::set<int32_t> found;
    for (const v1::CommittedOffset& offset : group.offsets()) {
      const bool is_named = arguments.partitions.empty() ||
                            std::ranges::count(arguments.partitions, offset.partition()) > 0;
      if (offset.topic() != topic || !is_named) continue;
      selected.push_back(offset);
      found.insert(offset.partition());
    }
    for (const int32_t partition : arguments.partitions) {
      if (!found.contains(partition))
        return NoOffset(arguments, absl::StrCat(topic, "-", partition));
    }
    if (found.empty()) return NoOffset(arguments, "topic " + topic);
  }
  return selected;
}

void PrintDeletedOffsets(const Globals& globals, const DeleteOffsetsArguments& arguments,
                         const Offsets& offsets) {
  Json json = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const v1::CommittedOffset& offset : offsets) {
    json.Add({{"topic", offset.topic()},
              {"partition", offset.partition()},
              {"before", offset.offset()}});
    rows.push_back(
        {offset.topic(), std::to_string(offset.partition()), std::to_string(offset.offset())});
  }
  if (globals.json()) return PrintJson({{"group", arguments.group}, {"offsets", json}});
  PrintTable({"TOPIC", "PARTITION", "DELETED OFFSET"}, rows);
}

// Returns the start offsets that the group had.
absl::StatusOr<Offsets> DeleteShareProgress(AdminSession& session,
                                            const DeleteOffsetsArguments& arguments) {
  if (!arguments.partitions.empty())
    return MakeError(
        v1::INVALID_REQUEST,
        "a share group can delete its progress only in whole topics; leave out --partition");
  ASSIGN_OR_RETURN(const auto progress, session.DescribeShareOffsets(arguments.group));
  RETURN_IF_ERROR(CheckNoLettersWait(arguments.group, progress, arguments.topics));
  v1::GroupDescription group;
  for (const v1::SharePartitionDescription& each : progress.partitions()) {
    if (!each.has_start_offset()) continue;
    v1::CommittedOffset& offset = *group.add_offsets();
    offset.set_topic(each.topic());
    offset.set_partition(each.partition());
    offset.set_offset(each.start_offset());
  }
  ASSIGN_OR_RETURN(const Offsets before, Select(group, arguments));
  v1::DeleteShareOffsetsRequest request;
  request.set_group(arguments.group);
  for (const auto& topic : std::set(arguments.topics.begin(), arguments.topics.end()))
    request.add_topics(topic);
  ASSIGN_OR_RETURN(const auto response,
                   session.Call(&client::GroupAdmin::DeleteShareOffsets, request));
  RETURN_IF_ERROR(FirstErrorOf(response.topics()));
  return before;
}

int DeleteOffsets(const Globals& globals, const DeleteOffsetsArguments& arguments) {
  v1::DeleteOffsetsRequest request;
  request.set_group(arguments.group);
  for (const std::string& name : arguments.topics) {
    v1::GroupTopicPartitions& topic = *request.add_topics();
    topic.set_topic(name);
    topic.mutable_partitions()->Add(arguments.partitions.begin(), arguments.partitions.end());
  }
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto group = session.DescribeGroup(arguments.group);
    if (!group.ok()) return Report(group.status());
    if (group->type() == kShareGroupType) {
      const auto starts = DeleteShareProgress(session, arguments);
      if (!starts.ok()) return Report(starts.status());
      PrintDeletedOffsets(globals, arguments, *starts);
      return kDone;
    }
    const auto before = Select(*group, arguments);
    if (!before.ok()) return Report(before.status());
    const auto deleted = session.DeleteOffsets(std::move(request));
    if (!deleted.ok()) return Report(deleted.status());
    // The response is empty if the answer to an earlier attempt was lost.
    const auto& offsets = deleted->offsets();
    PrintDeletedOffsets(globals, arguments,
                        offsets.empty() ? *before : Offsets(offsets.begin(), offsets.end()));
    return kDone;
  });
}

}  // namespace

void AddDeleteOffsets(Command& offsets, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<DeleteOffsetsArguments>();
  Command* command =
      offsets.AddCommand("delete", "Delete the offsets of a group for topics that no member reads");
  command->Footer(
      "The members may go on reading other topics. If the group reads such a topic again, its "
      "reset\npolicy decides where it starts. 'conclave offsets set' restores the printed "
      "offsets.\nA share group must have no members, and also forgets which later records it has "
      "finished.");
  command->AddOption("group", arguments->group, "Name of the group")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  command->AddOption("topic", arguments->topics, "Names of the topics")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command
      ->AddOption("--partition", arguments->partitions,
                  "Delete only the offset of this partition (repeatable; default: all partitions)")
      ->OneValuePerUse()
      ->Check(Range(0, INT32_MAX));
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return DeleteOffsets(globals, *arguments); };
  });
}

}  // namespace conclave::tools
