#include "broker/link/sync/offset_sync.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <string>

#include "broker/link/source/source_groups.h"
#include "broker/link/source/truncated_commits.h"
#include "broker/link/sync/share_starts.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/types/ids.h"
#include "common/data/link/name_filter.h"
#include "common/data/redrive/handled_offsets.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::link {
namespace {

// The offsets of a group go to its coordinator in requests of about this size.
constexpr size_t kOffsetRequestBytes = 256 << 10;
constexpr size_t kMaxOffsetMetadataBytes = 32 << 10;
constexpr size_t kCopiedGroupsAtOnce = 32;

MirroredGroup::Position PositionOf(const SourceGroup::Commit& commit,
                                   const v1::CopyOffsetsResponse::Stored& stored) {
  MirroredGroup::Position position{commit.offset,         std::nullopt,      stored.has_moved(),
                                   commit.finished_after, commit.is_unknown, commit.lowered_from};
  if (stored.has_offset()) position.here = stored.offset();
  return position;
}

struct OffsetWriter : OffsetRound {
  void AddPosition(const SourcePartition& key, const MirroredGroup::Position& position,
                   MirroredGroup& group) const {
    const v1::LinkedTopicRecord& record = topics.at(key.first).record;
    if (!record.is_promoted()) {
      group.positions[key] = position;
    } else if (key.second >= 0 && key.second < record.promoted_ends_size() &&
               position.here < std::min(position.at_source, record.promoted_ends(key.second))) {
      group.left_behind[key] = position;
    }
  }

  const MirroredGroup::Position* LastPosition(const std::string& group,
                                              const SourcePartition& key) const {
    if (last == nullptr || !last->contains(group)) return nullptr;
    const auto& positions = last->at(group).positions;
    return positions.contains(key) ? &positions.at(key) : nullptr;
  }

  // Returns true if the link has stored this commit, and has stored no other since.
  bool HasStored(const std::string& group, const SourcePartition& key,
                 const SourceGroup::Commit& commit) const {
    const MirroredGroup::Position* position = LastPosition(group, key);
    return position != nullptr && position->here == commit.offset &&
           position->stored_metadata == std::hash<std::string>()(commit.metadata);
  }

  v1::CopyOffsetsRequest::Offset OffsetFor(const std::string& group, const SourcePartition& key,
                                           const SourceGroup::Commit& latest) const {
    const LinkedTopic& topic = topics.at(key.first);
    v1::CopyOffsetsRequest::Offset offset;
    offset.set_topic_id(topic.id.ToBytes());
    offset.set_partition(key.second);
    // An offset has a meaning here only if the mirror agrees with the present leader of the source.
    const auto copy = copies.find({topic.id, PartitionIndex(key.second)});
    const auto leader =
        ends.source.metadata()->GetLeader(key.first, topic.record.source_topic_id(), key.second);
    if (copy == copies.end() || !leader.ok() || !copy->second.has_agreed_source_epoch() ||
        copy->second.agreed_source_epoch() < leader->epoch)
      return offset;
    std::optional<int64_t> stored;
    if (previous.contains(group) && previous.at(group).positions.contains(key))
      stored = previous.at(group).positions.at(key).here;
    offset.set_leader_epoch(copy->second.leader_epoch());
    // A consumer below the log start may jump to the end.
    const int64_t start =
        copy->second.has_copied_start() ? copy->second.copied_start() : copy->second.source_start();
    const int64_t lowest =
        std::min({start, latest.lowered_from.value_or(latest.offset), copy->second.copied_end()});
    // After a reset at the source, the group waits for a cut from after the reset.
    if (!usable.contains(group) || !usable.at(group).offsets.contains(key) ||
        latest.offset < usable.at(group).offsets.at(key).offset) {
      if (stored < lowest) offset.set_offset(lowest);
      return offset;
    }
    // If the latest offset is here already, a planned move has stored it. An older cut must not
    // lower it. The metadata of an offset can hold progress, so it comes from the cut, too.
    const SourceGroup::Commit& at_cut = usable.at(group).offsets.at(key);
    // A planned move may also have stored newer metadata with the same offset.
    if (at_cut.offset == latest.offset && at_cut.offset >= lowest &&
        at_cut.metadata != latest.metadata && HasStored(group, key, at_cut))
      return offset;
    const SourceGroup::Commit& commit =
        stored == latest.offset && at_cut.offset < latest.offset ? latest : at_cut;
    offset.set_offset(std::min(commit.offset, copy->second.copied_end()));
    offset.set_offset(std::max(offset.offset(), lowest));
    if (offset.offset() == commit.offset && commit.metadata.size() <= kMaxOffsetMetadataBytes)
      offset.set_metadata(LimitRedriveRanges(Offset(commit.offset), commit.metadata,
                                             Offset(copy->second.copied_end())));
    if (stored) offset.set_previous(*stored);
    return offset;
  }

