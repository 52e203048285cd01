#include "controller/link/copy_changes.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::controller {
namespace {

absl::Status ChangedMeanwhile(const std::string& what) {
  return MakeError(v1::INVALID_UPDATE_VERSION, what + " has changed meanwhile");
}

absl::Status ChangeCopy(const MetadataImage& image, uint64_t link,
                        const v1::UpdateLinkRequest::Partition& asked, v1::MetadataBatch& batch) {
  v1::LinkedPartitionRecord next = asked.next();
  const PartitionId id = PartitionIdIn(next);
  const Partition* partition = image.FindPartition(id);
  const v1::LinkedPartitionRecord& present = image.links().CopyOf(id);
  if (partition == nullptr || image.links().CopyingLinkOf(id.topic) != link ||
      partition->leader == kNoBroker ||
      partition->leader_epoch != LeaderEpoch(asked.leader_epoch()) ||
      next.version() != present.version() + 1 || IsStopped(present.state()))
    return ChangedMeanwhile("the partition");
  if (next.begin_offset() < 0 || next.rewind().offset() < 0 || next.is_from_former_link() ||
      !v1::CopyState_IsValid(next.state()))
    return MakeError(v1::INVALID_REQUEST, "the new state of the partition is invalid");
  if (next.has_rewind() && next.rewind().leader_epoch() == 0) {
    if (present.state() != v1::COPY_STATE_ALIGNING && present.state() != v1::COPY_STATE_RESTARTING)
      return MakeError(v1::INVALID_REQUEST, "no operator has allowed a rewind of the partition");
    if (image.bucket().PointerOf(id).end() > next.rewind().offset())
      return ChangedMeanwhile("the tier of the partition");
    Partition after = *partition;
    ++after.leader_epoch;
    ++after.partition_epoch;
    next.mutable_rewind()->set_leader_epoch(after.leader_epoch.value());
    *batch.add_records() = RecordOfChange(id, *partition, after);
  } else if (next.rewind().SerializeAsString() != present.rewind().SerializeAsString()) {
    return ChangedMeanwhile("the rewind of the partition");
  }
  *batch.add_records()->mutable_linked_partition() = std::move(next);
  return absl::OkStatus();
}

absl::StatusOr<v1::LinkedTopicRecord> PromotedRecord(
    const MetadataImage& image, const Topic& topic,
    const std::map<PartitionId, const v1::CopyReport*>& reports, bool is_forced) {
  v1::LinkedTopicRecord record = *image.links().FindTopic(topic.id);
  record.set_is_promoted(true);
  record.set_was_forced(is_forced);
  for (const Partition& partition : topic.partitions) {
    const PartitionId id{topic.id, PartitionIndex(record.promoted_ends_size())};
    const auto report = reports.find(id);
    const bool is_current = report != reports.end() &&
                            LeaderEpoch(report->second->leader_epoch()) == partition.leader_epoch;
    if (!is_forced && (!is_current || image.links().CopyOf(id).state() != v1::COPY_STATE_COPYING))
      return ChangedMeanwhile(
          absl::StrCat("the leader or the state of ", topic.name, "-", id.index.value()));
    record.add_promoted_ends(report == reports.end() ? -1 : report->second->copied_end());
  }
  return record;
}

}  // namespace

Change<v1::UpdateLinkResponse> ChangeCopies(const MetadataImage& image,
                                            const v1::UpdateLinkRequest& request, Now now) {
  Change<v1::UpdateLinkResponse> change;
  v1::MetadataBatch batch;
  std::set<PartitionId> seen;
  for (const v1::UpdateLinkRequest::Partition& asked : request.partitions()) {
    *change.response.add_results() =
        ErrorFromStatus(seen.insert(PartitionIdIn(asked.next())).second
                            ? ChangeCopy(image, request.link_id(), asked, batch)
                            : ChangedMeanwhile("the partition"));
  }
  batch.set_appended_unix_ms(now.wall.unix_millis());
  if (!batch.records().empty()) change.batches.push_back(std::move(batch));
  return change;
}

absl::StatusOr<Change<v1::UpdateLinkResponse>> PromoteTopics(
    const MetadataImage& image, const v1::LinkRecord& link,
    const v1::UpdateLinkRequest::Promotion& promotion, Now now) {
  std::map<PartitionId, const v1::CopyReport*> reports;
  for (const v1::CopyReport& report : promotion.partitions())
    reports[PartitionIdIn(report)] = &report;
  const std::set<std::string> asked(promotion.topic_ids().begin(), promotion.topic_ids().end());
  v1::MetadataBatch batch;
  v1::LinkRecord next = link;
  size_t found = 0;
  for (const TopicId id : image.links().TopicsOf(link.id())) {
    found += asked.count(id.ToBytes());
    if (image.links().CopyingLinkOf(id) == 0) continue;
    if (!asked.contains(id.ToBytes())) {
      if (promotion.finishes()) return ChangedMeanwhile("the set of linked topics");
      continue;
    }
    ASSIGN_OR_RETURN(*batch.add_records()->mutable_linked_topic(),
                     PromotedRecord(image, *image.FindTopicIncludingDeleted(id), reports,
                                    promotion.is_forced()));
    next.add_promoted_topics(image.FindTopicIncludingDeleted(id)->name);
  }
  if (found != asked.size()) return ChangedMeanwhile("the set of linked topics");
  if (!promotion.source_commits().empty())
    *next.mutable_source_commits() = promotion.source_commits();
  if (promotion.finishes()) {
    next.set_is_finished(true);
    next.clear_topics_to_take_over();
  }
  *batch.add_records()->mutable_link() = std::move(next);
  batch.set_appended_unix_ms(now.wall.unix_millis());
  return Change<v1::UpdateLinkResponse>{{std::move(batch)}, {}};
}

}  // namespace conclave::controller
