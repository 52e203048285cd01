#include "broker/log/checkpoints/partition_file.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "broker/log/checkpoints/sealed_json.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr int kPartitionFileVersion = 1;

nlohmann::json ToJson(const PartitionIdentity& identity) {
  return {{"topic", identity.topic},
          {"topic_id", identity.topic_id.ToString()},
          {"partition", identity.partition.value()}};
}

}  // namespace

std::string PartitionDirectoryName(const std::string& topic, PartitionIndex partition) {
  return absl::StrCat(topic, "-", partition.value());
}

std::string UniqueTopicName(const std::string& topic, TopicId id) {
  constexpr size_t kMaxPrefixBytes = 200;
  return absl::StrCat(topic.substr(0, std::min(topic.find('~'), kMaxPrefixBytes)), "~",
                      id.ToString());
}

std::optional<std::pair<std::string, PartitionIndex>> ParsePartitionDirectoryName(
    const std::string& name) {
  const size_t dash = name.rfind('-');
  if (dash == std::string::npos || dash == 0) return std::nullopt;
  int32_t partition = 0;
  const std::string digits = name.substr(dash + 1);
  if (!absl::SimpleAtoi(digits, &partition) || absl::StrCat(partition) != digits) {
    return std::nullopt;
  }
  return std::pair(name.substr(0, dash), PartitionIndex(partition));
}

absl::StatusOr<std::unique_ptr<File>> CreatePartitionFile(FileSystem& fs,
                                                          const std::string& directory,
                                                          const PartitionIdentity& identity) {
  auto file = fs.Open(JoinPath(directory, kPartitionFile), FileSystem::OpenMode::kCreateBriefly);
  if (!file.ok()) return file;
  RETURN_IF_ERROR((*file)->Append(Buffer(SealJson(kPartitionFileVersion, ToJson(identity)))));
  return file;
}

absl::Status ReplacePartitionFile(FileSystem& fs, const std::string& directory,
                                  const PartitionIdentity& identity) {
  return WriteSealedJson(fs, JoinPath(directory, kPartitionFile), kPartitionFileVersion,
                         ToJson(identity));
}

absl::StatusOr<PartitionIdentity> ReadPartitionFile(FileSystem& fs, const std::string& directory) {
  const std::string path = JoinPath(directory, kPartitionFile);
  ASSIGN_OR_RETURN(const auto json, ReadSealedJson(fs, path, kPartitionFileVersion));
  try {
    const auto topic_id = TopicId::Parse(json.at("topic_id").get<std::string>());
    if (!topic_id) return BadSealedJson(path, "topic_id is invalid");
    return PartitionIdentity{json.at("topic").get<std::string>(), *topic_id,
                             PartitionIndex(json.at("partition").get<int32_t>())};
  } catch (const nlohmann::json::exception& e) {
    return BadSealedJson(path, e.what());
  }
}

}  // namespace conclave::log
