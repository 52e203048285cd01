#ifndef CONCLAVE_TOOLS_CLUSTER_PROGRAMS_H_
#define CONCLAVE_TOOLS_CLUSTER_PROGRAMS_H_

#include <string>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"

namespace conclave::tools {

// The paths of the programs for the nodes.
struct ProgramPaths {
  std::string controller;
  std::string broker;
};

// Finds the programs next to the running program, where Bazel and an installation put them. The
// error lists the places that were checked.
absl::StatusOr<ProgramPaths> FindPrograms(FileSystem& fs);

// Returns the path of the program `conclave`, searching like FindPrograms(). /proc/self/exe is not
// that path in the release archive, where it names the dynamic loader.
absl::StatusOr<std::string> FindCommandProgram(FileSystem& fs);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_PROGRAMS_H_
