#include "broker/server/bucket/restore_cut.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/bucket/cut_history.h"
#include "broker/bucket/cut_objects.h"
#include "broker/bucket/format/extents.h"
#include "broker/coordinator/key_partition.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/cut_choice.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic_name.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_error.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::broker {
namespace {

bucket::UploadedTopics RestoredTopicsOf(const v1::MetadataBackup& backup,
                                        const v1::SetBucketResponse& response) {
  bucket::UploadedTopics all;
  for (int i = 0; i < backup.topics_size(); ++i) {
    if (backup.topics(i).lacks_uploads()) continue;
    bucket::UploadedTopic& topic = all[*TopicId::FromBytes(backup.topics(i).topic().topic_id())];
    topic.name = response.topics(i).name();
    for (const auto& partition : response.topics(i).partitions())
      topic.ends.push_back(partition.log_end_offset());
  }
  return all;
}

int64_t StartAtCut(const v1::BackupCut::Topic& topic, int32_t partition) {
  return partition < topic.starts_size() ? topic.starts(partition) : 0;
}

void UndoDeletions(int64_t start_at_cut, v1::TierPointer& pointer,
                   v1::RestoredPartition& restored) {
  const int64_t start = std::max(start_at_cut, pointer.kept_start());
  if (!pointer.has_kept_start() || start >= pointer.log_start()) return;
  pointer.set_undoes_deletions(true);
  pointer.set_log_start(start);
  restored.set_log_start_offset(start);
}

// Returns where the records of `epoch` end in the bucket, if that is below `offset`. The log has
// then lost the records that a reader had got between the two offsets.
std::optional<Offset> FindTruncation(const v1::TierPointer& pointer, int32_t epoch,
                                     int64_t offset) {
  const std::optional<Offset> end = StartOfEpochAfter(pointer, LeaderEpoch(epoch));
  return end && end->value() < offset ? end : std::nullopt;
}

// Lowers the saved offsets of groups if an unclean election or a link has truncated the partition.
// The groups would otherwise skip the new records at these offsets. The leader epoch of the cut
// reveals a truncation after the cut. The epoch of a position also reveals an earlier one, which a
// stopped group had not noticed yet.
void FollowTruncations(const v1::TierRecord& tier, v1::BackupCut::Topic& topic) {
  const int32_t index = tier.partition();
  std::optional<Offset> after_cut;
  if (index < std::min(topic.leader_epochs_size(), topic.ends_size()))
    after_cut = FindTruncation(tier.pointer(), topic.leader_epochs(index),
                               topic.ends(index) < 0 ? INT64_MAX : topic.ends(index));
  for (v1::GroupPositions& group : *topic.mutable_groups()) {
    for (auto& position : *group.mutable_positions()) {
      if (position.partition() != index) continue;
      std::optional<Offset> unnoticed;
      if (position.has_leader_epoch())
        unnoticed = FindTruncation(tier.pointer(), position.leader_epoch(),
                                   std::max(position.offset(), position.end_offset()));
      for (const std::optional<Offset>& end : {after_cut, unnoticed}) {
        if (!end) continue;
        position.set_offset(std::min(position.offset(), end->value()));
        position.clear_progress_checksum();
      }
    }
  }
}

// Moves all offsets into the restored partitions. A consumer outside of them may jump to the end.
void FitCutToTopic(const v1::RestoredTopic& restored, bool has_later_group,
                   v1::BackupCut::Topic& topic, v1::SetBucketResponse& response) {
  std::set<int32_t> gaps;

  for (int32_t i = 0; has_later_group && i < restored.partitions_size(); ++i) {
    if (StartAtCut(topic, i) < restored.partitions(i).log_start_offset()) gaps.insert(i);
  }
  for (v1::GroupPositions& group : *topic.mutable_groups()) {
    for (auto& position : *group.mutable_positions()) {
      const int32_t index = position.partition();
      if (index < 0 || index >= restored.partitions_size()) continue;
      const v1::RestoredPartition& log = restored.partitions(index);
      if (std::max(position.offset(), StartAtCut(topic, index)) < log.log_start_offset())
        gaps.insert(index);
      position.set_offset(
          std::clamp(position.offset(), log.log_start_offset(), log.log_end_offset()));
      position.clear_end_offset();
      // The epoch may end below the log start, and would then lead a consumer out of the log.
      if (position.offset() == log.log_start_offset()) position.clear_leader_epoch();
    }
  }
  for (const int32_t index : gaps)
    AddGap(restored.name(), index, restored.partitions(index).log_start_offset(),
           *response.mutable_cut());
  topic.mutable_starts()->Resize(restored.partitions_size(), 0);
  for (int i = 0; i < restored.partitions_size(); ++i) {
    const v1::RestoredPartition& log = restored.partitions(i);
    topic.set_starts(
        i, response.uses_newest_offsets()
               ? log.log_end_offset()
               : std::clamp(topic.starts(i), log.log_start_offset(), log.log_end_offset()));
  }
}

void AddGroupNames(const v1::BackupCut& cut, std::set<std::string>& names) {
  for (const auto& topic : cut.topics()) {
    for (const auto& group : topic.groups()) names.insert(group.group());
  }
}

// If a partition of __consumer_offsets is lost, its coordinator takes the offsets from the `chosen`
// cut. Other `groups` have no offsets, and their consumers may jump to the end. Returns a warning
// for each of them.
std::vector<std::string> FindGroupsWithoutOffsets(std::set<std::string> groups,
                                                  const v1::BackupCut& chosen,
                                                  const v1::SetBucketResponse& response) {
  constexpr size_t kMaxNamedGroups = 1000;
  const auto offsets =
      std::ranges::find(response.topics(), kConsumerOffsetsTopic, &v1::RestoredTopic::name);
  if (offsets == response.topics().end() || offsets->partitions().empty()) return {};
  for (const auto& topic : chosen.topics()) {
    for (const auto& group : topic.groups()) groups.erase(group.group());
  }
  std::vector<std::string> warnings;
  for (const std::string& group : groups) {
    const int32_t index = coordinator::PartitionOfKey(group, offsets->partitions_size());
    if (offsets->partitions(index).log_end_offset() > 0 || warnings.size() >= kMaxNamedGroups)
      continue;
    warnings.push_back(absl::StrCat("group ", group, " has lost its offsets with ",
                                    kConsumerOffsetsTopic, "-", index,
                                    " (run 'conclave offsets set' before you start it)"));
  }
  return warnings;
}

// `later_groups` has the greatest number of groups that a later cut lists for each topic.
void ApplyRestoreCut(v1::BackupCut cut, const std::map<std::string, int>& later_groups,
                     v1::ReportBucketRequest& request, v1::SetBucketResponse& response) {
  std::map<std::string, v1::BackupCut::Topic> topics;
  for (auto& topic : *cut.mutable_topics()) topics[topic.topic_id()].Swap(&topic);
  std::multimap<std::string, v1::TierRecord*> tiers;
  for (v1::TierRecord& tier : *request.mutable_tiers()) tiers.emplace(tier.topic_id(), &tier);
  cut.clear_topics();
  for (int i = 0; i < response.topics_size(); ++i) {
    const std::string& id = request.backup().topics(i).topic().topic_id();
    v1::RestoredTopic& restored = *response.mutable_topics(i);
    const bool is_copied = !request.backup().topics(i).lacks_uploads() &&
                           !(topics.contains(id) && topics[id].ends().empty());
    if (!is_copied && !restored.is_deleted() && !IsInternalTopicName(restored.name()))
      AddUncopiedTopic(restored.name(), *response.mutable_cut());
    v1::BackupCut::Topic& topic = *cut.add_topics() = std::move(topics[id]);
    topic.set_topic_id(id);
    for (auto [tier, end] = tiers.equal_range(id); tier != end && !response.uses_newest_offsets();
         ++tier) {
      const int32_t index = tier->second->partition();
      UndoDeletions(StartAtCut(topic, index), *tier->second->mutable_pointer(),
                    *restored.mutable_partitions(index));
      FollowTruncations(*tier->second, topic);
    }
    topic.clear_leader_epochs();
    topic.clear_ends();
    if (is_copied) topic.mutable_ends()->Resize(restored.partitions_size(), 0);
    FitCutToTopic(restored, later_groups.contains(id) && later_groups.at(id) > topic.groups_size(),
                  topic, response);
  }
  for (v1::TierRecord& tier : *request.mutable_tiers())
    bucket::KeepOnlyRecentEpochs(*tier.mutable_pointer());
  if (cut.has_unix_ms()) response.mutable_cut()->set_unix_ms(cut.unix_ms());
  response.mutable_cut()->set_omitted_groups(cut.omitted_groups());
  *request.mutable_cut() = std::move(cut);
}

}  // namespace

