#include "tools/cluster/programs.h"

#include <limits.h>
#include <unistd.h>

#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {
namespace {

std::string ProgramDirectory() {
  char path[PATH_MAX];
  const ssize_t length = readlink("/proc/self/exe", path, sizeof path);
  if (length <= 0) return ".";
  return ParentPath(std::string(path, static_cast<size_t>(length)));
}

absl::StatusOr<std::string> FindProgram(FileSystem& fs, const std::string& name,
                                        const std::string& package) {
  const std::string here = ProgramDirectory();
  const std::vector<std::string> places = {JoinPath(here, name),
                                           JoinPath(JoinPath(ParentPath(here), "bin"), name),
                                           JoinPath(JoinPath(ParentPath(here), package), name)};
  for (const std::string& place : places) {
    const auto exists = fs.Exists(place);
    if (exists.ok() && *exists) return place;
  }
  return MakeError(
      v1::INVALID_REQUEST, "cannot find the program ", name, " in ", here,
      ". Install the package conclave-server, or build everything with 'bazel build //...'");
}

}  // namespace

absl::StatusOr<ProgramPaths> FindPrograms(FileSystem& fs) {
  ASSIGN_OR_RETURN(const auto controller, FindProgram(fs, "conclave-controller", "controller"));
  ASSIGN_OR_RETURN(const auto broker, FindProgram(fs, "conclave-broker", "broker"));
  return ProgramPaths{controller, broker};
}

absl::StatusOr<std::string> FindCommandProgram(FileSystem& fs) {
  return FindProgram(fs, "conclave", "tools");
}

}  // namespace conclave::tools
