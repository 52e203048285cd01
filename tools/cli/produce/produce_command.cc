#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/produce/commands.h"
#include "tools/cli/produce/produce_records.h"
#include "tools/cli/records/record_text.h"

namespace conclave::tools {
namespace {

// Adds the options that say how the input becomes records. Returns a function that checks them.
std::function<void()> AddInputOptions(Command& produce, ProduceArguments& arguments) {
  produce.AddOption("--file", arguments.file, "Read this file instead of stdin")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles);
  produce
      .AddOption("--format", arguments.format,
                 "lines: each line is a value. json: each line is an object with the optional "
                 "members key, value, headers and timestamp, as 'consume --format json' prints it; "
                 "headers may also be an object, such as {\"a\": \"1\"}. In a compacted topic, a "
                 "missing or null value deletes the key. raw: the whole input is the "
                 "value of one record")
      ->Check(OneOf({"lines", "json", "raw"}))
      ->ShowDefault();
  Option* key = produce.AddOption("--key", arguments.key, "Key of all records");
  Option* separator =
      produce
          .AddOption("--key-separator", arguments.key_separator,
                     "Text between key and value of a line; its first occurrence counts. \\t is a "
                     "tab, \\\\ a backslash")
          ->Transform([](std::string& text) {
            auto separator = KeySeparatorFromText(text);
            if (!separator.ok()) return std::string(separator.status().message());
            text = *std::move(separator);
            return std::string();
          })
          ->Excludes(key);
  produce
      .AddOption("--header", arguments.headers,
                 "Header that is added to every record, as name=value (repeatable)")
      ->OneValuePerUse()
      ->Check(NameAndValue());
  return [&arguments, key, separator] {
    arguments.key_separator_given = separator->count() > 0;
    if (arguments.key_separator_given && arguments.format != "lines") {
      throw WrongUsage("--key-separator is for --format lines; json has \"key\", and raw --key");
    }
    if (key->count() > 0 && arguments.format == "json") {
      throw WrongUsage("--key is for --format lines and raw; json has \"key\"");
    }
  };
}

// Adds the options for a transaction. Returns a function that checks them.
std::function<void()> AddTransactionOptions(Command& produce, ProduceArguments& arguments) {
  produce.AddFlag(
      "--atomic", arguments.atomic,
      "Store the whole input or nothing, in one transaction. An invalid line, SIGINT or "
      "SIGTERM aborts it. Consumers with read_uncommitted, the default of Kafka's Java "
      "client, also get aborted records");
  const Option* id =
      produce
          .AddOption("--transactional-id", arguments.transactional_id,
                     "With --atomic: the transactional id. The command aborts an open transaction "
                     "with this id (default: conclave-produce- and a random number)")
          ->Check(NotEmpty())
          ->Check(Utf8Text());
  const Option* timeout =
      produce
          .AddOption(
              "--transaction-timeout", arguments.transaction_timeout_seconds,
              "With --atomic: time limit for the whole input, in seconds or with a unit such as "
              "5m. If the command is killed, consumers of the topic may wait this long")
          ->Transform(DurationToSeconds())
          ->Check(Range(1, 2'000'000))
          ->ShowDefault();
  return [&arguments, id, timeout] {
    if (!arguments.atomic && id->count() + timeout->count() > 0)
      throw WrongUsage("--transactional-id and --transaction-timeout are for --atomic");
    if (arguments.atomic && (arguments.acks != "all" || arguments.no_idempotence))
      throw WrongUsage("--atomic needs --acks all, and does not work with --no-idempotence");
  };
}

}  // namespace

void AddProduceCommand(Command& app, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<ProduceArguments>();
  Command* produce = app.AddCommand(
      "produce",
      "Send the lines of stdin or of a file to a topic, one record per line. --timeout is the "
      "delivery timeout of each record, including retries");
  produce->Footer(
      "The key of a record decides its partition, as in Kafka's Java client. Records without a key "
      "go to one partition for 512 KiB, then to another one at random; a few short lines may all "
      "be in the same partition.\n"
      "SIGINT or SIGTERM stops reading. Lines that were read are still sent, within --timeout, and "
      "the command reports what was stored. A second signal ends it at once. "
      "With --format raw, an input that was not read completely is not sent.\n"
      "LONGEST GAP in the result is the longest time without an acknowledgement, in seconds. It "
      "includes time without input.");
  produce->AddOption("topic", arguments->topic, "Topic to write to")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  const std::function<void()> check_input = AddInputOptions(*produce, *arguments);
  produce
      ->AddOption("--acks", arguments->acks,
                  "Who must have stored a record before it counts: all (in-sync replicas), 1 (the "
                  "leader) or 0 (nobody; records that do not arrive are lost without an error)")
      ->Check(OneOf({"all", "1", "0"}))
      ->ShowDefault();
  produce->AddOption("--compression", arguments->compression, "Compression of the batches")
      ->Check(OneOf({"none", "gzip", "snappy", "lz4", "zstd"}))
      ->ShowDefault();
  Option* partition =
      produce
          ->AddOption(
              "--partition", arguments->partition,
              "Send all records to this partition (default: chosen by key, or spread evenly)")
          ->Check(Range(0, 2147483647));
  Option* keep_partitions =
      produce
          ->AddFlag("--keep-partitions", arguments->keep_partitions,
                    "With --format json: send each record to the partition that its line names. "
                    "For copies to a topic with at least as many partitions")
          ->Excludes(partition);
  produce->AddFlag("--no-idempotence", arguments->no_idempotence,
                   "Allow a retry to store a record twice");
  const std::function<void()> check_transaction = AddTransactionOptions(*produce, *arguments);
  produce->OnParsed([&globals, &run, arguments, check_input, check_transaction, keep_partitions] {
    check_input();
    check_transaction();
    if (keep_partitions->count() > 0 && arguments->format != "json") {
      throw WrongUsage("--keep-partitions is for --format json");
    }
    run = [&globals, arguments] { return ProduceRecords(globals, *arguments); };
  });
}

}  // namespace conclave::tools
