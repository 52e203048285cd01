#include <algorithm>
#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "client/group/group_admin.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/group/commands.h"
#include "tools/cli/group/delete_offsets_command.h"
#include "tools/cli/group/set_offsets_command.h"
#include "tools/cli/group/share_report.h"
#include "tools/cli/group/waiting_letters.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/share/redrive_command.h"
#include "tools/inspect/group_progress.h"
#include "tools/inspect/share_progress.h"

namespace conclave::tools {
namespace {

using Groups = std::vector<v1::GroupDescription>;

// Returns the topics with the log bounds of their partitions. Sends one request to each broker,
// however many partitions there are. If this fails, reports it and returns nothing, because the
// description of a group is useful without its lag.
GroupProgress::Topics FindLogBounds(AdminSession& session, const std::set<std::string>& names) {
  GroupProgress::Topics topics;
  // A request without names would describe all topics.
  if (names.empty()) return topics;
  v1::DescribeTopicsRequest request;
  for (const std::string& name : names) request.add_names(name);
  auto response = session.Call(&client::AdminClient::DescribeTopicsWithOffsets, std::move(request));
  if (!response.ok()) {
    std::cerr << "conclave: the lag is unknown: " << Describe(response.status()) << std::endl;
    return topics;
  }
  for (v1::TopicDescription& topic : *response->mutable_topics()) {
    if (topic.error().code() == v1::NONE) topics[topic.name()] = std::move(topic);
  }
  return topics;
}

void AddLogBounds(AdminSession& session, std::vector<GroupProgress>& progresses) {
  std::set<std::string> names;
  for (const GroupProgress& progress : progresses) {
    for (const auto& [name, id] : progress.topic_ids()) names.insert(name);
  }
  const GroupProgress::Topics topics = FindLogBounds(session, names);
  for (GroupProgress& progress : progresses) progress.AddLogBounds(topics);
}

Json ToJson(const std::optional<int64_t>& number) { return number ? Json(*number) : Json(); }

Json ToJson(const GroupProgress& group) {
  Json offsets = Json::Array();
  for (const auto& [name, progress] : group.partitions()) {
    offsets.Add({{"topic", name.first},
                 {"partition", name.second},
                 {"committed", ToJson(progress.committed)},
                 {"log_start_offset", ToJson(progress.log_start)},
                 {"high_watermark", ToJson(progress.high_watermark)},
                 {"lag", ToJson(progress.lag())}});
  }
  return offsets;
}

void PrintProgress(const GroupProgress& group) {
  const auto text = [](const std::optional<int64_t>& n) { return n ? std::to_string(*n) : "-"; };
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, progress] : group.partitions()) {
    rows.push_back(
        {name.first, std::to_string(name.second), text(progress.committed),
         text(progress.log_start), text(progress.high_watermark),
         (progress.is_compacted && progress.lag() > 0 ? "<=" : "") + text(progress.lag())});
  }
  PrintTable({"TOPIC", "PARTITION", "COMMITTED", "LOG START", "HIGH WATERMARK", "LAG"}, rows);
}

Json ToJson(const v1::GroupDescription& group) {
  Json members = Json::Array();
  for (const v1::MemberDescription& member : group.members()) {
    Json partitions = Json::Array();
    for (const v1::GroupTopicPartitions& topic : member.assignment()) {
      if (topic.topic().empty()) continue;
      for (const int32_t partition : topic.partitions()) {
        partitions.Add({{"topic", topic.topic()}, {"partition", partition}});
      }
    }
    members.Add({{"member_id", member.member_id()},
                 {"client_id", member.client_id()},
                 {"client_host", member.client_host()},
                 {"instance_id", member.instance_id()},
                 {"is_classic", member.is_classic()},
                 {"partitions", partitions}});
  }
  return {{"group", group.group()},
          {"state", group.state()},
          {"epoch", group.epoch()},
          {"coordinator", group.coordinator()},
          {"members", members}};
}

