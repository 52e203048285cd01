#ifndef CONCLAVE_BROKER_PARTITION_DISK_PARTITION_LIST_FILE_H_
#define CONCLAVE_BROKER_PARTITION_DISK_PARTITION_LIST_FILE_H_

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "broker/log/checkpoints/partition_file.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// Tells PartitionListFile which topic names it may reuse for the directories of new logs.
struct LogNaming {
  // True if the logs of a deleted topic may still exist when a new topic gets the same name. If
  // false, the caller must have moved such logs to a quarantine directory.
  bool keeps_deleted_topics = false;
  // Returns true if the topic has been purged, and all its logs have been moved away.
  std::function<bool(TopicId)> is_gone = [](TopicId) { return false; };
};

// The file `partitions` of a data directory lists all partitions whose logs were created there. If
// the directory of one of them is missing, the broker knows that it has lost records, and does not
// begin with an empty log. The file also has the ids of the topics, from which the broker restores
// a lost partition.json. Thread-safe.
class PartitionListFile {
 public:
  // Reads the file. If it is missing or damaged, no partition is known. `fs` must outlive this
  // object.
  PartitionListFile(FileSystem& fs, const std::string& data_directory);

  std::optional<TopicId> FindTopic(const std::string& topic) const;
  std::vector<log::PartitionIdentity> partitions() const;

  // The changes of AddTopics(), Add() and Keep() are durable when these methods return.
  //
  // Adds the topics of new partitions, and forgets the topics that are gone. Call this before the
  // directories are created.
  //
  // Replaces each `topic` by the name under which this directory stores the topic. A topic keeps
  // that name when it is deleted or renamed. A later topic with the same name is therefore stored
  // under log::UniqueTopicName().
  absl::Status AddTopics(std::span<log::PartitionIdentity> partitions,
                         const LogNaming& naming = {});
  // Adds partitions whose logs have been created.
  absl::Status Add(std::span<const log::PartitionIdentity> partitions);
  // Replaces the list in the file by `partitions`.
  absl::Status Keep(std::span<const log::PartitionIdentity> partitions);

 private:
  struct Topic {
    TopicId id;
    std::set<PartitionIndex> partitions;
    friend bool operator==(const Topic&, const Topic&) = default;
  };
  using Topics = std::map<std::string, Topic>;

  // Returns the entry of the partition's topic. Replaces an entry with the same name but another
  // id.
  static Topic& TopicOf(const log::PartitionIdentity& partition, Topics& topics);
  absl::Status Store(Topics topics) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  FileSystem& fs_;
  const std::string path_;
  mutable Mutex mutex_;
  Topics topics_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_PARTITION_LIST_FILE_H_
