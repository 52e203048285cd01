#ifndef CONCLAVE_TOOLS_CLI_QUEUE_CONSUME_JOBS_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_CONSUME_JOBS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/base/cli.h"
#include "tools/cli/records/record_template.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools {

// The options of `consume --share-group`.
struct JobArguments {
  std::string group;
  std::vector<std::string> topics;
  // The command of --exec; empty to print the records.
  std::string program;
  int32_t concurrency = 1;
  int32_t prefetch = 0;
  // The number of deliveries after which the command ends.
  std::optional<int64_t> count;
  // The form of the output, or of the program's input; nullopt for JSON.
  std::optional<RecordTemplate> text;
  // Nullptr without a schema registry.
  std::shared_ptr<schemas::RecordDecoder> decoder;
};

// Prints the jobs of a share group, or runs a program for each. Returns the exit code.
int ConsumeJobs(const Globals& globals, const JobArguments& arguments);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_CONSUME_JOBS_H_