std::string Joined(const google::protobuf::RepeatedPtrField<v1::GroupTopicPartitions>& topics) {
  std::string text;
  for (const v1::GroupTopicPartitions& topic : topics) {
    // A deleted topic has no name. Its partitions stay assigned until the member gives them up.
    if (topic.topic().empty()) continue;
    for (const int32_t partition : topic.partitions()) {
      absl::StrAppend(&text, text.empty() ? "" : " ", topic.topic(), "-", partition);
    }
  }
  return text.empty() ? "-" : text;
}

// Returns the type of a group, with the protocol type if its members do not share partitions.
template <class Group>
std::string TypeText(const Group& group) {
  if (group.type().empty()) return "-";
  if (group.protocol_type() == "consumer" || group.type() == kShareGroupType) return group.type();
  return absl::StrCat(group.type(), " (", Printable(group.protocol_type()), ")");
}

// Returns the protocol of a group after a comma, or nothing if the group never had a member.
std::string ProtocolText(const v1::GroupDescription& group) {
  if (group.type().empty()) return "";
  if (group.type() == "classic") return ", protocol " + TypeText(group);
  const auto classic = std::ranges::count_if(
      group.members(), [](const v1::MemberDescription& member) { return member.is_classic(); });
  if (classic == 0) return ", protocol KIP-848";
  return absl::StrCat(", protocol KIP-848 (", classic, " of ", group.members_size(),
                      " members classic)");
}

// Names the members that have not changed their protocol yet.
void PrintClassicMembers(const v1::GroupDescription& group) {
  if (group.type() == "classic") return;
  std::string names;
  for (const v1::MemberDescription& member : group.members()) {
    if (member.is_classic()) absl::StrAppend(&names, "  ", Printable(member.member_id()), "\n");
  }
  if (!names.empty()) std::cout << "\nThese members still use the classic protocol:\n" << names;
}

void PrintGroup(const v1::GroupDescription& group, const GroupProgress& progress) {
  std::cout << "group " << Printable(group.group()) << ": " << group.state() << ProtocolText(group)
            << (group.type() == "classic" ? ", generation " : ", epoch ") << group.epoch()
            << ", coordinated by broker " << group.coordinator() << ", lag " << progress.LagText()
            << (progress.Note().empty() ? "" : " (" + progress.Note() + ")") << "\n\n";
  std::vector<std::vector<std::string>> rows;
  for (const v1::MemberDescription& member : group.members()) {
    rows.push_back({member.member_id(), member.client_id(),
                    member.instance_id().empty() ? "-" : member.instance_id(),
                    Joined(member.assignment()), Joined(member.revoking())});
  }
  PrintTable({"MEMBER", "CLIENT", "INSTANCE", "PARTITIONS", "REVOKING"}, rows);
  PrintClassicMembers(group);
  std::cout << '\n';
  PrintProgress(progress);
}

void PrintShareGroup(const v1::GroupDescription& group, const ShareProgress& progress) {
  std::cout << "share group " << Printable(group.group()) << ": " << group.state()
            << ", coordinated by broker " << group.coordinator() << ", lag "
            << ShareLagText(progress) << (progress.is_partial() ? " (" + progress.Note() + ")" : "")
            << "\n\n";
  std::vector<std::vector<std::string>> rows;
  for (const v1::MemberDescription& member : group.members())
    rows.push_back({member.member_id(), member.client_id(), member.client_host(),
                    Joined(member.assignment())});
  PrintTable({"MEMBER", "CLIENT", "HOST", "PARTITIONS"}, rows);
  std::cout << '\n';
  PrintShareProgress(progress);
}

// After an error, reports it, sets `exit_code`, and returns no partitions.
ShareProgress FindShareProgress(AdminSession& session, const std::string& group, int& exit_code) {
  const auto response = session.DescribeShareOffsets(group);
  // The group may have been deleted since it was listed.
  if (!response.ok() && ErrorCodeOf(response.status()) != v1::GROUP_ID_NOT_FOUND)
    exit_code = Report(response.status());
  return ShareProgress(response.value_or(v1::DescribeShareOffsetsResponse()));
}

