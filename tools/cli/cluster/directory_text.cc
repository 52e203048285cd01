#include "tools/cli/cluster/directory_text.h"

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/size_text.h"

namespace conclave::tools {
namespace {

// Returns the same word as the label `state` of the metric conclave_directory_state.
std::string DirectoryStateName(v1::DirectoryState state) {
  const std::string& name = v1::DirectoryState_Name(state);
  return name.empty() ? "unknown"
                      : absl::AsciiStrToLower(absl::StripPrefix(name, "DIRECTORY_STATE_"));
}

bool IsSizeKnown(const v1::DirectoryDescription& directory) { return directory.total_bytes() > 0; }

bool AreLogsKnown(const v1::DirectoryDescription& directory) {
  return directory.state() != v1::DIRECTORY_STATE_OFFLINE &&
         (directory.state() != v1::DIRECTORY_STATE_HANGS || directory.logs() > 0);
}

}  // namespace

std::vector<std::string> DirectoryHeadings() {
  return {"DIRECTORY", "ID", "STATE", "SIZE", "FREE", "REPLICAS", "THEIR SIZE", "SHARDS"};
}

std::vector<std::string> DirectoryRow(const v1::DirectoryDescription& directory,
                                      const std::string& decommission) {
  const std::string id = IdText(directory.id());
  const bool has_size = IsSizeKnown(directory);
  const bool has_logs = AreLogsKnown(directory);
  return {
      directory.path(),
      id.empty() ? "-" : id,
      DirectoryStateName(directory.state()) + (decommission.empty() ? "" : "," + decommission),
      has_size ? SizeText(directory.total_bytes()) : "-",
      has_size ? SizeText(directory.free_bytes()) : "-",
      has_logs ? std::to_string(directory.logs()) : "-",
      has_logs ? SizeText(directory.log_bytes()) : "-",
      directory.state() == v1::DIRECTORY_STATE_OFFLINE ? "-" : std::to_string(directory.shards())};
}

Json DirectoryJson(const v1::DirectoryDescription& directory) {
  const auto text = [](const std::string& value) { return value.empty() ? Json() : Json(value); };
  const auto number = [](bool is_known, auto value) { return is_known ? Json(value) : Json(); };
  return {{"path", directory.path()},
          {"id", text(IdText(directory.id()))},
          {"state", DirectoryStateName(directory.state())},
          {"problem", text(directory.problem())},
          {"total_bytes", number(IsSizeKnown(directory), directory.total_bytes())},
          {"free_bytes", number(IsSizeKnown(directory), directory.free_bytes())},
          {"logs", number(AreLogsKnown(directory), directory.logs())},
          {"log_bytes", number(AreLogsKnown(directory), directory.log_bytes())},
          {"shards", directory.shards()}};
}

}  // namespace conclave::tools
