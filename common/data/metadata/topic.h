#ifndef CONCLAVE_COMMON_DATA_METADATA_TOPIC_H_
#define CONCLAVE_COMMON_DATA_METADATA_TOPIC_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/copy_on_write_vector.h"
#include "common/data/metadata/partition.h"

namespace conclave {

// Settings that were set explicitly, by key. A key that is not in the map has its default.
using ConfigMap = std::map<std::string, std::string>;

// The state of a topic that has been deleted and can still be undeleted.
struct TopicDeletion {
  // The name that the topic had.
  std::string name;
  // The clock of the active controller at the deletion, in milliseconds since 1970.
  int64_t unix_ms = 0;

  friend bool operator==(const TopicDeletion&, const TopicDeletion&) = default;
};

struct Topic {
  TopicId id;
  // The name of the topic. A deleted topic is named "<name>~deleted", and no lookup by name finds
  // it.
  std::string name;
  // The partitions in order: the partition with number N is at index N.
  CopyOnWriteVector<Partition> partitions;
  // The settings in effect: `own_configs`, and the defaults that the cluster has set for other
  // keys. Internal topics get no such defaults.
  ConfigMap configs;
  ConfigMap own_configs = {};
  // Present from the deletion of the topic until it is undeleted or purged. The brokers keep
  // replicating a deleted topic, but clients cannot see it (docs/decisions/0074-undelete.md).
  std::optional<TopicDeletion> deletion = {};

  friend bool operator==(const Topic&, const Topic&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_TOPIC_H_
