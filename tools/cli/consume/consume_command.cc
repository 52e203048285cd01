#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "common/base/clock/system_clock.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/consume/commands.h"
#include "tools/cli/consume/consume_arguments.h"
#include "tools/cli/consume/consume_group.h"
#include "tools/cli/consume/consume_partitions.h"
#include "tools/cli/consume/rack_check.h"
#include "tools/cli/schemas/registry_options.h"
#include "tools/cli/share/consume_jobs.h"

namespace conclave::tools {
namespace {

// The values of the options that need more work before they are arguments of the command.
struct Given {
  std::string offset;
  ConsumeArguments arguments;
  JobArguments jobs;
  std::string pattern;
  bool follow = false;
  std::optional<std::string> key;
  std::string contains;
  std::vector<std::string> headers;
  std::vector<std::string> fields;
  RegistryOptions registry;
  std::string format = "lines";
  std::optional<std::string> text;
};

// Returns the value of a parsed text. Throws WrongUsage if the text was refused.
template <class Value>
Value Accept(const std::string& option, absl::StatusOr<Value> parsed) {
  if (!parsed.ok()) throw WrongUsage(option + ": " + std::string(parsed.status().message()));
  return *std::move(parsed);
}

void CheckTopics(Given& given) {
  ConsumeArguments& arguments = given.arguments;
  // A topic that is named twice is read once.
  std::sort(arguments.topics.begin(), arguments.topics.end());
  arguments.topics.erase(std::unique(arguments.topics.begin(), arguments.topics.end()),
                         arguments.topics.end());
  if (!given.pattern.empty()) {
    arguments.pattern = Accept("--pattern", TopicPattern::Parse(given.pattern));
  }
  if (arguments.topics.empty() && !arguments.pattern) {
    throw WrongUsage("name the topics to read, or use --pattern");
  }
  const bool several = arguments.pattern || arguments.topics.size() > 1;
  if (several && (!arguments.partitions.empty() || arguments.offset)) {
    throw WrongUsage("--partition and --offset can be used with one topic only");
  }
}

// Decides whether the command ends at the end of the partitions.
void CheckEnd(Given& given) {
  ConsumeArguments& arguments = given.arguments;
  if (arguments.until_ms) {
    if (*arguments.until_ms > SystemClock().WallNow().unix_millis()) {
      throw WrongUsage("--until is in the future; use a time in the past");
    }
    if (arguments.since_ms && *arguments.since_ms >= *arguments.until_ms) {
      throw WrongUsage("--since must be earlier than --until");
    }
  }
  if (arguments.until_ms || (arguments.tail && !given.follow)) arguments.exit_at_end = true;
}

// Returns the template for a format; nullopt for JSON.
std::optional<RecordTemplate> TemplateOf(const Given& given) {
  if (given.text) return Accept("--template", RecordTemplate::Parse(*given.text));
  if (given.format == "json") return std::nullopt;
  const bool several = given.arguments.pattern || given.arguments.topics.size() > 1;
  if (given.format == "lines") {
    return *RecordTemplate::Parse(several ? "{topic}\\t{value}\\n" : "{value}\\n");
  }
  if (several && given.jobs.program.empty()) {
    throw WrongUsage(
        "--format value does not show which topic a value is from; use another format or "
        "--template");
  }
  return *RecordTemplate::Parse("{value}");
}

void CheckShareGroup(const Given& given) {
  const ConsumeArguments& arguments = given.arguments;
  if (given.key || !given.contains.empty() || !given.headers.empty() || !given.fields.empty())
    throw WrongUsage("--share-group cannot filter records, because no worker would get the others");
  if (arguments.from_beginning || arguments.uncommitted) {
    throw WrongUsage(
        "a new share group starts at the earliest record, and reads uncommitted records; "
        "its settings share.auto.offset.reset and share.isolation.level change that");
  }
  if (!arguments.group.empty() || !given.pattern.empty() || arguments.exit_at_end ||
      !arguments.rack.empty())
    throw WrongUsage("--share-group excludes --group, --pattern, --exit-at-end and --rack");
  if (!given.jobs.program.empty() && !given.registry.url.empty())
    throw WrongUsage("--exec excludes --schema-registry");
}

void Complete(Given& given) {
  if (!given.jobs.group.empty()) CheckShareGroup(given);
  CheckTopics(given);
  CheckEnd(given);
  ConsumeArguments& arguments = given.arguments;
  if (given.key) arguments.filter.RequireKey(*given.key);
  arguments.filter.RequireText(given.contains);
  for (const std::string& header : given.headers) arguments.filter.RequireHeader(header);
  for (const std::string& field : given.fields) arguments.filter.RequireField(field);
  arguments.text = TemplateOf(given);
}

void AddTopicOptions(Command& consume, Given& given) {
  Option* topics =
      consume
          .AddOption("topic", given.arguments.topics,
                     "Topics to read. With more than one, the output shows the topic of each "
                     "record")
          ->Check(Utf8Text())
          ->Suggest(Suggestion::kTopics);
  consume
      .AddOption("--pattern", given.pattern,
                 "Read all topics whose whole names match this regular expression (RE2 syntax), "
                 "such as "
                 "'orders-.*'. Topics that are created later are found within seconds and read "
                 "from their beginning; with --group, only if --from-beginning is used as well")
      ->Check(Utf8Text())
      ->ValueName("REGEX")
      ->Excludes(topics);
}

// Adds the options that select a range of each partition. Returns those that --group excludes,
// because a group has its own positions.
std::vector<Option*> AddRangeOptions(Command& consume, Given& given) {
  ConsumeArguments& arguments = given.arguments;
  Option* partition =
      consume
          .AddOption("--partition", arguments.partitions, "Read only this partition (repeatable)")
          ->OneValuePerUse()
          ->Check(Range(0, 2147483647));
  Option* beginning =
      consume.AddFlag("--from-beginning", arguments.from_beginning, "Start at the earliest record");
  Option* offset =
      consume
          .AddOption("--offset", given.offset,
                     "Start at this offset in each partition, or at earliest or latest")
          ->Transform(&ToKafkaPosition)
          ->Check({[](const std::string& text) {
            return text == "earliest" || text == "latest" ? "" : WholeNumber(0).check(text);
          }});
  Option* since = consume
                      .AddOption("--since,--timestamp", arguments.since_ms,
                                 "Start at the first record with this timestamp or a later one. "
                                 "See below for the forms of TIME")
                      ->Transform(TimeToMilliseconds())
                      ->ValueName("TIME");
  Option* tail = consume
                     .AddOption("--tail", arguments.tail,
                                "Print the last N records of each partition and exit. --key, "
                                "--header, --field and --contains select from these records")
                     ->Check(WholeNumber(0))
                     ->ValueName("N");
  beginning->Excludes(offset)->Excludes(since)->Excludes(tail);
  offset->Excludes(since)->Excludes(tail);
  since->Excludes(tail);
  Option* until = consume
                      .AddOption("--until", arguments.until_ms,
                                 "Stop before the first record with this timestamp or a later one, "
                                 "and exit")
                      ->Transform(TimeToMilliseconds())
                      ->ValueName("TIME");
  Option* at_end =
      consume.AddFlag("--exit-at-end", arguments.exit_at_end,
                      "Exit when all records that existed at the start of the command have been "
                      "read; with --group, when the group has read them. The exit code is 1 if "
                      "records were deleted before the command could read them");
  consume
      .AddFlag("--follow", given.follow,
               "Continue with new records after --tail. Without --tail this is the default")
      ->Excludes(at_end)
      ->Excludes(until);
  consume
      .AddOption("--count,--max-messages", arguments.count,
                 "Exit after printing this number of records")
      ->Check(WholeNumber(0));
  consume.AddFlag("--uncommitted", arguments.uncommitted,
                  "Also print the records of open and aborted transactions. Without this option, "
                  "each partition ends for now where its oldest open transaction begins");
  consume.AddOption("--rack", arguments.rack,
                    "Read from in-sync replicas in this rack (the brokers' setting `rack`) where "
                    "possible (default: read from the leaders)");
  return {partition, offset, since, tail, until};
}

void AddFilterOptions(Command& consume, Given& given) {
  consume.AddOption("--key", given.key, "Print only records with exactly this key");
  consume
      .AddOption("--contains", given.contains,
                 "Print only records with this text in their key, their value or the value of a "
                 "header. The case of ASCII letters is ignored")
      ->ValueName("TEXT")
      ->Check(NotEmpty());
  consume
      .AddOption("--header", given.headers,
                 "Print only records with this header, or with this value of it (repeatable; all "
                 "must match)")
      ->OneValuePerUse()
      ->ValueName("NAME[=VALUE]");
  consume
      .AddOption("--field", given.fields,
                 "Print only records whose value is JSON with this field, such as "
                 "customer.city=Paris. In an array, one element must match. Records with schemas "
                 "need --schema-registry (repeatable; all must match)")
      ->OneValuePerUse()
      ->Check(NotEmpty())
      ->ValueName("PATH[=VALUE]");
}

void AddGroupOptions(Command& consume, ConsumeArguments& arguments,
                     const std::vector<Option*>& excluded) {
  Option* group =
      consume
          .AddOption("--group", arguments.group,
                     "Read as a member of this consumer group, from the group's committed "
                     "offsets. The offsets of printed records are committed every 5 seconds and "
                     "at the end, so a command that was killed may print some records again. "
                     "If the output is a pipe, the command waits until the next program has read "
                     "the records, and commits them only then. "
                     "Records that --key, --header, --field or --contains leave out are committed, "
                     "too. In "
                     "a partition "
                     "without a committed offset, reading starts at the end, or with "
                     "--from-beginning at the earliest record")
          ->Check(GroupName())
          ->Suggest(Suggestion::kGroups);
  for (const Option* option : excluded) group->Excludes(option);
  consume
      .AddOption(
          "--session-timeout-ms", arguments.session_timeout_ms,
          "Time without a heartbeat, in milliseconds, after which the group removes this member")
      ->Transform(DurationToMilliseconds())
      ->Check(Range(1, 2147483647))
      ->Needs(group)
      ->ShowDefault();
  consume
      .AddOption("--max-poll-interval-ms", arguments.max_poll_interval_ms,
                 "Leave the group while the output is blocked for longer than this, in "
                 "milliseconds or with a unit such as 5m (default: never)")
      ->Transform(DurationToMilliseconds())
      ->Check(Range(1000, 2147483647))
      ->Needs(group);
  consume
      .AddOption("--instance-id", arguments.instance_id,
                 "Fixed name of this member. If it restarts within the session timeout, it gets "
                 "the same partitions again")
      ->Check(Utf8Text())
      ->Needs(group);
  consume
      .AddOption("--assignor", arguments.assignor,
                 "How to distribute the partitions over the members (default: uniform)")
      ->Check(OneOf({"uniform", "range", "sticky"}))
      ->Needs(group);
}

void AddShareOptions(Command& consume, JobArguments& jobs, const std::vector<Option*>& excluded) {
  Option* group = consume
                      .AddOption("--share-group,--queue", jobs.group,
                                 "Read the topics as a queue, as a worker of this share group. "
                                 "Each record goes to one "
                                 "worker, and is accepted after it is written. A new group starts "
                                 "at the earliest record")
                      ->Check(GroupName())
                      ->Suggest(Suggestion::kGroups);
  for (const Option* option : excluded) group->Excludes(option);
  AddWorkerOptions(consume, jobs);
  for (const char* name : {"--exec", "--prefetch"}) consume.OptionNamed(name)->Needs(group);
}

JobArguments JobArgumentsOf(const Given& given) {
  JobArguments jobs = given.jobs;
  jobs.topics = given.arguments.topics;
  jobs.count = given.arguments.count;
  jobs.text = given.arguments.text;
  jobs.decoder = given.arguments.decoder;
  return jobs;
}

// Returns the option --format.
Option* AddFormatOptions(Command& consume, Given& given) {
  Option* format =
      consume
          .AddOption("--format", given.format,
                     "lines: each value and a newline; with several topics, the topic and a tab "
                     "come first. json: one JSON object per line; the default with --output json. "
                     "value: only the values, without newlines")
          ->Check(OneOf({"lines", "json", "value"}))
          ->ShowDefault();
  consume
      .AddOption(
          "--template", given.text,
          "Print this text for each record, such as '{partition}:{offset} {key} {value}\\n'. "
          "See below for the fields")
      ->Excludes(format);
  return format;
}

constexpr char kFooter[] =
    "TIME is an age such as 90m, 1h or 7d, an ISO 8601 time such as 2026-12-20T10:00:00Z (local "
    "time without Z or an offset), a date, or milliseconds since 1970.\n"
    "The fields of --template are {topic}, {partition}, {offset}, {time} (ISO 8601 in UTC), "
    "{timestamp} (milliseconds since 1970), {key}, {value}, {headers} and {header:NAME}. A record "
    "without a key, value or header prints nothing there. \\n is a newline, \\t a tab, \\0 a zero "
    "byte, \\\\ a backslash and \\{ a brace. No newline is added.\n"
    "--share-group excludes --group, --pattern, --exit-at-end, --rack and filters. With it, "
    "--count counts attempts. Without a topic for dead letters, a job is discarded after its last "
    "attempt; see docs/queues.md.\n"
    "COMMAND gets the value on stdin, without an added newline, or the record as --format or "
    "--template say. Its environment "
    "has "
    "CONCLAVE_JOB_TOPIC, _PARTITION, _OFFSET, _TIMESTAMP, _DELIVERY_COUNT, _GROUP and _KEY (empty "
    "if the key has a zero "
    "byte or exceeds 32 KiB). If it cannot start (exit code 126 or 127), the worker ends and the "
    "job is released. After ten "
    "failures in a row, the worker pauses for a second after each further one. SIGTERM lets "
    "running commands finish.\n"
    "The command ends after --count records, at the end of the topics with --exit-at-end, --tail "
    "or --until, when the reader of its output is gone, or when it is stopped. --timeout limits "
    "each request, such as the search for a "
    "topic, "
    "and not the whole command. A command that ends at the end of the topics also stops with an "
    "error if it has not reached the end and no record arrives within --timeout. With --group, it "
    "waits without limit for the partitions of other members.";

}  // namespace

void AddConsumeCommand(Command& app, const Globals& globals, Run& run) {
  auto given = std::make_shared<Given>();
  Command* consume =
      app.AddCommand("consume", "Print the records of topics, by default only new ones");
  consume->Footer(kFooter);
  AddTopicOptions(*consume, *given);
  consume->OptionsHeading("Options for where to start and stop");
  const std::vector<Option*> range = AddRangeOptions(*consume, *given);
  consume->OptionsHeading("Options that filter records");
  AddFilterOptions(*consume, *given);
  consume->OptionsHeading("Options for a consumer group");
  AddGroupOptions(*consume, given->arguments, range);
  consume->OptionsHeading("Options for a queue");
  AddShareOptions(*consume, given->jobs, range);
  consume->OptionsHeading("Options for the output");
  Option* format = AddFormatOptions(*consume, *given);
  AddRegistryOptions(*consume, given->registry);
  consume->OnParsed([&globals, &run, given, format, consume] {
    if (format->count() == 0 && !given->jobs.program.empty()) given->format = "value";
    if (format->count() == 0 && globals.json()) given->format = "json";
    if (globals.json() &&
        (given->format != "json" || consume->OptionNamed("--template")->count() > 0))
      throw WrongUsage("--output json contradicts --format and --template; use only one of them");
    if (given->offset == "earliest") given->arguments.from_beginning = true;
    if (int64_t offset = 0; absl::SimpleAtoi(given->offset, &offset))
      given->arguments.offset = offset;
    Complete(*given);
    run = [&globals, given] {
      ConsumeArguments& arguments = given->arguments;
      auto decoder = NewRecordDecoder(given->registry);
      if (!decoder.ok()) return Report(decoder.status());
      arguments.decoder = *std::move(decoder);
      if (!given->jobs.group.empty()) return ConsumeJobs(globals, JobArgumentsOf(*given));
      if (!arguments.rack.empty()) WarnIfRackIsUnknown(globals, arguments.rack);
      return arguments.group.empty() ? ConsumePartitions(globals, arguments)
                                     : ConsumeAsMember(globals, arguments);
    };
  });
}

}  // namespace conclave::tools
