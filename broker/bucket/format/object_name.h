#ifndef CONCLAVE_BROKER_BUCKET_FORMAT_OBJECT_NAME_H_
#define CONCLAVE_BROKER_BUCKET_FORMAT_OBJECT_NAME_H_

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "common/base/types/ids.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/partition.h"

namespace conclave::bucket {

enum class ObjectKind { kRoot, kPage, kRecords };

// The name of an object within the folder of its partition. A writer never stores different
// contents under the same name.
struct ObjectName {
  // Returns nullopt if `text` does not have the exact format of ToString(). Nobody may delete an
  // object with such a name, because a later version or another program may have written it.
  static std::optional<ObjectName> Parse(const std::string& text);
  // Formats the name so that objects of the same kind sort by their first offsets.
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
  // The generation (version number) of the manifest for which the object was written.
  int64_t generation = 0;
  // Makes the name unique. The upper 32 bits count the objects that the leader in `authority` has
  // written. The lower 32 bits are random.
  uint64_t serial = 0;

  friend bool operator==(const ObjectName&, const ObjectName&) = default;
};

// These functions return folders of the bucket, without a slash at the end.
std::string FolderOf(TopicId topic);
std::string FolderOf(const PartitionId& partition);
std::string FolderOf(const PartitionId& partition, ObjectKind kind);
// Returns the key of an object. `name` is a result of ObjectName::ToString().
std::string KeyOf(const PartitionId& partition, const std::string& name);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_FORMAT_OBJECT_NAME_H_
