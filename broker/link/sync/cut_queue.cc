#include "broker/link/sync/cut_queue.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/source_ends.h"
#include "common/data/link/linked_topics.h"
#include "common/data/metadata/cut_choice.h"

namespace conclave::link {
namespace {

// Returns the source's leader epoch of a partition; nullopt if `ends` does not have it.
std::optional<int32_t> EpochIn(const SourceEnds& ends, const SourcePartition& key) {
  const auto topic = ends.find(key.first);
  if (topic == ends.end() || static_cast<size_t>(key.second) >= topic->second.size())
    return std::nullopt;
  const auto& leader = topic->second[static_cast<size_t>(key.second)].leader;
  return leader.ok() ? std::optional(leader->epoch) : std::nullopt;
}

// The metadata of an offset can hold progress, such as that of a redrive. A new leader epoch can
// mean that the source was restored, so the cut keeps only metadata that the source still has.
void DropOutdatedMetadata(SourceCut& cut, const SourceCut& newer) {
  for (auto& [name, group] : cut.groups) {
    const auto later = newer.groups.find(name);
    for (auto& [key, commit] : group.offsets) {
      const auto epoch = EpochIn(EpochIn(cut.before, key) ? cut.before : cut.after, key);
      const auto later_epoch = EpochIn(newer.after, key);
      const bool is_kept = later != newer.groups.end() && later->second.offsets.contains(key) &&
                           later->second.offsets.at(key).metadata == commit.metadata;
      if (later_epoch && later_epoch != epoch && !is_kept) commit.metadata.clear();
    }
  }
}

// Adapts an older cut to topics that were deleted, and to ends that were unknown or were truncated.
void UpdateCut(SourceCut& cut, const SourceCut& newer) {
  const auto is_gone = [&](const std::string& name) {
    return !newer.topic_ids.contains(name) || !cut.topic_ids.contains(name) ||
           newer.topic_ids.at(name) != cut.topic_ids.at(name);
  };
  for (SourceEnds* ends : {&cut.before, &cut.after})
    std::erase_if(*ends, [&](const auto& entry) { return is_gone(entry.first); });
  for (auto& [name, group] : cut.groups)
    std::erase_if(group.offsets, [&](const auto& entry) { return is_gone(entry.first.first); });
  DropOutdatedMetadata(cut, newer);
  // A source that returns from a snapshot goes back without a higher epoch. An answer of a replaced
  // leader looks the same, but only for a short time.
  const bool is_old = newer.read_at.unix_millis() - cut.read_at.unix_millis() > 30'000;
  for (auto& [name, partitions] : cut.after) {
    const std::vector<SourceEnd>& later = newer.after.at(name);
    for (size_t i = 0; i < std::min(partitions.size(), later.size()); ++i) {
      if (!later[i].bounds.ok()) continue;
      if (!partitions[i].bounds.ok() ||
          (later[i].bounds->end < partitions[i].bounds->end &&
           (is_old || later[i].leader->epoch > partitions[i].leader->epoch)) ||
          (is_old && later[i].leader->epoch < partitions[i].leader->epoch))
        partitions[i] = later[i];
    }
  }
}

std::string FindLaggingMirror(const SourceCut& cut, const LinkedTopics& topics,
                              const MirrorReports& copies, const v1::CutChoice& choice) {
  for (const auto& [name, partitions] : cut.after) {
    for (int32_t i = 0; i < std::ssize(partitions); ++i) {
      if (!HasReached(FindCopy(topics, copies, {name, i}), partitions[static_cast<size_t>(i)]) &&
          CutWaitsFor(choice, name, i))
        return absl::StrCat(name, "-", i);
    }
  }
  return "";
}

}  // namespace

void CutQueue::Add(SourceCut cut) {
  // `before` must be older than the new offsets, so this copies it before UpdateCut() changes it.
  SourceEnds before = newest() == nullptr ? SourceEnds() : newest()->after;
  if (consistent_) UpdateCut(*consistent_, cut);
  for (SourceCut& older : waiting_) UpdateCut(older, cut);
  std::erase_if(before,
                [this](const auto& entry) { return !newest()->after.contains(entry.first); });
  cut.before = std::move(before);
  // The offsets are valid in the present leader epoch, whichever epoch the clients have committed.
  for (auto& [name, group] : cut.groups) {
    for (auto& [key, commit] : group.offsets)
      commit.leader_epoch = EpochIn(cut.after, key).value_or(commit.leader_epoch);
  }
  if (waiting_.size() == 3) waiting_.erase(waiting_.begin() + 1);
  waiting_.push_back(std::move(cut));
}

std::vector<SourceCut*> CutQueue::All() {
  std::vector<SourceCut*> cuts;
  if (consistent_) cuts.push_back(&*consistent_);
  for (SourceCut& cut : waiting_) cuts.push_back(&cut);
  return cuts;
}

void CutQueue::Advance(const LinkedTopics& topics, const MirrorReports& copies,
                       const v1::CutChoice& choice) {
  for (held_back_by_.clear(); !waiting_.empty(); waiting_.pop_front()) {
    held_back_by_ = FindLaggingMirror(waiting_.front(), topics, copies, choice);
    if (!held_back_by_.empty()) break;
    consistent_ = std::move(waiting_.front());
  }
  if (consistent_) consistent_->lagging = FindLaggingMirror(*consistent_, topics, copies, {});
}

}  // namespace conclave::link
