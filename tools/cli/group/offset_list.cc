#include "tools/cli/group/offset_list.h"

#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/cli/base/shell_word.h"

namespace conclave::tools {

std::optional<OffsetList> ParseOffsetList(std::string_view text) {
  OffsetList list;
  const std::vector<std::string> items = absl::StrSplit(std::string(text), ',');
  for (const std::string& item : items) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(item, absl::MaxSplits(':', 1));
    int32_t partition = 0;
    int64_t offset = 0;
    if (!absl::SimpleAtoi(parts.first, &partition) || !absl::SimpleAtoi(parts.second, &offset) ||
        partition < 0 || offset < 0 ||
        !list.emplace(PartitionIndex(partition), Offset(offset)).second) {
      return std::nullopt;
    }
  }
  return list;
}

std::vector<std::string> UndoCommands(const std::string& group, const std::string& topic,
                                      const OffsetList& before, const OffsetList& changed) {
  std::string restored;
  std::string removed;
  for (const auto& [partition, offset] : changed) {
    const auto old = before.find(partition);
    if (old == before.end() || old->second < Offset(0)) {
      absl::StrAppend(&removed, " --partition ", partition.value());
    } else if (old->second != offset) {
      absl::StrAppend(&restored, restored.empty() ? " --to " : ",", partition.value(), ":",
                      old->second.value());
    }
  }
  const std::string names = absl::StrCat(ShellWord(group), " ", ShellWord(topic));
  const auto command = [&](const char* verb, const std::string& options) {
    // A name that begins with a dash would be taken for an option.
    const bool has_dash = group.starts_with('-') || topic.starts_with('-');
    return absl::StrCat("conclave offsets ", verb,
                        has_dash ? options + " -- " + names : " " + names + options);
  };
  std::vector<std::string> commands;
  if (!restored.empty()) commands.push_back(command("set", restored));
  if (!removed.empty()) commands.push_back(command("delete", removed));
  return commands;
}

}  // namespace conclave::tools
