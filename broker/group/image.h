#ifndef CONCLAVE_BROKER_GROUP_IMAGE_H_
#define CONCLAVE_BROKER_GROUP_IMAGE_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "broker/group/assignor.h"
#include "broker/group/classic_generation.h"
#include "broker/group/records.h"
#include "broker/group/share/share_group.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/group/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// A partition that a member owns. No other member gets it before this one has revoked it or has
// left the group.
struct OwnedPartition {
  // The member epoch in which the member received the partition. Messages with an older epoch refer
  // to an earlier ownership.
  GroupEpoch since;
  // The member epoch in which the coordinator asked the member to revoke the partition. 0: the
  // member may keep it.
  GroupEpoch revoked;

  bool IsRevoked() const { return revoked != GroupEpoch(0); }
  friend bool operator==(const OwnedPartition&, const OwnedPartition&) = default;
};

struct Member {
  // The latest settings that the member has sent. While the log is replayed, they may be missing;
  // see GroupImage::RemoveIncomplete().
  std::optional<MemberDescription> description;
  GroupEpoch epoch;
  std::map<PartitionId, OwnedPartition> held;
  PartitionSet target;

  // Returns the partitions that the member should own now: those that it owns and does not have to
  // revoke.
  PartitionSet Assigned() const;
  PartitionSet Revoked() const;
  bool IsClassic() const { return description->classic.has_value(); }
  // Returns true if this is a classic member that must join again to receive or revoke partitions.
  bool MustRejoin() const;
  friend bool operator==(const Member&, const Member&) = default;
};

// The protocol that the members of a group use, or used last. An empty group can change its type,
// but not from or to kShare.
enum class GroupType {
  kOffsetsOnly,  // Clients have committed offsets without joining the group.
  kConsumer,     // The coordinator assigns the partitions (KIP-848).
  kClassic,      // One of the members assigns the partitions.
  kShare,        // Several members read the same partition (KIP-932).
};

struct Group {
  GroupEpoch epoch;
  std::string reason;
  // The time at which the last member left. Commits to a group without members move it forward.
  // Absent if the group has members, or if no record contains the time.
  std::optional<WallTime> empty_since;
  // The members of a group of type `consumer`. Some of them may use the classic protocol.
  std::map<std::string, Member> members;
  std::map<PartitionId, StoredOffset> offsets;
  std::map<PendingKey, PendingOffset> pending;
  // The last generation if this is a classic group. `members` is empty then.
  std::optional<ClassicGeneration> classic;
  // The state of a share group. All other fields are empty then.
  std::optional<ShareGroup> share;

  // The type is not stored; it follows from the records of the group.
  GroupType type() const {
    if (share) return GroupType::kShare;
    if (classic) return GroupType::kClassic;
    return epoch > GroupEpoch(0) ? GroupType::kConsumer : GroupType::kOffsetsOnly;
  }
  // Returns the number of stored members, whatever the type of the group is.
  size_t MemberCount() const {
    return members.size() + (classic ? classic->members.size() : 0) +
           (share ? share->members.size() : 0);
  }
  // Returns the id of the member in `members` that has this instance id; nullptr if there is none.
  const std::string* FindInstance(const std::string& instance_id) const;
  bool IsStable() const;
  friend bool operator==(const Group&, const Group&) = default;
};

// The groups of one partition of __consumer_offsets, built from the records of that
// partition. The class is a value type; copying takes time in proportion to its size.
class GroupImage {
 public:
  // Applies a record. If it is invalid, the image stays unchanged and the result is CORRUPT_MESSAGE
  // or UNSUPPORTED_VERSION.
  absl::Status Apply(std::string_view key, std::optional<std::string_view> value);
  void Apply(const GroupRecord& record);

  // Returns false if the key is invalid, or has a kind that only a newer version knows.
  static bool KnowsKey(std::string_view key) { return ParseRecordKey(key).ok(); }

  // Removes members whose description is missing because compaction has already deleted that
  // record. Then removes empty groups. Call this after the whole log has been replayed.
  void RemoveIncomplete();

  const std::map<std::string, Group>& groups() const { return groups_; }
  // These methods look up a group, a member, or a share group's state in a partition; nullptr if it
  // does not exist. The pointers are valid until the image changes.
  const Group* Find(const std::string& group) const;
  const Member* FindMember(const std::string& group, const std::string& member) const;
  const ShareGroup* FindShareGroup(const std::string& group) const;
  const SharePartitionState* FindProgress(const std::string& group, const PartitionId& id) const;

  // Returns the group's owner: the user who is charged for its memory. The result may be empty,
  // because only records that were replayed from the log contain the owner.
  std::string OwnerOf(const std::string& group) const;

  // Compares the groups, but not the users who are charged for them (see OwnerOf()).
  friend bool operator==(const GroupImage& a, const GroupImage& b) {
    return a.groups_ == b.groups_;
  }

 private:
  absl::Status ApplyValue(const RecordName& name, std::optional<std::string_view> value);
  absl::Status ApplyOffset(const RecordName& name, std::optional<std::string_view> value);
  absl::Status ApplyToShareGroup(const RecordName& name, std::optional<std::string_view> value);
  void RemoveIfEmpty(const std::string& group);

  std::map<std::string, Group> groups_;
  std::map<std::string, std::string> owners_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_IMAGE_H_