  Future<bool> Copy(const std::string& name, const SourceGroup& source,
                    MirroredGroup& copied) const {
    copied.error = source.error;
    copied.is_share_group = source.is_share_group;
    copied.can_have_settings = source.can_have_settings;
    copied.has_members_at_source = source.has_members;
    copied.has_only_offsets = source.has_only_offsets;
    for (auto next = source.offsets.begin(); next != source.offsets.end() && copied.error.ok();) {
      v1::CopyOffsetsRequest request;
      request.set_group(name);
      request.set_link_id(ends.link.id());
      request.set_is_share_group(source.is_share_group);
      auto sent = next;
      for (size_t bytes = 0; next != source.offsets.end() && bytes < kOffsetRequestBytes; ++next)
        bytes +=
            500 +
            (*request.add_offsets() = OffsetFor(name, next->first, next->second)).metadata().size();
      const auto response = co_await ends.local.CopyOffsets(request);
      copied.error = response.status();
      if (!response.ok()) break;
      copied.has_members_here = response->has_members();
      copied.has_other_topics = response->has_other_topics();
      for (int i = 0; const v1::CopyOffsetsResponse::Stored& stored : response->offsets()) {
        const v1::CopyOffsetsRequest::Offset& asked = request.offsets(i++);
        MirroredGroup::Position position = PositionOf(sent->second, stored);
        const MirroredGroup::Position* before = LastPosition(name, sent->first);
        if (asked.has_offset() && position.here == asked.offset() && !response->has_members()) {
          position.stored_metadata = std::hash<std::string>()(asked.metadata());
        } else if (before != nullptr && before->here == position.here) {
          position.stored_metadata = before->stored_metadata;
        }
        AddPosition(sent->first, position, copied);
        ++sent;
      }
    }
    co_return true;
  }

  const LinkClusters& ends;
};

}  // namespace

bool MirroredGroup::HasMoved() const {
  return has_members_here ||
         std::ranges::any_of(positions, [](const auto& entry) { return entry.second.has_moved; });
}

Future<absl::StatusOr<SourceGroups>> ReadLinkedGroups(const LinkClusters& ends,
                                                      const LinkedTopics& topics,
                                                      bool requires_stable) {
  if (topics.empty()) co_return SourceGroups();
  const NameFilter filter(ends.link.settings());
  const GroupQuery query{[&](const std::string& group) { return filter.SelectsGroup(group); },
                         [&](const std::string& topic) { return topics.contains(topic); },
                         requires_stable};
  CO_ASSIGN_OR_RETURN(auto groups, co_await ReadGroups(ends.source, query));
  co_await LowerTruncatedCommits(ends.source, groups);
  CO_RETURN_IF_ERROR(co_await RefineShareGroups(ends.source, topics, groups));
  std::erase_if(groups, [](const auto& entry) {
    return entry.second.offsets.empty() && entry.second.error.ok();
  });
  co_return groups;
}

Future<MirroredGroups> StoreOffsets(const LinkClusters& ends, OffsetRound round) {
  const OffsetWriter writer{round, ends};
  MirroredGroups copied;
  std::deque<Future<bool>> running;
  for (const auto& group : round.newest) {
    running.push_back(writer.Copy(group.first, group.second, copied[group.first]));
    for (; running.size() >= kCopiedGroupsAtOnce; running.pop_front()) co_await running.front();
  }
  for (auto& each : running) co_await each;
  co_return copied;
}

}  // namespace conclave::link
