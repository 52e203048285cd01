#include "broker/group/share/truncated_progress.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/share/progress_writes.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/group/topic_view.h"
#include "broker/group/truncations.h"
#include "broker/share/progress.h"

namespace conclave::group {

void CutProgressAt(Offset end, LeaderEpoch epoch, share::Progress& progress) {
  progress.claim = share::ClaimId();
  if (progress.end.offset <= end) return;
  progress.end = {end, epoch};
  for (auto& [number, page] : progress.pages) {
    for (share::StoredRange& range : page) range.offsets.end = std::min(range.offsets.end, end);
    std::erase_if(page, [](const share::StoredRange& range) { return range.offsets.empty(); });
  }
  std::erase_if(progress.pages, [](const auto& page) { return page.second.empty(); });
}

void CutTruncatedProgress(GroupRuntime& runtime, const std::string& group, const PartitionId& id,
                          Now now) {
  const SharePartitionState* stored = runtime.speculative().FindProgress(group, id);
  const LeaderEpoch last = EpochOfLastTruncation(runtime.topics(), id);
  if (stored == nullptr || stored->origin().truncation_epoch >= last) return;
  share::Progress progress = stored->progress();
  for (const Truncation& cut : TruncationsAfter(runtime.topics(), group, id,
                                                stored->origin().truncation_epoch, &progress)) {
    // The leader epochs of the old cluster must not fence the leaders of this one.
    if (cut.cause == Truncation::Cause::kRestore) progress.leader_epoch = LeaderEpoch(-1);
    // A leader that has claimed the progress after the truncation has compared it with its log.
    if (progress.leader_epoch < cut.epoch)
      CutProgressAt(cut.end, cut.EpochOfLowered(progress.end.epoch), progress);
  }
  if (progress.end != stored->progress().end) {
    runtime.Log(absl::StrCat("group ", group, ": lowered the progress in partition ", ToString(id),
                             " from ", stored->progress().end.offset.value(), " to ",
                             progress.end.offset.value(), " after a truncation of its log"));
  }
  GroupRecordWriter writer = runtime.NewWriter(now);
  ProgressOrigin origin = stored->origin();
  origin.truncation_epoch = last;
  PutProgress(writer, group, id, std::move(progress), origin);
  runtime.Finish(writer, {}, now);
}

void AdaptProgressToTopics(GroupRuntime& runtime, const std::string& group,
                           const std::set<TopicId>& purged, Now now) {
  const TopicView& topics = runtime.topics();
  const auto& partitions = runtime.speculative().FindShareGroup(group)->partitions;
  for (const auto& [id, stored] : partitions) CutTruncatedProgress(runtime, group, id, now);
  GroupRecordWriter writer = runtime.NewWriter(now);
  // A topic that a recovery has lost can return with its id and its records, but with lower epochs.
  for (const auto& [id, stored] : partitions) {
    if (topics.Find(id.topic) != nullptr || topics.IsDeleted(id.topic) || purged.contains(id.topic))
      continue;
    share::Progress head = stored.Head();
    if (std::exchange(head.leader_epoch, LeaderEpoch(-1)) != LeaderEpoch(-1))
      PutProgressUpdate(writer, group, id, head, stored.origin(), {});
  }
  // This coordinator has newer metadata than all earlier ones, so a missing partition is lost.
  const size_t dropped = DropProgress(writer, group, [&](const PartitionId& id) {
    const TopicView::Named* topic = topics.Find(id.topic);
    return topic == nullptr ? purged.contains(id.topic) : id.index.value() >= topic->partitions;
  });
  runtime.Finish(writer, {}, now);
  if (dropped == 0) return;
  runtime.Log(absl::StrCat("group ", group, ": dropped the progress in ", dropped,
                           " partitions that do not exist any more"));
}

}  // namespace conclave::group
