#include "broker/group/share/share_progress_store.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/share/progress_writes.h"
#include "broker/group/share/share_checks.h"
#include "broker/group/share/share_descriptions.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/group/share/share_records.h"
#include "broker/group/share/truncated_progress.h"
#include "broker/share/progress.h"
#include "broker/share/progress_protos.h"
#include "broker/share/progress_rules.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {
namespace {

absl::Status MalformedProgress(const std::string& group, const PartitionId& id) {
  return MakeError(v1::INVALID_REQUEST, "the leader of partition ", ToString(id),
                   " has sent malformed progress for share group ", group);
}

absl::Status ClaimHasEnded(const std::string& group, const PartitionId& id) {
  return MakeError(v1::FENCED_STATE_EPOCH, "the progress of share group ", group, " in partition ",
                   ToString(id),
                   " was reset, deleted or claimed again; the leader must load it again");
}

bool HasKnownReasons(const v1::ShareProgress& update) {
  return std::ranges::all_of(update.pages(), [](const auto& page) {
    return std::ranges::all_of(page.ranges(), [](const auto& range) {
      return v1::ShareRange::Reason_IsValid(range.reason());
    });
  });
}

absl::Status StoreProgressUpdate(GroupRecordWriter& writer, const std::string& group,
                                 const v1::StoreShareProgressRequest::Update& asked) {
  const PartitionId id = PartitionIdIn(asked);
  const SharePartitionState* stored = writer.image().FindProgress(group, id);
  if (stored == nullptr) return ClaimHasEnded(group, id);
  const share::ProgressUpdate update = share::UpdateFromProto(asked.progress());
  // Of the stored pages, ApplyUpdate() needs only the ranges that reach beyond the new end.
  share::Progress part = stored->Head();
  const share::Pages& pages = stored->progress().pages;
  for (auto page = pages.rbegin();
       page != pages.rend() && page->second.back().offsets.end > update.end.offset; ++page)
    part.pages[page->first] = {page->second.back()};
  const share::UpdateOutcome outcome = share::ApplyUpdate(part, update);
  if (outcome == share::UpdateOutcome::kFenced) return ClaimHasEnded(group, id);
  if (outcome == share::UpdateOutcome::kInvalid || !HasPossibleNumbers(part) ||
      !HasKnownReasons(asked.progress()))
    return MalformedProgress(group, id);
  part.pages.clear();
  const bool is_repeat = part == stored->Head();
  if (!is_repeat) PutProgressUpdate(writer, group, id, part, stored->origin(), update.pages);
  return absl::OkStatus();
}

}  // namespace

void ShareProgressStore::Claim(RequestId request, const v1::ClaimShareProgressRequest& claim,
                               Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  CutTruncatedProgress(runtime_, claim.group(), PartitionIdIn(claim), now);
  GroupRecordWriter writer = runtime_.NewWriter(now);
  auto response = TryClaim(writer, claim);
  if (!response.ok()) return runtime_.Refuse(request, response.status());
  runtime_.Write(writer, {{request, absl::OkStatus(), *std::move(response)}}, now);
}

absl::StatusOr<v1::ClaimShareProgressResponse> ShareProgressStore::TryClaim(
    GroupRecordWriter& writer, const v1::ClaimShareProgressRequest& claim) {
  const std::string& group = claim.group();
  const PartitionId id = PartitionIdIn(claim);
  RETURN_IF_ERROR(CheckShareGroupExists(runtime_, group));
  RETURN_IF_ERROR(CheckPartitionExists(runtime_.topics(), id));
  const SharePartitionState* stored = writer.image().FindProgress(group, id);
  ProgressOrigin origin =
      stored != nullptr
          ? stored->origin()
          : NewProgressOrigin(*writer.image().FindShareGroup(group), runtime_.topics(), id);
  origin.moved_from_link = runtime_.topics().links().CopyingLinkOf(id.topic);
  v1::ClaimShareProgressResponse response;
  if (stored == nullptr) {
    response.set_is_new_partition(id.index.value() >= origin.initial_partitions);
    if (!claim.has_start()) return response;
  }
  share::Progress head =
      stored != nullptr ? stored->Head() : share::Progress{.end = share::FromProto(claim.start())};
  // The records of a new partition that retention has deleted count as deleted unread.
  if (const auto* start = ProgressOrStart(*writer.image().FindShareGroup(group), id);
      start != nullptr && start->end.offset < head.end.offset)
    head.end = start->end;
  if (!HasPossibleNumbers(head)) return MalformedProgress(group, id);
  const share::ClaimId claim_id(std::max<uint64_t>(random_.Next(), 1));
  if (!share::ClaimProgress(head, LeaderEpoch(claim.leader_epoch()), claim_id)) {
    return MakeError(v1::FENCED_LEADER_EPOCH, "a leader of partition ", ToString(id),
                     " with epoch ", head.leader_epoch.value(),
                     " has claimed the progress of share group ", group, ", so epoch ",
                     claim.leader_epoch(), " has ended");
  }
  PutProgressUpdate(writer, group, id, head, origin, {});
  *response.mutable_progress() = share::ToProto(writer.image().FindProgress(group, id)->progress());
  return response;
}

void ShareProgressStore::Store(RequestId request, const v1::StoreShareProgressRequest& store,
                               Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  GroupRecordWriter writer = runtime_.NewWriter(now);
  v1::StoreShareProgressResponse response;
  for (const auto& update : store.updates())
    *response.add_errors() = ErrorFromStatus(StoreProgressUpdate(writer, store.group(), update));
  std::vector<Deferred> then;
  then.push_back(Reply{request, absl::OkStatus(), std::move(response)});
  runtime_.Finish(writer, std::move(then), now);
}

}  // namespace conclave::group
