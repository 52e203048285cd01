#ifndef CONCLAVE_TOOLS_CLI_BENCH_BENCH_LATENCY_H_
#define CONCLAVE_TOOLS_CLI_BENCH_BENCH_LATENCY_H_

#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Adds the command 'latency' to the group `bench`. `globals` and `run` must outlive the program's
// CommandLine.
void AddBenchLatencyCommand(Command* bench, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BENCH_BENCH_LATENCY_H_
