#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_PARTITION_FILE_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_PARTITION_FILE_H_

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

inline constexpr char kPartitionFile[] = "partition.json";

// Identifies the partition to which a log directory belongs. The topic id distinguishes it from an
// earlier topic with the same name.
struct PartitionIdentity {
  // The name under which the data directory stores the topic. The topic may have another name now;
  // see PartitionListFile::AddTopics().
  std::string topic;
  TopicId topic_id;
  PartitionIndex partition;

  friend bool operator==(const PartitionIdentity&, const PartitionIdentity&) = default;
};

// Returns "topic-partition", the name of the directory for the log of a partition.
std::string PartitionDirectoryName(const std::string& topic, PartitionIndex partition);

// Returns "topic~id", which no other topic can have. A long name is shortened, so that the name of
// the directory has at most 255 bytes.
std::string UniqueTopicName(const std::string& topic, TopicId id);

// Returns the topic and the partition in the name of a directory; nullopt if the name has another
// form.
std::optional<std::pair<std::string, PartitionIndex>> ParsePartitionDirectoryName(
    const std::string& name);

// Writes partition.json into a new directory. It is durable after the returned file and the
// directory have been synced.
absl::StatusOr<std::unique_ptr<File>> CreatePartitionFile(FileSystem& fs,
                                                          const std::string& directory,
                                                          const PartitionIdentity& identity);

// Replaces partition.json atomically and durably.
absl::Status ReplacePartitionFile(FileSystem& fs, const std::string& directory,
                                  const PartitionIdentity& identity);

// Reads partition.json. Returns NotFound if there is no file, and STORAGE_ERROR if it is damaged.
absl::StatusOr<PartitionIdentity> ReadPartitionFile(FileSystem& fs, const std::string& directory);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_PARTITION_FILE_H_
