#include "broker/bucket/format/object_name.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"

namespace conclave::bucket {
namespace {

// The folders are in the order of ObjectKind.
constexpr std::array<const char*, 3> kKindFolders = {"roots", "pages", "records"};
// The limit keeps the next generation from overflowing.
constexpr int64_t kMaxGeneration = int64_t{1} << 62;

}  // namespace

std::optional<ObjectName> ObjectName::Parse(const std::string& text) {
  const std::vector<std::string> words = absl::StrSplit(text, absl::ByAnyChar("/-"));
  const auto kind = std::ranges::find(kKindFolders, words[0]);
  if (words.size() != 7 || kind == kKindFolders.end()) return std::nullopt;
  ObjectName name;
  int64_t offset = 0;
  int32_t leader_epoch = 0;
  int64_t broker_epoch = 0;
  if (!absl::SimpleAtoi(words[1], &offset) || !absl::SimpleAtoi(words[2], &name.authority.owner) ||
      !absl::SimpleAtoi(words[3], &leader_epoch) || !absl::SimpleAtoi(words[4], &broker_epoch) ||
      !absl::SimpleAtoi(words[5], &name.generation) ||
      !absl::SimpleHexAtoi(words[6], &name.serial)) {
    return std::nullopt;
  }
  name.kind = static_cast<ObjectKind>(kind - kKindFolders.begin());
  name.first_offset = Offset(offset);
  name.authority.leader_epoch = LeaderEpoch(leader_epoch);
  name.authority.broker_epoch = BrokerEpoch(broker_epoch);
  if (name.generation > kMaxGeneration || name.ToString() != text) return std::nullopt;
  return name;
}

std::string ObjectName::ToString() const {
  return absl::StrFormat("%s/%019d-%d-%d-%d-%d-%x", kKindFolders[static_cast<size_t>(kind)],
                         first_offset.value(), authority.owner, authority.leader_epoch.value(),
                         authority.broker_epoch.value(), generation, serial);
}

std::string FolderOf(TopicId topic) { return "topics/" + topic.ToString(); }

std::string FolderOf(const PartitionId& partition) {
  return absl::StrCat(FolderOf(partition.topic), "/", partition.index.value());
}

std::string FolderOf(const PartitionId& partition, ObjectKind kind) {
  return KeyOf(partition, kKindFolders[static_cast<size_t>(kind)]);
}

std::string KeyOf(const PartitionId& partition, const std::string& name) {
  return FolderOf(partition) + "/" + name;
}

}  // namespace conclave::bucket
