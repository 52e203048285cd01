#include "client/group/held_partitions.h"

#include <algorithm>
#include <utility>

namespace conclave::client {

namespace {

// The consumer forgets the epoch when it closes, or when the partition fails. The last commit
// still needs it.
void RememberEpoch(const Consumer& consumer, const TopicPartition& name, LeaderEpoch& epoch) {
  if (const LeaderEpoch known = consumer.PositionEpoch(name); known >= LeaderEpoch(0))
    epoch = known;
}

}  // namespace

void HeldPartitions::Add(const TopicPartition& name, TopicId id,
                         const v1::CommittedOffset& answer) {
  Held& held = held_[name];
  held.id = id;
  if (const auto before = rewound_.extract(name);
      before && before.mapped().id == held.id && !answer.has_offset())
    held.chosen = before.mapped().chosen;
  if (answer.has_offset()) {
    held.committed = held.consumed = Offset(answer.offset());
    held.epoch = LeaderEpoch(answer.has_leader_epoch() ? answer.leader_epoch() : -1);
  }
}

void HeldPartitions::AssignConsumer() {
  std::vector<Consumer::Assignment> assignment;
  for (const auto& [name, held] : held_) {
    if (held.revoked) continue;
    const std::optional<Offset> start = held.committed ? held.committed : held.chosen;
    assignment.push_back({name, start ? StartAt::At(*start, held.epoch) : StartAt::Policy()});
  }
  consumer_.Assign(assignment);
  if (is_paused_) SetPaused(true);
}

void HeldPartitions::SetPaused(bool is_paused) {
  is_paused_ = is_paused;
  for (const TopicPartition& name : Active())
    is_paused ? consumer_.Pause(name) : consumer_.Resume(name);
}

bool HeldPartitions::RevokeAllBut(const GroupPartitions& target) {
  bool stops = false;
  for (auto& [name, held] : held_) {
    const auto wanted = target.find(name);
    if (held.revoked || (wanted != target.end() && wanted->second == held.id)) continue;
    held.last = consumer_.Position(name);
    RememberEpoch(consumer_, name, held.epoch);
    held.revoked = true;
    stops = true;
  }
  if (stops) AssignConsumer();
  return stops;
}

bool HeldPartitions::Remove(const TopicPartition& name, const absl::Status& why) {
  const Held held = held_.at(name);
  held_.erase(name);
  if (!held.returned || (held.committed && *held.committed >= *held.returned)) return false;
  uncommitted_.Add(name, *held.returned, why);
  return true;
}

std::vector<TopicPartition> HeldPartitions::LoseAll(const absl::Status& why) {
  std::vector<TopicPartition> lost;
  for (const auto& [name, held] : held_) lost.push_back(name);
  for (const TopicPartition& name : lost) Remove(name, why);
  ++generation_;
  AssignConsumer();
  return lost;
}

void HeldPartitions::Rewind() {
  for (auto& [name, held] : std::exchange(held_, {})) {
    if (held.chosen) rewound_[name] = std::move(held);
  }
  AssignConsumer();
}

GroupPartitions HeldPartitions::All() const {
  GroupPartitions owned;
  for (const auto& [name, held] : held_) owned[name] = held.id;
  return owned;
}

std::vector<TopicPartition> HeldPartitions::Names(bool revoked) const {
  std::vector<TopicPartition> names;
  for (const auto& [name, held] : held_) {
    if (held.revoked == revoked) names.push_back(name);
  }
  return names;
}

bool HeldPartitions::HandleEvent(const ConsumerEvent& event) {
  const auto held = held_.find(event.partition);
  if (held == held_.end()) return false;
  const bool is_reset = event.kind == ConsumerEvent::Kind::kReset;
  if (!is_reset && event.kind != ConsumerEvent::Kind::kTruncated) return false;
  held->second.returned.reset();
  RememberEpoch(consumer_, event.partition, held->second.epoch);
  if (!is_reset) {
    // After a truncation, the next commit must store its leader epoch, even for the same offset.
    held->second.committed.reset();
    // With the new epoch, a higher offset would skip the records that replace the lost ones.
    if (held->second.consumed > event.to) held->second.consumed = event.to;
    if (held->second.chosen > event.to) held->second.chosen = event.to;
    return false;
  }
  held->second.chosen = event.to;
  held->second.consumed.reset();
  return true;
}

void HeldPartitions::NoteReturned(const PartitionRecords& part) {
  const auto held = held_.find(part.partition);
  if (held == held_.end()) return;
  held->second.outstanding = true;
  RememberEpoch(consumer_, part.partition, held->second.epoch);
  held->second.returned = part.records.back().offset + 1;
  // The member must commit the position at which the reset policy started, even if these
  // records are never consumed. Otherwise the policy could choose another position for the next
  // owner.
  if (!held->second.consumed) held->second.consumed = part.records.front().offset;
}

void HeldPartitions::CountAsConsumed() {
  for (auto& [name, held] : held_) {
    // A position that the reset policy chose counts as consumed before any record was read.
    // Otherwise the policy could choose a later position for the next owner, which would skip
    // records.
    const auto position = held.revoked ? held.last : consumer_.Position(name);
    if (position) {
      held.consumed = position;
      RememberEpoch(consumer_, name, held.epoch);
    } else if (held.returned) {
      // The partition has failed or lost its position after Poll() returned these records.
      held.consumed = held.returned;
    }
    held.outstanding = false;
  }
}

void HeldPartitions::ForgetConsumed() {
  for (auto& [name, held] : held_) held.consumed.reset();
}

bool HeldPartitions::HasOutstandingRevoked() const {
  return std::ranges::any_of(
      held_, [](const auto& held) { return held.second.revoked && held.second.outstanding; });
}

bool HeldPartitions::HasChosenPositions() const {
  return std::ranges::any_of(held_,
                             [](const auto& held) { return held.second.chosen.has_value(); });
}

HeldPartitions::Offsets HeldPartitions::AddToCommit(bool consumed,
                                                    v1::CommitOffsetsRequest& request) const {
  Offsets added;
  for (const auto& [name, held] : held_) {
    const std::optional<Offset> offset = consumed && held.consumed ? held.consumed : held.chosen;
    if (!offset || offset == held.committed) continue;
    AddOffset(name, *offset, request);
    added[name] = *offset;
  }
  return added;
}

HeldPartitions::Offsets HeldPartitions::AddStartOffsets(v1::CommitOffsetsRequest& request) const {
  Offsets added = AddToCommit(/*consumed=*/false, request);
  for (v1::OffsetCommit& offset : *request.mutable_offsets()) {
    offset.set_start_offset(offset.offset());
    offset.set_offset(-1);
  }
  return added;
}

void HeldPartitions::NoteCommitted(const TopicPartition& name, Offset offset, uint64_t generation) {
  uncommitted_.Committed(name, offset);
  const auto held = held_.find(name);
  if (generation != generation_ || held == held_.end()) return;
  held->second.committed = offset;
  held->second.chosen.reset();
  if (!held->second.consumed) held->second.consumed = offset;
}

void HeldPartitions::AddToTransaction(v1::CommitOffsetsRequest& request) const {
  for (const auto& [name, held] : held_) {
    std::optional<Offset> position = held.revoked ? held.last : consumer_.Position(name);
    if (!position) position = held.returned;
    if (position && position != held.committed) AddOffset(name, *position, request);
  }
}

void HeldPartitions::TransactionCommitted(const v1::CommitOffsetsRequest& offsets) {
  for (const v1::OffsetCommit& each : offsets.offsets()) {
    const TopicPartition name{each.topic(), PartitionIndex(each.partition())};
    const Offset offset(each.offset());
    uncommitted_.Committed(name, offset);
    const auto held = held_.find(name);
    if (held == held_.end() || held->second.id.ToBytes() != each.topic_id()) continue;
    held->second.committed = offset;
    held->second.chosen.reset();
    if (held->second.returned <= offset) held->second.outstanding = false;
  }
}

std::optional<Offset> HeldPartitions::LastCommitted(const TopicPartition& partition) const {
  const auto held = held_.find(partition);
  return held == held_.end() ? std::nullopt : held->second.committed;
}

void HeldPartitions::AddOffset(const TopicPartition& name, Offset position,
                               v1::CommitOffsetsRequest& request) const {
  v1::OffsetCommit* offset = request.add_offsets();
  offset->set_topic(name.topic);
  offset->set_topic_id(held_.at(name).id.ToBytes());
  offset->set_partition(name.partition.value());
  offset->set_offset(position.value());
  // The current position is at or after the committed offset in the same log.
  LeaderEpoch epoch = held_.at(name).epoch;
  RememberEpoch(consumer_, name, epoch);
  offset->set_leader_epoch(epoch.value());
}

}  // namespace conclave::client
