#ifndef CONCLAVE_BROKER_TIER_FORMAT_OBJECT_NAME_H_
#define CONCLAVE_BROKER_TIER_FORMAT_OBJECT_NAME_H_

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/tier/tier_commit.h"

namespace conclave::tier {

enum class ObjectKind { kRoot, kPage, kRecords };

// The name of an object within the folder of its partition. A writer never stores different
// contents under the same name.
struct ObjectName {
  // Returns nullopt for all texts that ToString() does not return. Nobody may delete such an
  // object, because a later version or another program may have written it.
  static std::optional<ObjectName> Parse(const std::string& text);
  // The names of one kind are sorted by their first offsets.
  std::string ToString() const;

  // Returns true if a later leader has written this object, or the same leader at a later time.
  bool IsNewerThan(const ObjectName& other) const {
    return std::tie(authority, serial) > std::tie(other.authority, other.serial);
  }

  ObjectKind kind = ObjectKind::kRoot;
  // The first offset that the object covers; 0 for a root.
  Offset first_offset;
  // The leader that has written the object.
  TierAuthority authority;
  // The generation of the commit for which the object was written.
  int64_t generation = 0;
  // The upper 32 bits count the objects of one authority. The lower 32 bits are random.
  uint64_t serial = 0;

  friend bool operator==(const ObjectName&, const ObjectName&) = default;
};

// These functions return folders of the bucket, without a slash at the end.
std::string FolderOf(TopicId topic);
std::string FolderOf(const PartitionId& partition);
std::string FolderOf(const PartitionId& partition, ObjectKind kind);
// Returns the key of an object. `name` is a result of ObjectName::ToString().
std::string KeyOf(const PartitionId& partition, const std::string& name);

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_FORMAT_OBJECT_NAME_H_
