#ifndef CONCLAVE_TOOLS_CLI_SHARE_CONSUME_JOBS_H_
#define CONCLAVE_TOOLS_CLI_SHARE_CONSUME_JOBS_H_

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
  // If true, the command of --exec gets SIGTERM when its job loses the lock.
  bool stops_on_lost_lock = false;
  // The number of deliveries after which the command ends.
  std::optional<int64_t> count;
  // The template that formats each record for stdout or for the --exec command; nullopt for JSON.
  std::optional<RecordTemplate> text;
  // Decodes records that have a schema id; nullptr without a schema registry.
  std::shared_ptr<schemas::RecordDecoder> decoder;
};

// Adds --exec and the other options that say how a worker runs its jobs.
void AddWorkerOptions(Command& command, JobArguments& jobs);

// Consumes records as a member of a share group. Prints each record, or runs the --exec command for
// it. Returns the exit code.
int ConsumeJobs(const Globals& globals, const JobArguments& arguments);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SHARE_CONSUME_JOBS_H_
