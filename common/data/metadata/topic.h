#ifndef CONCLAVE_COMMON_DATA_METADATA_TOPIC_H_
#define CONCLAVE_COMMON_DATA_METADATA_TOPIC_H_

#include <map>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/copy_on_write_vector.h"
#include "common/data/metadata/partition.h"

namespace conclave {

// Settings that were set explicitly, by key. A key that is not in the map has its default.
using ConfigMap = std::map<std::string, std::string>;

struct Topic {
  TopicId id;
  std::string name;
  // The partitions in order: the partition with number N is at index N.
  CopyOnWriteVector<Partition> partitions;
  // The settings in effect: `own_configs`, and the defaults that the cluster has set for other
  // keys. Internal topics get no such defaults.
  ConfigMap configs;
  ConfigMap own_configs = {};

  friend bool operator==(const Topic&, const Topic&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_TOPIC_H_
