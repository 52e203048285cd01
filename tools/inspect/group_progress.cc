#include "tools/inspect/group_progress.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {

std::optional<int64_t> PartitionProgress::lag() const {
  if (!committed || !log_start || !high_watermark) return std::nullopt;
  const int64_t next =
      std::max(ResumeOffset(*committed, leader_epoch.value_or(-1), epoch_starts), *log_start);
  const int64_t unread_markers = markers.end() - std::ranges::lower_bound(markers, next);
  return std::max<int64_t>(0, *high_watermark - next - unread_markers);
}

bool PartitionProgress::IsBeyondItsEpoch() const {
  return committed &&
         ResumeOffset(*committed, leader_epoch.value_or(-1), epoch_starts) < *committed;
}

void GroupProgress::AddCommitted(
    const google::protobuf::RepeatedPtrField<v1::CommittedOffset>& offsets) {
  for (const v1::CommittedOffset& offset : offsets) {
    PartitionProgress& partition = partitions_[{offset.topic(), offset.partition()}];
    partition.committed = offset.offset();
    if (offset.has_leader_epoch() && offset.leader_epoch() >= 0)
      partition.leader_epoch = offset.leader_epoch();
    topic_ids_[offset.topic()] = offset.topic_id();
  }
}

void GroupProgress::AddAssigned(const v1::GroupDescription& group) {
  for (const v1::MemberDescription& member : group.members()) {
    for (const v1::GroupTopicPartitions& topic : member.assignment()) {
      // The topic has been deleted.
      if (topic.topic().empty()) continue;
      for (const int32_t partition : topic.partitions()) {
        partitions_.try_emplace({topic.topic(), partition});
      }
      topic_ids_[topic.topic()] = topic.topic_id();
    }
  }
}

void GroupProgress::AddLogBounds(const Topics& topics) {
  for (const auto& [name, id] : topic_ids_) {
    const auto topic = topics.find(name);
    // If a topic was deleted and created again, the offsets belong to the old one.
    if (topic == topics.end() || topic->second.topic_id() != id) continue;
    const bool is_compacted = IsCompacted(topic->second);
    for (const v1::PartitionDescription& partition : topic->second.partitions()) {
      PartitionProgress& progress = partitions_[{name, partition.partition()}];
      progress.is_compacted = is_compacted;
      if (!partition.has_high_watermark() || !partition.has_log_start_offset()) continue;
      progress.log_start = partition.log_start_offset();
      progress.high_watermark = partition.high_watermark();
      progress.markers.assign(partition.markers().begin(), partition.markers().end());
      progress.epoch_starts.insert(partition.epoch_starts().begin(),
                                   partition.epoch_starts().end());
    }
  }
}

int GroupProgress::committed() const {
  return static_cast<int>(
      std::count_if(partitions_.begin(), partitions_.end(),
                    [](const auto& entry) { return entry.second.committed.has_value(); }));
}

std::optional<int64_t> GroupProgress::lag() const {
  std::optional<int64_t> sum;
  for (const auto& [name, progress] : partitions_) {
    if (const auto lag = progress.lag()) sum = sum.value_or(0) + *lag;
  }
  return sum;
}

std::optional<int64_t> GroupProgress::CompleteLag() const {
  for (const auto& [name, progress] : partitions_) {
    const bool is_empty = progress.log_start && progress.log_start == progress.high_watermark;
    if (!progress.lag() && !is_empty) return std::nullopt;
  }
  return lag();
}

std::string GroupProgress::LagText() const {
  const auto sum = lag();
  if (!sum) return "-";
  if (CountsCompactedOffsets()) return absl::StrCat(UnknownNote().empty() ? "<=" : "~", *sum);
  return absl::StrCat(UnknownNote().empty() ? "" : ">=", *sum);
}

bool GroupProgress::CountsCompactedOffsets() const {
  return std::any_of(partitions_.begin(), partitions_.end(), [](const auto& entry) {
    return entry.second.is_compacted && entry.second.lag() > 0;
  });
}

std::string GroupProgress::Note() const {
  std::string note = UnknownNote();
  const auto add = [&note](const char* text) {
    absl::StrAppend(&note, note.empty() ? "" : ", ", text);
  };
  if (CountsCompactedOffsets()) add("includes records that compaction has removed");
  const auto is_beyond = [](const auto& entry) { return entry.second.IsBeyondItsEpoch(); };
  if (std::ranges::any_of(partitions_, is_beyond))
    add("counts from a truncation of the log; Sarama does not go back there, so set the offsets "
        "of such a group with 'conclave offsets set'");
  return note;
}

std::string GroupProgress::UnknownNote() const {
  const int with_commit = committed();
  if (with_commit == 0) return "no committed offsets";
  const auto partitions = [](int count) {
    return absl::StrCat(count, count == 1 ? " partition" : " partitions");
  };
  std::string note;
  const int without_commit = static_cast<int>(partitions_.size()) - with_commit;
  if (without_commit > 0) note = partitions(without_commit) + " without a committed offset";
  const auto silent =
      static_cast<int>(std::count_if(partitions_.begin(), partitions_.end(), [](const auto& entry) {
        return entry.second.committed && !entry.second.lag();
      }));
  if (silent > 0) {
    absl::StrAppend(&note, note.empty() ? "" : ", ", partitions(silent),
                    " whose leader does not answer");
  }
  return note;
}

}  // namespace conclave::tools
