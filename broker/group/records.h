#ifndef CONCLAVE_BROKER_GROUP_RECORDS_H_
#define CONCLAVE_BROKER_GROUP_RECORDS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/group/assignor.h"
#include "broker/group/classic_generation.h"
#include "broker/group/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition.h"

// Creates and parses the records of __consumer_offsets, which are defined in
// proto/conclave/internal/group_records.proto.
namespace conclave::group {

struct Group;
struct Member;

using GroupRecord = coordinator::Record;

// The last JoinGroup call of a classic member in a group of type `consumer`.
struct ClassicJoin {
  // The generation in the response. It is the epoch that the member had at that time.
  GroupEpoch generation;
  // The preferred protocol comes first. The list is not empty.
  std::vector<MemberProtocol> protocols;

  // Returns ILLEGAL_GENERATION unless `sent` is the generation of the member.
  absl::Status CheckGeneration(int32_t sent) const;
  friend bool operator==(const ClassicJoin&, const ClassicJoin&) = default;
};

// The subscription and the settings of a member, as it sent them.
struct MemberDescription {
  // The id of a static member. Empty: the member is dynamic.
  std::string instance_id;
  std::string client_id;
  std::set<std::string> topics;
  Assignor assignor = Assignor::kUniform;
  Duration rebalance_timeout;
  Duration session_timeout;
  // The member also subscribes to the topics that match this pattern. Empty: it has none.
  std::string topic_pattern = {};
  std::string client_host = {};
  std::string rack_id = {};
  // True if the member asks for its assignment with heartbeats, as Kafka's clients do. False if it
  // holds a stream.
  bool polls = false;
  // Set if the member uses the classic protocol. `polls` is true then.
  std::optional<ClassicJoin> classic = std::nullopt;

  bool IsStatic() const { return !instance_id.empty(); }
  friend bool operator==(const MemberDescription&, const MemberDescription&) = default;
};

struct StoredOffset {
  // The offset of the next record to read.
  Offset offset;
  // The leader epoch for which the consumer confirmed this offset; -1 if unknown. It is used to
  // detect a truncated log. nullopt: a version up to 0.4.0 has stored either epoch 0 or no epoch.
  std::optional<LeaderEpoch> leader_epoch = LeaderEpoch(-1);
  std::string metadata;
  // The name of the topic when the offset was committed, for operators.
  std::string topic;
  WallTime committed_at;
  // When the coordinator noticed that the group has members, but none of them reads this topic. The
  // offset expires one retention time later. A commit clears this field.
  std::optional<WallTime> unread_since = std::nullopt;
  // The first leader epoch after the last truncation (by a restore or a cluster link) that preceded
  // this commit; 0 if there was none. It shows whether a Truncation is newer than this offset.
  LeaderEpoch truncation_epoch{0};
  // The id of the cluster link that was mirroring the topic when a local client committed this
  // offset; otherwise 0. That link must not overwrite the offset.
  uint64_t moved_from_link = 0;

  friend bool operator==(const StoredOffset&, const StoredOffset&) = default;
};

// An offset that becomes the committed one if its transaction commits. See PendingOffsetValue.
struct PendingOffset {
  StoredOffset offset;
  int32_t transaction_number = 0;
  int64_t order = 0;

  friend bool operator==(const PendingOffset&, const PendingOffset&) = default;
};
using PendingKey = std::pair<PartitionId, ProducerId>;

GroupRecord RecordOfGroup(const std::string& name, const Group& group);
GroupRecord RecordOfMember(const std::string& group, const std::string& member,
                           const MemberDescription& description);
GroupRecord RecordOfTarget(const std::string& group, const std::string& member,
                           const PartitionSet& target);
// Returns the record of the partitions that the member owns, and of its epoch.
GroupRecord RecordOfHolding(const std::string& group, const std::string& member,
                            const Member& holding);
GroupRecord RecordOfOffset(const std::string& group, const PartitionId& partition,
                           const StoredOffset& offset);
GroupRecord RecordOfGeneration(const std::string& group, const ClassicGeneration& generation);
GroupRecord RecordOfPending(const std::string& group, const PendingKey& key,
                            const PendingOffset& pending);

GroupRecord GenerationTombstone(const std::string& group);
GroupRecord GroupTombstone(const std::string& group);
GroupRecord MemberTombstone(const std::string& group, const std::string& member);
GroupRecord TargetTombstone(const std::string& group, const std::string& member);
GroupRecord HoldingTombstone(const std::string& group, const std::string& member);
GroupRecord OffsetTombstone(const std::string& group, const PartitionId& partition);
GroupRecord PendingTombstone(const std::string& group, const PendingKey& key);

// Checks that the feature level `level` allows `record`; call it before every append. Returns the
// errors of CheckLevel(). From kOwnerLevel on, it also stores `owner_of(group)`, the user who is
// charged for the group's memory, in group-level records.
absl::Status AdmitRecord(
    GroupRecord& record, FeatureLevel level,
    const std::function<std::string(const std::string& group)>& owner_of = nullptr);
// Returns the user who is charged for the group's memory, from a valid record value; it may be
// empty.
std::string OwnerInValue(std::string_view value);

enum class RecordKind {
  kGroup,
  kMember,
  kTarget,
  kHolding,
  kOffset,
  kGeneration,
  kPending,
  // The remaining kinds belong to share groups.
  kShareGroup,
  kShareMember,
  kShareAssignment,
  kShareProgress,
  kSharePage,
};

// The decoded key of a record.
struct RecordName {
  RecordKind kind = RecordKind::kGroup;
  std::string group;
  // The member id; empty for the records of groups, generations and offsets.
  std::string member;
  // The partition in a record of an offset or of a share group's progress; unused for all other
  // records.
  PartitionId partition;
  // The producer of a pending offset.
  ProducerId producer = {};
  // For kSharePage, the number that distinguishes the records (pages) of one partition's offset
  // ranges; see SharePartitionState.
  int32_t slot = 0;

  bool IsOfWholeGroup() const {
    return kind == RecordKind::kGroup || kind == RecordKind::kGeneration ||
           kind == RecordKind::kShareGroup;
  }
  bool IsOfShareGroup() const { return kind >= RecordKind::kShareGroup; }
};

// Returns CORRUPT_MESSAGE if `key` cannot be parsed, and UNSUPPORTED_VERSION for an unknown kind of
// key.
absl::StatusOr<RecordName> ParseRecordKey(std::string_view key);

// These functions parse the value of a record whose key has the matching kind. Functions with a
// second argument store the result there. If the value is invalid, they change nothing and return
// CORRUPT_MESSAGE or UNSUPPORTED_VERSION.
absl::Status ParseGroupValue(std::string_view value, Group& group);
absl::Status ParseGenerationValue(std::string_view value, Group& group);
absl::Status ParseMemberValue(std::string_view value, Member& member);
absl::Status ParseTargetValue(std::string_view value, Member& member);
absl::Status ParseHoldingValue(std::string_view value, Member& member);
absl::StatusOr<StoredOffset> ParseOffsetValue(std::string_view value);
absl::StatusOr<PendingOffset> ParsePendingValue(std::string_view value);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_RECORDS_H_
