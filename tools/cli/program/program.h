#ifndef CONCLAVE_TOOLS_CLI_PROGRAM_PROGRAM_H_
#define CONCLAVE_TOOLS_CLI_PROGRAM_PROGRAM_H_

#include <optional>

#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Holds all commands of `conclave` and their global options. It parses one command line.
class Program {
 public:
  Program();

  // Works like CommandLine::Parse(), and neither reads nor changes the cluster.
  std::optional<int> Parse(int argc, char** argv);
  // Runs the command after Parse() has returned nullopt, and returns its exit code.
  int RunCommand() { return run_(); }

  CommandDescription Describe() { return line_.root().Describe(); }

 private:
  Globals globals_;
  Run run_;
  CommandLine line_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PROGRAM_PROGRAM_H_
