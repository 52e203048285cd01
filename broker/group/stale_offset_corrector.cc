#include "broker/group/stale_offset_corrector.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/kafka_members.h"
#include "broker/group/topic_view.h"
#include "broker/group/truncations.h"
#include "common/base/bytes/crc32c.h"
#include "common/data/metadata/topic_name.h"
#include "common/data/redrive/handled_offsets.h"

namespace conclave::group {
namespace {

// Returns offsets for the partitions of a group's topics in which a restore has found records, but
// no offset. The commit may be lost, and a consumer without one may jump to the end.
std::map<PartitionId, StoredOffset> LostFirstOffsets(const TopicView& topics,
                                                     const std::string& name, const Group& group) {
  std::map<PartitionId, StoredOffset> lost;
  std::set<TopicId> seen;
  for (const auto& [known, stored] : group.offsets) {
    const auto restore = topics.FindRestoredEnd(known, name);
    if (!restore || restore->restore_epoch <= stored.truncation_epoch ||
        !seen.insert(known.topic).second)
      continue;
    for (int32_t i = 0; i < restore->partitions; ++i) {
      const PartitionId id{known.topic, PartitionIndex(i)};
      const auto end = topics.FindRestoredEnd(id, name);
      if (!group.offsets.contains(id) && end->group_offset && *end->group_offset < end->offset)
        lost.emplace(id, StoredOffset{*end->group_offset, end->group_epoch, "", stored.topic,
                                      stored.committed_at});
    }
  }
  return lost;
}

// Returns true if the last member left after the coordinator had marked `stored`. A running
// consumer may leave its group while its only topic is deleted.
bool WasLeftDuringDeletion(const Group& group, const StoredOffset& stored) {
  return group.type() != GroupType::kOffsetsOnly && group.empty_since &&
         group.empty_since->unix_millis() >= stored.committed_at.unix_millis();
}

// Adds offset 0 for the partitions of an undeleted topic that have no offset. Their consumers have
// lost their positions, and `latest` would skip the records that arrive before they return. No
// higher offset is safe, because a consumer with `earliest` may not have read anything yet.
void AddFirstOffsets(const TopicView& topics, const std::string& name, const Group& group,
                     TopicId topic, Now now, std::vector<GroupRecord>& records) {
  const TopicView::Named& named = *topics.Find(topic);
  StoredOffset start;
  start.topic = named.name;
  start.committed_at = now.wall;
  for (int32_t i = 0; i < named.partitions; ++i) {
    const PartitionId id{topic, PartitionIndex(i)};
    if (!group.offsets.contains(id)) records.push_back(RecordOfOffset(name, id, start));
  }
}

}  // namespace

bool StaleOffsetCorrector::FitIntoLog(const std::string& group, const PartitionId& id,
                                      StoredOffset& stored) {
  const Offset before = stored.offset;
  const auto restore = runtime_.topics().FindRestoredEnd(id, group);
  const bool is_restored = restore && restore->restore_epoch > stored.truncation_epoch;
  // Metadata can hold progress, such as that of a redrive, so it must not be newer than the cut.
  bool drops_metadata = is_restored && restore->group_offset && !stored.metadata.empty() &&
                        restore->progress_checksum != Crc32c(stored.metadata);
  if (drops_metadata) stored.metadata.clear();
  // A consumer below the log start may jump to the end, and so skip all restored records. A redrive
  // never does that, and its ranges are valid only with their own offset and leader epoch.
  if (is_restored && stored.offset >= Offset(0) && stored.offset < restore->log_start &&
      !HasRedriveRanges(stored.offset, stored.metadata)) {
    stored.offset = restore->log_start;
    stored.leader_epoch = LeaderEpoch(-1);
  }
  for (const Truncation& cut :
       TruncationsAfter(runtime_.topics(), group, id, stored.truncation_epoch)) {
    // The progress in the metadata may concern removed records, even if the offset is below them.
    if (cut.cause != Truncation::Cause::kRestore)
      drops_metadata |= !std::exchange(stored.metadata, "").empty();
    if (stored.offset <= cut.end) continue;
    runtime_.Log(absl::StrCat("group ", group, ": lowered the committed offset of ",
                              absl::StripSuffix(stored.topic, NameWhileDeleted("")), "-",
                              id.index.value(), " from ", stored.offset.value(), " to ",
                              cut.end.value(), " after ", ToString(cut.cause)));
    stored.offset = cut.end;
    stored.leader_epoch = cut.EpochOfLowered(stored.leader_epoch.value_or(LeaderEpoch(-1)));
  }
  return stored.offset != before || drops_metadata;
}

void StaleOffsetCorrector::LowerBeforeLoad(GroupImage& groups) {
  std::vector<GroupRecord> records;
  for (const auto& [name, group] : groups.groups()) {
    auto changed = LostFirstOffsets(runtime_.topics(), name, group);
    for (auto [id, stored] : group.offsets) {
      if (FitIntoLog(name, id, stored)) changed.emplace(id, stored);
    }
    for (const auto& [id, stored] : changed) {
      records.push_back(RecordOfOffset(name, id, stored));
      lowered_before_load_.emplace(name, id);
    }
  }
  for (const GroupRecord& record : records) groups.Apply(record);
}

void StaleOffsetCorrector::Correct(const std::string& name, bool after_load, Now now) {
  const Group* group = runtime_.speculative().Find(name);
  if (group == nullptr) return;
  const TopicView& topics = runtime_.topics();
  std::vector<GroupRecord> records;
  const char* reason = nullptr;
  // For each undeleted topic: whether the group's last member left while the topic was deleted.
  std::map<TopicId, bool> undeleted;
  for (auto [id, stored] : group->offsets) {
    const bool is_lowered =
        FitIntoLog(name, id, stored) ||
        (after_load && stored.truncation_epoch < EpochOfLastTruncation(topics, id) &&
         lowered_before_load_.contains({name, id}));
    if (is_lowered) reason = "a truncation of a log has lowered its offsets";
    // The stored name marks a deleted topic, so that a later coordinator notices the undelete, too.
    const bool is_marked = stored.topic.ends_with(NameWhileDeleted(""));
    const TopicView::Named* visible = topics.Find(id.topic);
    const bool is_renamed = is_marked ? visible != nullptr : !visible && topics.IsDeleted(id.topic);
    if (is_renamed) stored.topic = is_marked ? visible->name : NameWhileDeleted(stored.topic);
    if (is_renamed && is_marked) undeleted[id.topic] = WasLeftDuringDeletion(*group, stored);
    // The offset gets the time at which its topic was deleted or undeleted. After an undelete, its
    // retention time thus begins again.
    if (is_renamed) stored.committed_at = now.wall;
    if (is_lowered || is_renamed) records.push_back(RecordOfOffset(name, id, stored));
  }
  if (records.empty()) return;
  const auto used = members_.TopicsInUse(name);
  // The new offsets are written first. If a later batch fails, the old offsets still name a deleted
  // topic, so the coordinator tries again.
  std::vector<GroupRecord> first_offsets;
  for (const auto& [topic, was_left] : undeleted) {
    const bool is_used = !used || used->contains(topic);
    if (is_used) reason = "a topic of the group was undeleted";
    if (is_used || was_left) AddFirstOffsets(topics, name, *group, topic, now, first_offsets);
  }
  if (reason != nullptr) RemoveKafkaMembers(runtime_, members_, name, reason, now);
  GroupRecordWriter writer = runtime_.NewWriter(now);
  for (GroupRecord& record : first_offsets) writer.Put(std::move(record));
  for (GroupRecord& record : records) writer.Put(std::move(record));
  runtime_.Finish(writer, {}, now);
}

}  // namespace conclave::group
