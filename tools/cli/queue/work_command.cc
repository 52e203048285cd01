#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/queue/commands.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/share/consume_jobs.h"

namespace conclave::tools {
namespace {

// The queue must exist. After a typing error, a new share group would run all finished jobs again.
absl::Status FindTopicsOfQueue(AdminSession& session, JobArguments& jobs) {
  const auto progress = session.DescribeShareOffsets(jobs.group);
  if (!progress.ok() && ErrorCodeOf(progress.status()) != v1::GROUP_ID_NOT_FOUND)
    return progress.status();
  if (!progress.ok() || progress->partitions().empty())
    return MakeError(v1::GROUP_ID_NOT_FOUND, "there is no queue \"", jobs.group,
                     "\" with an existing topic that you may read. Check the name, or run "
                     "'conclave queue create'");
  std::set<std::string> topics;
  for (const auto& partition : progress->partitions()) topics.insert(partition.topic());
  if (jobs.topics.empty() && topics.contains(jobs.group)) jobs.topics = {jobs.group};
  if (!jobs.topics.empty()) return absl::OkStatus();
  // Every member can add a topic to the group, also one to which only that member may write.
  if (topics.size() > 1) {
    return MakeError(v1::INVALID_REQUEST, "the group of queue \"", jobs.group,
                     "\" has read several topics: ", absl::StrJoin(topics, ", "),
                     ". Name those that have its jobs with --topic");
  }
  jobs.topics.assign(topics.begin(), topics.end());
  return absl::OkStatus();
}

int WorkOnQueue(const Globals& globals, JobArguments jobs) {
  jobs.text = *RecordTemplate::Parse("{value}");
  const int code = WithSession(
      globals, [&](AdminSession& session) { return Report(FindTopicsOfQueue(session, jobs)); });
  return code == kDone ? ConsumeJobs(globals, jobs) : code;
}

}  // namespace

void AddQueueWorkCommand(Command& queue, const Globals& globals, Run& run) {
  auto jobs = std::make_shared<JobArguments>();
  Command* work = queue.AddCommand("work", "Run a program for each job of a queue");
  work->AddOption("name", jobs->group, "Name of the queue")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  work->AddOption("--topic", jobs->topics,
                  "Take the jobs from this topic; may be repeated. The default is the topic NAME, "
                  "or else the only topic of the queue")
      ->ValueName("TOPIC")
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  AddWorkerOptions(*work, *jobs);
  work->OptionNamed("--exec")->Required();
  work->AddOption("--count", jobs->count, "Exit after this number of attempts")
      ->Check(WholeNumber(1));
  work->Footer(
      "COMMAND gets the job on stdin. 'conclave consume --help' lists its environment variables.");
  work->OnParsed(
      [&globals, &run, jobs] { run = [&globals, jobs] { return WorkOnQueue(globals, *jobs); }; });
}

}  // namespace conclave::tools
