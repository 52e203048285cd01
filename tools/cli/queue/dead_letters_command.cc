
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/time_parser.h"
#include "tools/cli/queue/commands.h"
#include "tools/cli/queue/queue_settings.h"
#include "tools/cli/queue/queue_state.h"
#include "tools/cli/session/admin_session.h"
#include "tools/redrive/dead_letter_log.h"
#include "tools/redrive/letter_list.h"

namespace conclave::tools {
namespace {

int ListDeadLetters(const Globals& globals, AdminSession& session, RedrivePolicy::Options options,
                    int32_t limit) {
  const auto queue = QueueState::Load(session, options.group);
  if (!queue.ok()) return Report(queue.status());
  if (!queue->settings.ok()) return Report(queue->settings.status());
  options.topic = queue->DeadLetterTopic();
  options.progress_group = ProgressGroupOf(options.group);
  if (options.topic.empty())
    return Report(MakeError(v1::INVALID_CONFIG, "the queue has no dead letters. ",
                            DescribeRetries(*queue->settings)));
  const auto list =
      LetterList::Read(options, static_cast<size_t>(limit), session,
                       Duration::Seconds(globals.timeout_seconds), [] { return false; });
  if (!list.ok()) return Report(list.status());
  Json letters = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [id, unix_ms, origin, attempts, error, value] : list->entries) {
    letters.Add({{"id", id},
                 {"timestamp_ms", unix_ms},
                 {"origin", origin},
                 {"attempts", attempts},
                 {"error", error},
                 {"value_start", value}});
    rows.push_back({id, IsoTimeText(unix_ms), origin, absl::StrCat(attempts), value, error});
  }
  if (globals.json()) {
    PrintJson({{"topic", options.topic}, {"dead_letters", letters}, {"has_more", list->has_more}});
  } else {
    PrintTable({"ID", "TIME", "JOB", "ATTEMPTS", "VALUE", "ERROR"}, rows);
    if (list->has_more)
      std::cout << list->left << " dead letters are left; --limit shows more of them.\n";
  }
  return kDone;
}

}  // namespace

void AddDeadLettersCommand(Command& queue, const Globals& globals, Run& run) {
  auto options = std::make_shared<RedrivePolicy::Options>();
  auto limit = std::make_shared<int32_t>(50);
  Command* command = queue.AddCommand(
      "dead-letters", "List the dead letters that were not sent back, with their errors");
  command->Footer(
      "An ID is the partition and the offset in the topic for dead letters.\n'conclave consume' "
      "prints the whole letters, and 'conclave topic delete-records' removes them.");
  command->AddOption("name", options->group, "Name of the queue")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  command
      ->AddOption("--error", options->error, "List only the letters whose error contains this text")
      ->ValueName("TEXT")
      ->Check(NotEmpty());
  command->AddOption("--limit", *limit, "Number of letters to list, the oldest first")
      ->Check(Range(1, 100'000))
      ->ShowDefault();
  command->OnParsed([&globals, &run, options, limit] {
    run = [&globals, options, limit] {
      return WithSession(globals, [&](AdminSession& session) {
        return ListDeadLetters(globals, session, *options, *limit);
      });
    };
  });
}

}  // namespace conclave::tools
