#include "tools/cli/group/offset_list.h"

#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/cli/base/shell_word.h"

namespace conclave::tools {

namespace {

std::optional<ListedOffset> ParseListedOffset(const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, absl::MaxSplits('@', 1));
  int64_t offset = 0;
  int32_t epoch = 0;
  if (!absl::SimpleAtoi(parts[0], &offset) || offset < 0) return std::nullopt;
  if (parts.size() == 1) return ListedOffset{Offset(offset)};
  if (!absl::SimpleAtoi(parts[1], &epoch) || epoch < 0) return std::nullopt;
  return ListedOffset{Offset(offset), LeaderEpoch(epoch)};
}

}  // namespace

std::optional<OffsetList> ParseOffsetList(std::string_view text) {
  OffsetList list;
  const std::vector<std::string> items = absl::StrSplit(std::string(text), ',');
  for (const std::string& item : items) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(item, absl::MaxSplits(':', 1));
    int32_t partition = 0;
    const std::optional<ListedOffset> offset = ParseListedOffset(parts.second);
    if (!absl::SimpleAtoi(parts.first, &partition) || partition < 0 || !offset ||
        !list.emplace(PartitionIndex(partition), *offset).second) {
      return std::nullopt;
    }
  }
  return list;
}

OffsetList OffsetsOfTopic(const v1::GroupDescription& group, const std::string& topic) {
  OffsetList list;
  for (const v1::CommittedOffset& offset : group.offsets()) {
    if (offset.topic() != topic || !offset.has_offset()) continue;
    ListedOffset& listed = list[PartitionIndex(offset.partition())];
    listed.offset = Offset(offset.offset());
    if (offset.has_leader_epoch() && offset.leader_epoch() >= 0)
      listed.epoch = LeaderEpoch(offset.leader_epoch());
  }
  return list;
}

std::vector<std::string> UndoCommands(const std::string& group, const std::string& topic,
                                      const OffsetList& before, const OffsetList& changed,
                                      bool creates_share_group) {
  std::string restored;
  std::string removed;
  for (const auto& [partition, offset] : changed) {
    const auto old = before.find(partition);
    if (old == before.end() || old->second.offset < Offset(0)) {
      absl::StrAppend(&removed, " --partition ", partition.value());
    } else if (old->second.offset != offset.offset ||
               (old->second.epoch && old->second != offset)) {
      absl::StrAppend(&restored, restored.empty() ? " --to " : ",", partition.value(), ":",
                      old->second.offset.value());
      if (old->second.epoch) absl::StrAppend(&restored, "@", old->second.epoch->value());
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
  if (!restored.empty())
    commands.push_back(command("set", restored + (creates_share_group ? " --share" : "")));
  if (!removed.empty()) commands.push_back(command("delete", removed));
  return commands;
}

}  // namespace conclave::tools
