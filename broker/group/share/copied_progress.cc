#include "broker/group/share/copied_progress.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "broker/group/copy_rules.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/partition_protos.h"
#include "broker/group/share/progress_writes.h"
#include "broker/group/share/share_checks.h"
#include "broker/group/share/share_records.h"
#include "broker/group/share/truncated_progress.h"
#include "broker/group/truncations.h"
#include "broker/share/progress_rules.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

using CopiedStarts = std::map<PartitionId, share::LogPosition>;

CopiedStarts ChangedStarts(const GroupRuntime& runtime, const v1::CopyOffsetsRequest& copy) {
  CopiedStarts starts;
  for (const v1::CopyOffsetsRequest::Offset& asked : copy.offsets()) {
    if (!MayCopyOffset(runtime.topics(), copy.link_id(), asked)) continue;
    const PartitionId id = PartitionIdIn(asked);
    if (const SharePartitionState* stored = runtime.speculative().FindProgress(copy.group(), id)) {
      const int64_t start = stored->progress().start_offset().value();
      const bool may_lower = asked.has_previous() && asked.previous() == start;
      const bool is_same =
          asked.offset() == start && stored->progress().end.epoch >= LeaderEpochOf(asked) &&
          stored->progress().pages.empty() && stored->origin().initial_partitions == 0;
      if (stored->origin().moved_from_link == copy.link_id() ||
          (asked.offset() < start && !may_lower) || is_same)
        continue;
    }
    starts[id] = {Offset(asked.offset()), LeaderEpochOf(asked)};
  }
  return starts;
}

void PutCopiedStart(GroupRecordWriter& writer, const TopicView& topics, const std::string& group,
                    const PartitionId& id, share::LogPosition start) {
  const SharePartitionState* stored = writer.image().FindProgress(group, id);
  // After a take-over, the source has dealt with the records that were unfinished here.
  share::Progress progress = stored == nullptr ? share::Progress() : stored->Head();
  share::ResetProgress(progress, start);
  // Each partition without a copied offset counts as new, so the group skips none of its records.
  PutProgress(writer, group, id, std::move(progress),
              {.initial_partitions = 0, .truncation_epoch = EpochOfLastTruncation(topics, id)});
}

v1::CopyOffsetsResponse DescribeCopiedProgress(const GroupRuntime& runtime,
                                               const v1::CopyOffsetsRequest& copy) {
  const GroupImage& image = runtime.speculative();
  v1::CopyOffsetsResponse response;
  for (const v1::CopyOffsetsRequest::Offset& asked : copy.offsets()) {
    v1::CopyOffsetsResponse::Stored& result = *response.add_offsets();
    if (const SharePartitionState* stored =
            image.FindProgress(copy.group(), PartitionIdIn(asked))) {
      result.set_offset(stored->progress().start_offset().value());
      result.set_has_moved(stored->origin().moved_from_link == copy.link_id());
    }
  }
  const auto is_own = [&](const auto& entry) {
    return IsOwnOffset(runtime.topics(), copy.link_id(), entry.first.topic,
                       entry.second.origin().moved_from_link);
  };
  const ShareGroup* group = image.FindShareGroup(copy.group());
  response.set_has_other_topics(group != nullptr && std::ranges::any_of(group->partitions, is_own));
  return response;
}

}  // namespace

void StoreCopiedProgress(GroupRuntime& runtime, const MemberLookup& members, RequestId request,
                         const v1::CopyOffsetsRequest& copy, Now now) {
  if (!runtime.AcceptRequest(request, now)) return;
  const std::string& group = copy.group();
  for (const v1::CopyOffsetsRequest::Offset& asked : copy.offsets())
    CutTruncatedProgress(runtime, group, PartitionIdIn(asked), now);
  const bool has_members = members.Count(group) > 0;
  const CopiedStarts starts = has_members ? CopiedStarts() : ChangedStarts(runtime, copy);
  const absl::Status allowed =
      AdmitShareGroup(runtime, members, group, v1::INCONSISTENT_GROUP_PROTOCOL);
  if (!allowed.ok()) return runtime.Refuse(request, allowed);

  GroupRecordWriter writer = runtime.NewWriter(now);
  if (!starts.empty() && writer.image().FindShareGroup(group) == nullptr)
    writer.Put(RecordOfShareGroup(group, GroupEpoch(1), now.wall));
  for (const auto& [id, start] : starts) PutCopiedStart(writer, runtime.topics(), group, id, start);
  v1::CopyOffsetsResponse response = DescribeCopiedProgress(runtime, copy);
  response.set_has_members(has_members);
  const Reply reply{request, absl::OkStatus(), std::move(response)};
  runtime.Finish(writer, {writer.empty() ? Deferred(ConfirmedReply{reply}) : Deferred(reply)}, now);
}

}  // namespace conclave::group