Future<absl::Status> ChooseRestoreCut(bucket::BucketClient& client, bucket::OwnerNumber last,
                                      v1::CutChoice choice, v1::ReportBucketRequest& request,
                                      v1::SetBucketResponse& response) {
  CO_ASSIGN_OR_RETURN(const auto keys, co_await bucket::ListCuts(client, last));
  const bucket::UploadedTopics uploaded = RestoredTopicsOf(request.backup(), response);
  response.set_uses_newest_offsets(choice.uses_newest_offsets());
  v1::BackupCut chosen;
  std::set<std::string> groups;
  std::map<std::string, int> later_groups;
  bool has_choice = response.uses_newest_offsets() || choice.may_rewind_groups() ||
                    (keys.empty() && std::ranges::count(response.topics(), kConsumerOffsetsTopic,
                                                        &v1::RestoredTopic::name) == 0);
  for (auto key = keys.rbegin(); key != keys.rend() && !choice.uses_newest_offsets(); ++key) {
    auto cut = co_await bucket::LoadCut(client, *key);
    // A cluster that still owns the bucket deletes its obsolete cuts.
    if (bucket::FailureOf(cut.status()) == bucket::Failure::kNotFound) continue;
    CO_RETURN_IF_ERROR(cut.status());
    AddGroupNames(*cut, groups);
    const std::string lagging = bucket::FindLaggingPartition(*cut, uploaded, choice);
    if (lagging.empty()) {
      chosen = *std::move(cut);
      has_choice = true;
      break;
    }
    response.mutable_cut()->set_held_back_by(lagging);
    for (const auto& topic : cut->topics())
      later_groups[topic.topic_id()] =
          std::max(later_groups[topic.topic_id()], topic.groups_size());
  }
  if (!has_choice)
    co_return MakeError(
        v1::POLICY_VIOLATION, "the bucket has no consistent cut for the offsets of groups",
        keys.empty() ? "" : ", because it lacks records of ", response.cut().held_back_by(),
        ". Run 'conclave bucket restore' with --rewind-groups, so that groups repeat all their "
        "work; or with --exclude-from-cut or --newest-offsets, so that they may skip some");
  for (const std::string& risk : FindGroupsWithoutOffsets(std::move(groups), chosen, response))
    response.mutable_cut()->add_risks(risk);
  const bool has_repeated_choice = chosen.has_newest_offsets();
  chosen.set_has_newest_offsets(has_repeated_choice || response.uses_newest_offsets());
  ApplyRestoreCut(std::move(chosen), later_groups, request, response);
  if (has_repeated_choice) response.set_uses_newest_offsets(true);
  co_return absl::OkStatus();
}

v1::BackupCut FirstCutOfNewOwner(v1::BackupCut restored) {
  // Unchanged progress may still reach beyond the end of the restored log.
  for (auto& topic : *restored.mutable_topics()) {
    for (auto& group : *topic.mutable_groups()) {
      for (auto& position : *group.mutable_positions()) position.clear_progress_checksum();
    }
  }
  return restored;
}

}  // namespace conclave::broker
