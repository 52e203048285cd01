
#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/group/share_report.h"
#include "tools/cli/queue/commands.h"
#include "tools/cli/queue/queue_settings.h"
#include "tools/cli/queue/queue_state.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/share/redrive_command.h"

namespace conclave::tools {
namespace {

using LetterCount = absl::StatusOr<int64_t>;

Json QueueToJson(const QueueState& queue, const LetterCount& left) {
  Json locks = Json::Array();
  for (const v1::SharePartitionDescription& each : queue.progress.partitions()) {
    for (const v1::ShareLock& lock : each.locks()) {
      locks.Add({{"topic", each.topic()},
                 {"partition", each.partition()},
                 {"first_offset", lock.first_offset()},
                 {"last_offset", lock.last_offset()},
                 {"member_id", lock.member_id()},
                 {"delivery_count", lock.delivery_count()},
                 {"runs_alone", lock.is_suspect()}});
    }
  }
  Json json = {{"name", queue.group.group()},
               {"workers", queue.group.members_size()},
               {"dead_letter_topic", queue.settings.ok() ? Json(queue.DeadLetterTopic()) : Json()},
               {"dead_letters_left", left.ok() ? Json(*left) : Json()},
               {"locks", locks}};
  AddShareProgress(queue.progress, json);
  return json;
}

void PrintLocks(const QueueState& queue) {
  std::map<std::string, std::string> hosts;
  for (const v1::MemberDescription& member : queue.group.members())
    hosts[member.member_id()] = member.client_host();
  std::vector<std::vector<std::string>> rows;
  int64_t unlisted = queue.progress.sum().locked();
  for (const v1::SharePartitionDescription& each : queue.progress.partitions()) {
    for (const v1::ShareLock& lock : each.locks()) {
      const int64_t further = lock.last_offset() - lock.first_offset();
      unlisted -= further + 1;
      rows.push_back({absl::StrCat(each.topic(), "-", each.partition()),
                      absl::StrCat(lock.first_offset(),
                                   further > 0 ? absl::StrCat("-", lock.last_offset()) : ""),
                      absl::StrCat(lock.delivery_count()), lock.member_id(),
                      hosts[lock.member_id()],
                      lock.is_suspect() ? "runs alone after a crash" : ""});
    }
  }
  if (rows.empty()) return;
  std::cout << '\n';
  PrintTable({"PARTITION", "LOCKED JOBS", "ATTEMPT", "WORKER", "HOST", "NOTE"}, rows);
  if (unlisted > 0) std::cout << "and " << unlisted << " more locked jobs\n";
}

// Reports what is unknown about a queue, and returns the exit code.
int ReportUnknown(const QueueState& queue, const LetterCount& left) {
  const std::string name = Printable(queue.group.group());
  if (queue.progress.is_partial())
    return Report(MakeError(v1::LEADER_NOT_AVAILABLE, "the numbers of queue ", name, " lack ",
                            queue.progress.Note()));
  if (queue.progress.partitions().empty() && queue.group.members().empty())
    return Report(
        MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "cannot count the jobs of queue ", name,
                  ", because it has no offsets; its topic may have been deleted or created again. "
                  "Start a worker, or repeat 'conclave queue create'"));
  if (left.ok()) return kDone;
  return Report(MakeError(ErrorCodeOf(left.status()), "cannot count the dead letters of queue ",
                          name, ": ", left.status().message()));
}

int DescribeQueue(const Globals& globals, AdminSession& session, const std::string& name) {
  const auto queue = QueueState::Load(session, name);
  if (!queue.ok()) return Report(queue.status());
  const LetterCount left =
      queue->CountDeadLetters(session, Duration::Seconds(globals.timeout_seconds));
  if (globals.json()) {
    PrintJson(QueueToJson(*queue, left));
  } else {
    std::cout << "queue " << Printable(name) << ": workers " << queue->group.members_size()
              << ", unfinished jobs " << ShareLagText(queue->progress) << ", dead letters left "
              << (left.ok() ? absl::StrCat(*left) : "unknown") << '\n'
              << (queue->settings.ok() ? DescribeRetries(*queue->settings) + "\n\n" : "\n");
    PrintShareProgress(queue->progress);
    PrintLocks(*queue);
  }
  return ReportUnknown(*queue, left);
}

std::vector<std::string> QueueRow(const QueueState& queue, const LetterCount& left) {
  const v1::SharePartitionDescription& sum = queue.progress.sum();
  std::vector<std::string> row = {queue.group.group(), absl::StrCat(queue.group.members_size())};
  for (const int64_t count : {sum.waiting(), sum.locked(), sum.delayed()})
    row.push_back(
        absl::StrCat(queue.progress.is_partial() || !queue.progress.lag() ? ">=" : "", count));
  row.push_back(left.ok() ? absl::StrCat(*left) : "-");
  row.push_back(!sum.dead_letter_problem().empty() ? "cannot write dead letters"
                : !sum.read_problem().empty()      ? "cannot read jobs"
                : queue.settings.ok() && queue.DeadLetterTopic().empty() ? "discards failed jobs"
                                                                         : "");
  return row;
}

int ListQueues(const Globals& globals, AdminSession& session) {
  const auto listed = session.ListGroups({});
  if (!listed.ok()) return Report(listed.status());
  int exit_code = kDone;
  for (const auto& [broker, failure] : listed->failures) exit_code = Report(failure);
  Json queues = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const v1::GroupListing& group : listed->response.groups()) {
    if (group.type() != kShareGroupType) continue;
    const auto queue = QueueState::Load(session, group.group());
    if (!queue.ok()) {
      exit_code = Report(queue.status());
      continue;
    }
    const LetterCount left =
        queue->CountDeadLetters(session, Duration::Seconds(globals.timeout_seconds));
    exit_code = std::max(exit_code, ReportUnknown(*queue, left));
    queues.Add(QueueToJson(*queue, left));
    rows.push_back(QueueRow(*queue, left));
  }
  globals.json()
      ? PrintJson({{"queues", queues}})
      : PrintTable({"QUEUE", "WORKERS", "WAITING", "LOCKED", "DELAYED", "DEAD LETTERS", "NOTE"},
                   rows);
  return exit_code;
}

}  // namespace

void AddQueueCommands(Command& app, const Globals& globals, Run& run) {
  Command* queue =
      app.AddGroup("queue", "Create, watch and delete job queues, and handle their dead letters");
  AddQueueCreateCommand(*queue, globals, run);
  AddQueueWorkCommand(*queue, globals, run);
  Command* list = queue->AddCommand("list", "List the queues, which are all share groups");
  list->Footer(
      "DEAD LETTERS: those that were not sent back. Queues that share a topic count each other's "
      "letters.");
  list->OnParsed([&globals, &run] {
    run = [&globals] {
      return WithSession(globals,
                         [&](AdminSession& session) { return ListQueues(globals, session); });
    };
  });
  auto name = std::make_shared<std::string>();
  Command* describe =
      queue->AddCommand("describe", "Show the jobs of a queue, and which worker holds which job");
  describe->AddOption("name", *name, "Name of the queue")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  describe->OnParsed([&globals, &run, name] {
    run = [&globals, name] {
      return WithSession(
          globals, [&](AdminSession& session) { return DescribeQueue(globals, session, *name); });
    };
  });
  AddDeadLettersCommand(*queue, globals, run);
  AddRedriveCommand(*queue, globals, run);
  AddQueueDeleteCommand(*queue, globals, run);
}

}  // namespace conclave::tools
