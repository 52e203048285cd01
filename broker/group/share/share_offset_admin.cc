#include "broker/group/share/share_offset_admin.h"

#include <cstddef>
#include <set>
#include <utility>

#include "broker/group/group_record_writer.h"
#include "broker/group/image.h"
#include "broker/group/partition_protos.h"
#include "broker/group/share/progress_writes.h"
#include "broker/group/share/share_checks.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/group/share/share_records.h"
#include "broker/group/share/truncated_progress.h"
#include "broker/group/topic_view.h"
#include "broker/share/progress.h"
#include "broker/share/progress_rules.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

absl::StatusOr<PartitionId> PartitionToReset(const TopicView& topics,
                                             const v1::OffsetCommit& asked) {
  ASSIGN_OR_RETURN(const PartitionId id,
                   LocatePartition(topics, asked.topic(), asked.topic_id(), asked.partition()));
  RETURN_IF_ERROR(CheckPartitionExists(topics, id));
  if (asked.offset() >= 0 && asked.offset() <= kMaxCommittedOffset) return id;
  return MakeError(v1::OFFSET_OUT_OF_RANGE, "a start offset must be between 0 and 2^62, not ",
                   asked.offset());
}

}  // namespace

absl::Status ShareOffsetAdmin::CheckChange(const std::string& group, int items) const {
  if (const size_t most = runtime_.config().max_items_per_request;
      static_cast<size_t>(items) > most) {
    return MakeError(v1::INVALID_REQUEST, "a request names at most ", most,
                     " partitions or topics, not ", items, "; send the rest in another request");
  }
  const size_t count = members_.Count(group);
  if (count == 0) return absl::OkStatus();
  return MakeError(v1::NON_EMPTY_GROUP, "share group ", group, " has members (", count,
                   "); stop them before you change its offsets. A member that was "
                   "killed counts until its session ends, after 10 to 45 s");
}

void ShareOffsetAdmin::Reset(RequestId request, const v1::ResetShareOffsetsRequest& reset,
                             Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  auto response = TryReset(reset, now);
  if (!response.ok()) return runtime_.Refuse(request, response.status());
  GroupRecordWriter nothing = runtime_.NewWriter(now);
  runtime_.Write(nothing, {{request, absl::OkStatus(), *std::move(response)}}, now);
}

absl::StatusOr<v1::ResetShareOffsetsResponse> ShareOffsetAdmin::TryReset(
    const v1::ResetShareOffsetsRequest& reset, Now now) {
  const std::string& group = reset.group();
  RETURN_IF_ERROR(AdmitShareGroup(runtime_, members_, group, v1::GROUP_ID_NOT_FOUND));
  RETURN_IF_ERROR(CheckChange(group, reset.offsets_size()));
  v1::ResetShareOffsetsResponse response;
  std::map<PartitionId, share::LogPosition> starts;
  for (const v1::OffsetCommit& asked : reset.offsets()) {
    const auto id = PartitionToReset(runtime_.topics(), asked);
    v1::OffsetCommitResult& result = *response.add_offsets();
    result.set_topic(id.ok() ? runtime_.topics().Find(id->topic)->name : asked.topic());
    result.set_topic_id(id.ok() ? id->topic.ToBytes() : asked.topic_id());
    result.set_partition(asked.partition());
    if (!id.ok()) {
      *result.mutable_error() = ErrorFromStatus(id.status());
      continue;
    }
    starts[*id] = {Offset(asked.offset()), LeaderEpochOf(asked)};
  }
  WriteStarts(group, starts, now);
  return response;
}

void ShareOffsetAdmin::WriteStarts(const std::string& group,
                                   const std::map<PartitionId, share::LogPosition>& starts,
                                   Now now) {
  for (const auto& [id, start] : starts) CutTruncatedProgress(runtime_, group, id, now);
  GroupRecordWriter writer = runtime_.NewWriter(now);
  const GroupImage& image = writer.image();
  if (image.FindShareGroup(group) == nullptr)
    writer.Put(RecordOfShareGroup(group, GroupEpoch(1), now.wall));
  for (const auto& [id, start] : starts) {
    const SharePartitionState* stored = image.FindProgress(group, id);
    share::Progress progress = stored == nullptr ? share::Progress() : stored->progress();
    share::ResetProgress(progress, start);
    PutProgress(writer, group, id, std::move(progress),
                NewProgressOrigin(*image.FindShareGroup(group), runtime_.topics(), id));
  }
  runtime_.Finish(writer, {}, now);
}

void ShareOffsetAdmin::Delete(RequestId request, const v1::DeleteShareOffsetsRequest& deletion,
                              Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  const std::string& group = deletion.group();
  absl::Status allowed = CheckShareGroupExists(runtime_, group);
  if (allowed.ok()) allowed = CheckChange(group, deletion.topics_size());
  if (!allowed.ok()) return runtime_.Refuse(request, allowed);
  std::set<TopicId> with_progress;
  for (const auto& [id, stored] : runtime_.speculative().FindShareGroup(group)->partitions)
    with_progress.insert(id.topic);
  v1::DeleteShareOffsetsResponse response;
  std::set<TopicId> selected;
  for (const std::string& name : deletion.topics()) {
    v1::OffsetCommitResult& result = *response.add_topics();
    result.set_topic(name);
    const TopicInfo* topic = runtime_.topics().Find(name);
    if (topic != nullptr && with_progress.contains(topic->id)) {
      result.set_topic_id(topic->id.ToBytes());
      selected.insert(topic->id);
    } else {
      *result.mutable_error() =
          ErrorFromStatus(MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "share group ", group,
                                    " has no offsets in topic ", name));
    }
  }
  GroupRecordWriter writer = runtime_.NewWriter(now);
  DropProgress(writer, group, [&](const PartitionId& id) { return selected.contains(id.topic); });
  const Reply reply{request, absl::OkStatus(), std::move(response)};
  runtime_.Finish(writer, {writer.empty() ? Deferred(ConfirmedReply{reply}) : Deferred(reply)},
                  now);
}

}  // namespace conclave::group