// Describes the groups. Reports the errors of the others, and sets `exit_code` to the last one.
Groups FindGroups(AdminSession& session, const std::vector<std::string>& names, int& exit_code) {
  Groups groups;
  for (const std::string& name : names) {
    auto group = session.DescribeGroup(name);
    if (group.ok()) {
      groups.push_back(*std::move(group));
    } else {
      exit_code = Report(group.status());
    }
  }
  return groups;
}

// Reports each broker whose groups are missing, and returns the exit code.
int ReportMissingBrokers(const client::GroupAdmin::AvailableGroups& groups) {
  if (groups.failures.empty()) return kDone;
  int exit_code = kDone;
  for (const auto& [broker, failure] : groups.failures) exit_code = Report(failure);
  std::cerr << "conclave: the list of groups may be incomplete; run 'conclave cluster health'"
            << std::endl;
  return exit_code;
}

// Describes all groups, except those that were deleted after the brokers had listed them.
absl::StatusOr<Groups> FindAllGroups(AdminSession& session, int& exit_code) {
  ASSIGN_OR_RETURN(const auto listed, session.ListGroups({}));
  exit_code = ReportMissingBrokers(listed);
  Groups groups;
  for (const v1::GroupListing& listing : listed.response.groups()) {
    auto group = session.DescribeGroup(listing.group());
    if (ErrorCodeOf(group.status()) == v1::GROUP_ID_NOT_FOUND) continue;
    if (!group.ok()) return group.status();
    groups.push_back(*std::move(group));
  }
  return groups;
}

void PrintGroups(AdminSession& session, const Globals& globals, const Groups& groups,
                 const std::vector<GroupProgress>& progresses, int& exit_code) {
  Json json = Json::Array();
  for (size_t i = 0; i < groups.size(); ++i) {
    Json object = ToJson(groups[i]);
    if (i > 0 && !globals.json()) std::cout << '\n';
    if (groups[i].type() == kShareGroupType) {
      const ShareProgress progress = FindShareProgress(session, groups[i].group(), exit_code);
      globals.json() ? AddShareProgress(progress, object) : PrintShareGroup(groups[i], progress);
    } else if (globals.json()) {
      object.Set("lag", ToJson(progresses[i].CompleteLag()));
      object.Set("offsets", ToJson(progresses[i]));
    } else {
      PrintGroup(groups[i], progresses[i]);
    }
    object.Set("type", groups[i].type());
    object.Set("protocol_type", groups[i].protocol_type());
    object.Set("protocol", groups[i].protocol());
    json.Add(object);
  }
  if (globals.json()) PrintJson({{"groups", json}});
}

// Explains why a group may have no offsets. It prints nothing if the request fails, because the
// note is only a hint.
void PrintNoteOnHiddenOffsets(AdminSession& session, const Groups& groups,
                              const std::vector<GroupProgress>& progresses) {
  bool lacks_offsets = false;
  for (size_t i = 0; i < groups.size(); ++i)
    lacks_offsets |= groups[i].type() != kShareGroupType && progresses[i].committed() == 0;
  if (!lacks_offsets) return;
  const auto deleted =
      session.Call(&client::AdminClient::ListDeletedTopics, v1::ListDeletedTopicsRequest());
  if (!deleted.ok() || deleted->topics().empty()) return;
  std::cout << "\nThe offsets of deleted topics are hidden, and come back with 'conclave topic "
               "undelete'.\n'conclave topic list --deleted' shows these topics."
            << std::endl;
}

// Describes all groups if `names` is empty.
int DescribeGroups(const Globals& globals, const std::vector<std::string>& names) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    int exit_code = kDone;
    auto groups =
        names.empty() ? FindAllGroups(session, exit_code) : FindGroups(session, names, exit_code);
    if (!groups.ok()) return Report(groups.status());
    std::vector<GroupProgress> progresses(groups->size());
    for (size_t i = 0; i < groups->size(); ++i) {
      progresses[i].AddCommitted((*groups)[i].offsets());
      progresses[i].AddAssigned((*groups)[i]);
    }
    AddLogBounds(session, progresses);
    PrintGroups(session, globals, *groups, progresses, exit_code);
    if (!globals.json()) PrintNoteOnHiddenOffsets(session, *groups, progresses);
    if (names.empty() && groups->empty() && exit_code == kDone && !globals.json()) {
      std::cout << "there are no consumer groups" << std::endl;
    }
    return exit_code;
  });
}

