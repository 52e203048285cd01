#ifndef CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_ARGUMENTS_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_ARGUMENTS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/consume/topic_pattern.h"
#include "tools/cli/records/record_template.h"
#include "tools/inspect/record_filter.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools {

// The options of `consume`, after they have been checked.
struct ConsumeArguments {
  // The topics to read. Empty if there is a pattern.
  std::vector<std::string> topics;
  std::optional<TopicPattern> pattern;
  // The partitions to read; empty for all.
  std::vector<int32_t> partitions;

  // Where to start in each partition. At most one of `from_beginning`, `offset`, `since_ms` and
  // `tail` is set. Without them the command starts at the end.
  bool from_beginning = false;
  std::optional<int64_t> offset;
  // The timestamp at which reading starts, in milliseconds since 1970.
  std::optional<int64_t> since_ms;
  // Reading starts this many records before the end of each partition.
  std::optional<int64_t> tail;

  // True if the command ends when it has read all records that existed at its start.
  bool exit_at_end = false;
  // The command stops in each partition before the first record that is not older than this, in
  // milliseconds since 1970. Implies `exit_at_end`.
  std::optional<int64_t> until_ms;
  // The number of records to print.
  std::optional<int64_t> count;
  // If true, the command also reads the records of open and aborted transactions.
  bool uncommitted = false;
  // The rack whose replicas the command prefers; empty if it reads from the leaders.
  std::string rack;

  RecordFilter filter;
  // Decodes records that have a schema id; nullptr without a schema registry.
  std::shared_ptr<schemas::RecordDecoder> decoder;
  // The template for each printed record; nullopt for JSON output.
  std::optional<RecordTemplate> text;

  // The consumer group; empty to read without one. The members below are used only with a group.
  std::string group;
  int32_t session_timeout_ms = 10'000;
  // How long the group member may be blocked on writing its output; nullopt for no limit.
  std::optional<int32_t> max_poll_interval_ms;
  std::string instance_id;
  std::string assignor;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_ARGUMENTS_H_
