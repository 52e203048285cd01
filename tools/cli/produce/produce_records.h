#ifndef CONCLAVE_TOOLS_CLI_PRODUCE_PRODUCE_RECORDS_H_
#define CONCLAVE_TOOLS_CLI_PRODUCE_PRODUCE_RECORDS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// The options of `produce`, after they have been checked.
struct ProduceArguments {
  std::string topic;
  std::string file;
  std::string key_separator;
  bool key_separator_given = false;
  // The key of all records.
  std::optional<std::string> key;
  // Headers that are added to all records, as name=value.
  std::vector<std::string> headers;
  std::string format = "lines";
  std::string acks = "all";
  std::string compression = "none";
  int32_t partition = -1;
  bool keep_partitions = false;
  bool no_idempotence = false;
  // Sends the input in one transaction. `transactional_id` and `transaction_timeout_seconds` are
  // used only then.
  bool atomic = false;
  // The transactional id; empty to use a random id.
  std::string transactional_id;
  int transaction_timeout_seconds = 60;
};

// Sends the input to the topic and prints how many records were stored. Returns the exit code.
int ProduceRecords(const Globals& globals, const ProduceArguments& arguments);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PRODUCE_PRODUCE_RECORDS_H_