// The columns of 'group list' that depend on the type of the group.
struct ListedProgress {
  explicit ListedProgress(const GroupProgress& progress)
      : partitions(progress.committed()),
        lag(progress.CompleteLag()),
        lag_text(progress.LagText()),
        note(progress.Note()) {}
  explicit ListedProgress(const ShareProgress& progress)
      : partitions(std::ssize(progress.partitions())),
        lag(progress.CompleteLag()),
        lag_text(ShareLagText(progress)),
        note(ShareListNote(progress)),
        queue(ShareSumsToJson(progress)) {}

  int64_t partitions;
  std::optional<int64_t> lag;
  std::string lag_text;
  std::string note;
  std::optional<Json> queue;
};

Json ToJson(const v1::GroupListing& group, const ListedProgress& progress) {
  Json json = {{"group", group.group()},      {"state", group.state()},
               {"type", group.type()},        {"protocol_type", group.protocol_type()},
               {"members", group.members()},  {"committed_partitions", progress.partitions},
               {"lag", ToJson(progress.lag)}, {"note", progress.note}};
  if (progress.queue) json.Set("queue", *progress.queue);
  return json;
}

int ListGroups(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::ListGroupsRequest request;
    request.set_with_offsets(true);
    const auto listed = session.ListGroups(request);
    if (!listed.ok()) return Report(listed.status());
    std::vector<GroupProgress> progresses(static_cast<size_t>(listed->response.groups_size()));
    for (size_t i = 0; i < progresses.size(); ++i) {
      progresses[i].AddCommitted(listed->response.groups(static_cast<int>(i)).offsets());
    }
    AddLogBounds(session, progresses);
    int exit_code = kDone;
    Json groups = Json::Array();
    std::vector<std::vector<std::string>> rows;
    for (size_t i = 0; i < progresses.size(); ++i) {
      const v1::GroupListing& group = listed->response.groups(static_cast<int>(i));
      const ListedProgress progress =
          group.type() == kShareGroupType
              ? ListedProgress(FindShareProgress(session, group.group(), exit_code))
              : ListedProgress(progresses[i]);
      groups.Add(ToJson(group, progress));
      rows.push_back({group.group(), group.state(), std::to_string(group.members()),
                      std::to_string(progress.partitions), progress.lag_text, TypeText(group),
                      progress.note});
    }
    if (globals.json()) {
      Json missing = Json::Array();
      for (const auto& [broker, failure] : listed->failures) missing.Add(broker);
      PrintJson({{"groups", groups}, {"missing_brokers", missing}});
    } else {
      PrintTable({"GROUP", "STATE", "MEMBERS", "PARTITIONS", "LAG", "TYPE", "NOTE"}, rows);
    }
    return std::max(exit_code, ReportMissingBrokers(*listed));
  });
}

absl::StatusOr<v1::DeleteGroupResponse> DeleteOneGroup(AdminSession& session,
                                                       const std::string& name) {
  // If DescribeGroup() fails, DeleteGroup() reports the missing group or permission.
  if (const auto group = session.DescribeGroup(name);
      group.ok() && group->type() == kShareGroupType) {
    ASSIGN_OR_RETURN(const auto progress, session.DescribeShareOffsets(name));
    RETURN_IF_ERROR(CheckNoLettersWait(name, progress));
  }
  return session.DeleteGroup(name);
}

