#include "common/data/metadata/bucket_state.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace conclave {
namespace {

const v1::GroupPositions::Position* FindPositionAtCut(const v1::RestoredEndsRecord& record,
                                                      const std::string& name, int32_t partition) {
  const auto group = std::partition_point(record.groups().begin(), record.groups().end(),
                                          [&](const auto& each) { return each.group() < name; });
  if (group == record.groups().end() || group->group() != name) return nullptr;
  const auto& all = group->positions();
  const auto found = std::partition_point(
      all.begin(), all.end(), [&](const auto& each) { return each.partition() < partition; });
  return found != all.end() && found->partition() == partition ? &*found : nullptr;
}

}  // namespace

const v1::TierPointer& BucketState::PointerOf(const PartitionId& id) const {
  const auto topic = tiers_->find(id.topic);
  const auto index = static_cast<size_t>(id.index.value());
  if (topic == tiers_->end() || index >= topic->second->size())
    return v1::TierPointer::default_instance();
  return (*topic->second)[index].message;
}

void BucketState::ForEachTier(
    const std::function<void(const PartitionId&, const v1::TierPointer&)>& visit) const {
  for (const auto& [topic, pointers] : *tiers_) {
    for (size_t i = 0; i < pointers->size(); ++i) {
      const v1::TierPointer& pointer = (*pointers)[i].message;
      if (pointer.owner() != 0) visit({topic, PartitionIndex(static_cast<int32_t>(i))}, pointer);
    }
  }
}

std::optional<RestoredEnd> BucketState::RestoredEndOf(const PartitionId& id,
                                                      const std::string& group) const {
  const auto topic = restored_->find(id.topic);
  if (topic == restored_->end()) return std::nullopt;
  const v1::RestoredEndsRecord& record = topic->second->message;
  const int32_t index = id.index.value();
  RestoredEnd end{LeaderEpoch(record.restore_epoch()),
                  Offset(index >= 0 && index < record.ends_size() ? record.ends(index) : 0)};
  end.partitions = record.ends_size();
  if (index >= 0 && index < record.starts_size()) end.log_start = Offset(record.starts(index));
  if (index < 0 || index >= record.cut_starts_size()) return end;
  end.group_offset = Offset(record.cut_starts(index));
  if (const auto* position = FindPositionAtCut(record, group, index)) {
    end.group_offset = Offset(position->offset());
    if (position->has_leader_epoch()) end.group_epoch = LeaderEpoch(position->leader_epoch());
    if (position->has_progress_checksum()) end.progress_checksum = position->progress_checksum();
  }
  return end;
}

void BucketState::ForEachRestoredTopic(
    const std::function<void(const v1::RestoredEndsRecord&)>& visit) const {
  for (const auto& [topic, record] : *restored_) visit(record->message);
}

void BucketState::SetRecord(v1::BucketRecord record) {
  if (record.id() != this->record().id()) {
    tiers_ = {};
    restored_ = {};
  }
  record_.Edit().message = std::move(record);
}

void BucketState::SetPointer(const PartitionId& id, v1::TierPointer pointer) {
  Pointers& pointers = tiers_.Edit()[id.topic].Edit();
  const auto index = static_cast<size_t>(id.index.value());
  while (pointers.size() <= index) pointers.push_back({});
  pointers.Edit(index).message = std::move(pointer);
}

void BucketState::SetRestoredEnds(TopicId topic, v1::RestoredEndsRecord record) {
  v1::RestoredEndsRecord& stored = restored_.Edit()[topic].Edit().message;
  if (record.ends().empty() && !record.groups().empty()) return stored.MergeFrom(record);
  stored = std::move(record);
}

void BucketState::PurgeTopic(TopicId topic) {
  tiers_.Edit().erase(topic);
  record_.Edit().message.add_topics_to_purge(topic.ToBytes());
}

bool ChangesTiers(const v1::BucketRecord& before, const v1::BucketRecord& after) {
  return before.id() != after.id() || before.owner() != after.owner() ||
         before.is_restoring() != after.is_restoring() ||
         before.is_incomplete() != after.is_incomplete();
}

v1::TierRecord ToTierRecord(const PartitionId& id, const v1::TierPointer& pointer) {
  v1::TierRecord record;
  record.set_topic_id(id.topic.ToBytes());
  record.set_partition(id.index.value());
  *record.mutable_pointer() = pointer;
  return record;
}

}  // namespace conclave
