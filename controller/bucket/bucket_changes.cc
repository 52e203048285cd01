#include "controller/bucket/bucket_changes.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/data/bucket/metadata_backup.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/feature/level_gate.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "controller/bucket/restore_plan.h"
#include "controller/bucket/unset_check.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/placement/moves.h"

namespace conclave::controller {
namespace {

Batches BatchesWith(v1::BucketRecord bucket, Now now) {
  v1::MetadataRecord record;
  *record.mutable_bucket() = std::move(bucket);
  BatchBuilder builder(now.wall);
  builder.Add(std::move(record));
  return builder.Take();
}

// Like BatchesWith(), but also finishes the moves that have waited for an incomplete bucket.
absl::StatusOr<Batches> BatchesWithWaitingMoves(const MetadataImage& image, v1::BucketRecord bucket,
                                                Now now) {
  Batches batches = BatchesWith(std::move(bucket), now);
  if (!image.bucket().record().is_incomplete()) return batches;
  MetadataImage next = image;
  RETURN_IF_ERROR(next.Apply({next.position().index + 1, next.position().term}, batches.front()));
  BatchBuilder builder(now.wall);
  for (const PartitionId& id : next.MovingPartitions()) {
    Partition after = *next.FindPartition(id);
    MaybeFinishMove(next, id, after);
    AddChange(next, id, std::move(after), builder);
  }
  for (v1::MetadataBatch& batch : builder.Take()) batches.push_back(std::move(batch));
  return batches;
}

absl::Status OtherBucket() {
  return MakeError(v1::INVALID_UPDATE_VERSION,
                   "the bucket or the quorum of the cluster has changed meanwhile; try again");
}

PartitionId PartitionOf(const v1::TierRecord& tier) {
  return {TopicId::FromBytes(tier.topic_id()).value_or(TopicId()),
          PartitionIndex(tier.partition())};
}

// The objects of an old manifest are deleted on purpose, by the leader or by a purge. A broker that
// was paused or cut off cannot know whether its manifest is old.
bool NamesOldManifest(const MetadataImage& image, const v1::ReportBucketRequest& request) {
  return std::ranges::any_of(request.tiers(), [&image](const v1::TierRecord& tier) {
    return tier.pointer().generation() != image.bucket().PointerOf(PartitionOf(tier)).generation();
  });
}

// A check of the bucket says nothing about a loss that a broker has reported after the check began.
bool IsOutdatedCheck(const MetadataImage& image, const v1::ReportBucketRequest& request) {
  return request.has_is_incomplete() && !request.is_incomplete() &&
         request.bucket().loss_reports() != image.bucket().record().loss_reports();
}

// Returns true if the proposal changes the pointer.
absl::StatusOr<bool> CheckProposal(const MetadataImage& image, const PartitionId& id,
                                   const v1::TierProposal& proposal) {
  const v1::TierPointer& current = image.bucket().PointerOf(id);
  const v1::TierPointer& next = proposal.tier().pointer();
  const std::optional<TierAuthority> present = AuthorityOver(image, id);
  if (!present)
    return MakeError(v1::FENCED_LEADER_EPOCH, "the partition has no leader that may upload");
  const TierAuthority authority{next.owner(), LeaderEpoch(proposal.leader_epoch()),
                                BrokerEpoch(proposal.broker_epoch())};
  RETURN_IF_ERROR(CheckKnown(proposal.tier()));
  RETURN_IF_ERROR(
      CheckTierCommit({authority, proposal.replaced_generation(), next}, *present, current));
  return next.generation() != current.generation();
}

Batches ForgetPurged(const MetadataImage& image, const v1::ReportBucketRequest& request, Now now) {
  const std::set<std::string> purged(request.purged_topics().begin(),
                                     request.purged_topics().end());
  v1::BucketRecord bucket = image.bucket().record();
  bucket.clear_topics_to_purge();
  for (const std::string& id : image.bucket().record().topics_to_purge()) {
    if (!purged.contains(id)) bucket.add_topics_to_purge(id);
  }
  return bucket.topics_to_purge_size() == image.bucket().record().topics_to_purge_size()
             ? Batches()
             : BatchesWith(std::move(bucket), now);
}

absl::StatusOr<Batches> BatchesForReport(const MetadataImage& image, const ReplicaReports& reports,
                                         const v1::ReportBucketRequest& request, Now now) {
  const v1::BucketRecord& asked = request.bucket();
  const bool is_same = image.bucket().is_set() && image.bucket().record().id() == asked.id();
  if (!request.purged_topics().empty())
    return is_same ? ForgetPurged(image, request, now) : Batches();
  if (asked.url().empty() || asked.id() == 0 || asked.owner() <= 0)
    return MakeError(v1::INVALID_REQUEST, "the description of the bucket is incomplete");
  if (request.moves() || request.has_is_incomplete()) {
    if (!is_same) return OtherBucket();
    if (NamesOldManifest(image, request) || IsOutdatedCheck(image, request)) return Batches();
    v1::BucketRecord changed = image.bucket().record();
    if (request.moves()) changed.set_url(asked.url());
    if (request.has_is_incomplete()) changed.set_is_incomplete(request.is_incomplete());
    if (request.is_incomplete()) changed.set_loss_reports(changed.loss_reports() + 1);
    return BatchesWithWaitingMoves(image, std::move(changed), now);
  }
  if (asked.quorum_id() != image.history().quorum.ToBytes()) return OtherBucket();
  v1::BucketRecord bucket = image.bucket().record();
  bucket.set_owner(asked.owner());
  bucket.set_quorum_id(asked.quorum_id());
  if (is_same && !bucket.is_restoring()) {
    return asked.owner() > image.bucket().record().owner() ? BatchesWith(std::move(bucket), now)
                                                           : Batches();
  }
  RETURN_IF_ERROR(
      CheckMaySetBucket(image, asked.url(), request.has_backup(), request.allow_deletion()));
  // A claim may arrive after an operator has removed the bucket.
  if (!request.has_backup() && asked.owner() != 1) return OtherBucket();
  bucket.set_url(asked.url());
  bucket.set_id(asked.id());
  bucket.set_is_rehearsal(asked.is_rehearsal());
  if (!request.has_backup()) return BatchesWith(std::move(bucket), now);
  return RestorePlan(image, reports, now).Make(std::move(bucket), request);
}

}  // namespace

absl::StatusOr<Change<v1::CommitTiersResponse>> CommitTiers(const MetadataImage& image,
                                                            const v1::CommitTiersRequest& request,
                                                            Now now) {
  if (!image.bucket().is_set() || request.bucket_id() != image.bucket().record().id())
    return OtherBucket();
  Change<v1::CommitTiersResponse> change;
  BatchBuilder builder(now.wall);
  std::set<PartitionId> changed;
  for (const v1::TierProposal& proposal : request.proposals()) {
    const PartitionId id = PartitionOf(proposal.tier());
    absl::StatusOr<bool> is_new = CheckProposal(image, id, proposal);
    if (changed.contains(id))
      is_new = MakeError(v1::INVALID_UPDATE_VERSION, "the request changes the tier twice");
    v1::Error& result = *change.response.add_results();
    if (!is_new.ok()) result = ErrorFromStatus(is_new.status());
    if (!is_new.value_or(false)) continue;
    changed.insert(id);
    v1::MetadataRecord record;
    *record.mutable_tier() = proposal.tier();
    builder.Add(std::move(record));
  }
  change.batches = builder.Take();
  return change;
}

absl::StatusOr<Change<v1::ReportBucketResponse>> ReportBucket(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ReportBucketRequest& request, Now now) {
  RETURN_IF_ERROR(CheckKnown(request.backup()));
  ASSIGN_OR_RETURN(Batches batches, BatchesForReport(image, reports, request, now));
  return Change<v1::ReportBucketResponse>{std::move(batches), {}};
}

absl::StatusOr<Change<v1::AlterBucketResponse>> AlterBucket(const MetadataImage& image,
                                                            const BrokerAnswers& brokers,
                                                            const v1::AlterBucketRequest& request,
                                                            Now now) {
  Change<v1::AlterBucketResponse> change;
  v1::BucketRecord bucket = image.bucket().record();
  if (request.action() == v1::AlterBucketRequest::UNSET) {
    if (!request.allow_deletion()) RETURN_IF_ERROR(CheckUnsetLosesNothing(image, brokers));
    if (!image.bucket().is_set()) return change;
    ASSIGN_OR_RETURN(change.batches, BatchesWithWaitingMoves(image, {}, now));
    return change;
  }
  if (request.action() != v1::AlterBucketRequest::FLUSH)
    return MakeError(v1::INVALID_REQUEST, "the action is unknown");
  if (!image.bucket().is_set())
    return MakeError(v1::INVALID_REQUEST,
                     "the cluster has no bucket; see 'conclave bucket set --help'");
  if (bucket.is_rehearsal())
    return MakeError(v1::POLICY_VIOLATION,
                     "this cluster only rehearses a restore, so it uploads nothing");
  bucket.set_flushes(bucket.flushes() + 1);
  change.response.set_flushes(bucket.flushes());
  change.batches = BatchesWith(std::move(bucket), now);
  return change;
}

}  // namespace conclave::controller
