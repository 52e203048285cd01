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

// Finds the program `conclave` in the same way. /proc/self/exe does not name it in the archive,
// whose programs start through a loader.
absl::StatusOr<std::string> FindCommandProgram(FileSystem& fs);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_PROGRAMS_H_