int DeleteGroups(const Globals& globals, const std::vector<std::string>& names) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    int exit_code = kDone;
    Json groups = Json::Array();
    for (const std::string& name : names) {
      const auto deleted = DeleteOneGroup(session, name);
      if (!deleted.ok()) {
        exit_code = Report(deleted.status());
        continue;
      }
      groups.Add({{"group", name}, {"offsets", deleted->offsets()}});
      if (globals.json()) continue;
      std::cout << "deleted " << Printable(name) << " with " << deleted->offsets()
                << " committed offsets" << std::endl;
    }
    if (globals.json()) PrintJson({{"groups", groups}});
    return exit_code;
  });
}

int GetShareOffsets(AdminSession& session, const Globals& globals, const std::string& name) {
  const auto response = session.DescribeShareOffsets(name);
  if (!response.ok()) return Report(response.status());
  const ShareProgress progress(*response);
  Json json = Json::Object();
  json.Set("group", name);
  AddShareProgress(progress, json);
  globals.json() ? PrintJson(json) : PrintShareProgress(progress);
  return kDone;
}

int GetOffsets(const Globals& globals, const std::string& name) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto group = session.DescribeGroup(name);
    if (!group.ok()) return Report(group.status());
    if (group->type() == kShareGroupType) return GetShareOffsets(session, globals, name);
    std::vector<GroupProgress> progress(1);
    progress.front().AddCommitted(group->offsets());
    AddLogBounds(session, progress);
    if (globals.json()) {
      PrintJson({{"group", group->group()}, {"offsets", ToJson(progress.front())}});
    } else {
      PrintProgress(progress.front());
    }
    return kDone;
  });
}

}  // namespace

void AddGroupCommands(Command& app, const Globals& globals, Run& run) {
  Command* group =
      app.AddGroup("group", "List, describe and delete consumer groups and share groups (queues)");
  Command* list = group->AddCommand("list", "List all groups with their state, members and lag");
  list->Footer(
      "PARTITIONS: the number of partitions for which the group has committed an offset.\n"
      "LAG: the number of records after the committed offsets. '>=' means that the lag of some\n"
      "partitions is unknown, and '<=' that compaction may have removed some records; see NOTE.\n"
      "TYPE: 'consumer' if the broker assigns the partitions, 'classic' if a member does, and '-' "
      "if\n"
      "the group never had a member. 'share' is a queue; its LAG counts the unfinished records.");
  list->OnParsed([&globals, &run] { run = [&globals] { return ListGroups(globals); }; });

  auto names = std::make_shared<std::vector<std::string>>();
  auto all = std::make_shared<bool>(false);
  Command* describe = group->AddCommand(
      "describe", "Show the members of groups, their partitions, and the lag of the groups");
  Option* given = describe->AddOption("groups", *names, "Names of the groups")
                      ->Check(Utf8Text())
                      ->Suggest(Suggestion::kGroups);
  describe->AddFlag("--all", *all, "Describe all groups")->Excludes(given);
  describe->OnParsed([&globals, &run, names, all] {
    if (names->empty() && !*all) throw WrongUsage("name a group, or use --all for all groups");
    run = [&globals, names] { return DescribeGroups(globals, *names); };
  });

  auto deleted = std::make_shared<std::vector<std::string>>();
  Command* remove = group->AddCommand(
      "delete", "Delete groups that have no members, and their committed offsets");
  remove->AddOption("groups", *deleted, "Names of the groups")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kGroups);
  remove->OnParsed([&globals, &run, deleted] {
    run = [&globals, deleted] { return DeleteGroups(globals, *deleted); };
  });
  // This is the old spelling of 'queue redrive'.
  AddRedriveCommand(*group, globals, run);
  group->CommandNamed("redrive").Hide();

  auto name = std::make_shared<std::string>();
  Command* offsets = app.AddGroup("offsets", "Show, set or delete the offsets of groups");
  Command* get = offsets->AddCommand("describe", "Show the offsets and the lag of a group");
  get->AddOption("group", *name, "Name of the group")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kGroups);
  get->OnParsed(
      [&globals, &run, name] { run = [&globals, name] { return GetOffsets(globals, *name); }; });
  AddSetOffsets(*offsets, globals, run);
  AddResetOffsets(*group, globals, run);
  AddDeleteOffsets(*offsets, globals, run);
}

}  // namespace conclave::tools
