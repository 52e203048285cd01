#include "broker/server/bucket/tier_writer_registry.h"

#include <utility>

#include "broker/bucket/manifest.h"
#include "broker/server/bucket/tier_verification.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_error.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/errors.pb.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

v1::ReportBucketRequest RequestToMark(const v1::BucketRecord& bucket, bool is_incomplete) {
  v1::ReportBucketRequest request;
  *request.mutable_bucket() = bucket;
  request.set_is_incomplete(is_incomplete);
  return request;
}

}  // namespace

bucket::Owner OwnerIn(const MetadataImage& image) {
  return {bucket::OwnerNumber(BucketOwnerOf(image)), image.cluster_id(), image.history().quorum};
}

bool TierWriterRegistry::IsCurrent(const PartitionId& id, const TierAuthority& authority) const {
  return image_.bucket().record().id() == bucket_id_ && AuthorityOver(image_, id) == authority;
}

std::shared_ptr<TierWriterRegistry::Entry> TierWriterRegistry::EntryOf(
    const PartitionId& id, const TierAuthority& authority) {
  std::shared_ptr<Entry>& entry = entries_[id];
  if (entry != nullptr && entry->authority == authority) return entry;
  v1::TierPointer pointer = image_.bucket().PointerOf(id);
  // A partition without a pointer may have new records already. So its writer must not continue
  // objects that an earlier owner of the bucket has left.
  if (pointer.owner() == 0) pointer.set_owner(authority.owner);
  bucket::TierWriter::Environment environment{
      session_.uploads(), session_.write_cache(),
      [this, id](TierCommit commit) { return reports_.Commit(bucket_id_, id, commit); },
      Random(random_.Next())};
  entry = std::make_shared<Entry>(
      Entry{authority, bucket::TierWriter({.partition = id, .authority = authority},
                                          std::move(environment), std::move(pointer))});
  return entry;
}

Future<absl::StatusOr<int64_t>> TierWriterRegistry::Change(PartitionId id, TierAuthority authority,
                                                           int64_t generation, Work work,
                                                           bool may_lack_root) {
  if (!IsCurrent(id, authority)) {
    co_return MakeError(v1::FENCED_LEADER_EPOCH,
                        "this broker is not the leader of the partition any more");
  }
  const std::shared_ptr<Entry> entry = EntryOf(id, authority);
  if (std::exchange(entry->is_busy, true)) {
    co_return MakeError(v1::NOT_READY, "an earlier upload of the partition is still running");
  }
  entry->writer.SetFeatureLevel(image_.feature_level());
  const absl::Status result = co_await Run(*entry, generation, work, may_lack_root);
  // Another bucket may be mounted at the same path now. A rebuild must not write into that one.
  // A replaced cluster must not upload again with each retry.
  if (bucket::IsLostOrDamaged(result) || ErrorCodeOf(result) == v1::POLICY_VIOLATION)
    checked_owner_ = 0;
  CHECK(std::exchange(entry->is_busy, false));
  if (SuggestsLoss(result)) {
    const v1::TierRecord manifest = ToTierRecord(id, entry->writer.pointer());
    CO_RETURN_IF_ERROR(co_await ReportLoss(image_, reports_, result, manifest));
  }
  CO_RETURN_IF_ERROR(result);
  co_return entry->writer.pointer().generation();
}

Future<absl::StatusOr<int64_t>> TierWriterRegistry::Confirm(PartitionId id,
                                                            TierAuthority authority) {
  if (IsCurrent(id, authority)) {
    const std::shared_ptr<Entry> entry = EntryOf(id, authority);
    if (!entry->is_busy && !entry->writer.HasUnconfirmedCommit())
      co_return entry->writer.pointer().generation();
  }
  // Change() first repeats an unanswered commit. It then runs new work only if the tier has the
  // given generation, which is never -1.
  co_return co_await Change(id, authority, /*generation=*/-1, nullptr);
}

Future<absl::Status> TierWriterRegistry::Run(Entry& entry, int64_t generation, Work& work,
                                             bool may_lack_root) {
  if (checked_owner_ != entry.authority.owner) {
    CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(session_.uploads(), OwnerIn(image_)));
    checked_owner_ = entry.authority.owner;
  }
  if (!entry.writer.IsPrepared()) CO_RETURN_IF_ERROR(co_await entry.writer.Prepare(may_lack_root));
  if (entry.writer.pointer().generation() != generation) co_return absl::OkStatus();
  co_return co_await work(entry.writer);
}

Future<absl::Status> TierWriterRegistry::SweepPartition(PartitionId id, v1::TierPointer pointer,
                                                        bucket::GarbageSweep::Scope scope) {
  if (image_.bucket().record().id() != bucket_id_ || BucketOwnerOf(image_) == 0)
    co_return absl::OkStatus();
  bucket::GarbageSweep sweep(session_.deletions(), OwnerIn(image_));
  const absl::Status result = co_await sweep.SweepPartition(
      bucket::Manifest(session_.write_cache(), id, std::move(pointer)), scope);
  if (bucket::IsLostOrDamaged(result)) checked_owner_ = 0;
  co_return result;
}

Future<bool> TierWriterRegistry::NoteFailedRead(PartitionId id, absl::Status error) {
  if (!SuggestsLoss(error) || bucket::FailureOf(error) == bucket::Failure::kNotFound ||
      image_.bucket().record().id() != bucket_id_ || BucketOwnerOf(image_) == 0 ||
      image_.feature_level() < kCutLevel)
    co_return false;
  bucket::BucketClient& client = session_.uploads();
  if (!noted_.emplace(id, client.executor().clock().Now() + Duration::Seconds(5)).second)
    co_return false;
  absl::Status stored = co_await bucket::CheckOwner(client, OwnerIn(image_));
  if (stored.ok()) stored = co_await StoreDamageNote(client, id);
  LOG_IF(WARNING, !stored.ok()) << "cannot note the damage in the bucket: " << Describe(stored);
  co_return stored.ok();
}

void TierWriterRegistry::Prune() {
  const MonotonicTime now = session_.uploads().executor().clock().Now();
  std::erase_if(noted_, [now](const auto& entry) { return entry.second <= now; });
  std::erase_if(entries_, [this](const auto& entry) {
    return !IsCurrent(entry.first, entry.second->authority);
  });
}

Future<absl::Status> SetIncomplete(const v1::BucketRecord& bucket, BucketReporter& reports,
                                   bool is_incomplete) {
  return reports.Report(RequestToMark(bucket, is_incomplete));
}

Future<absl::Status> ReportLoss(const MetadataImage& image, BucketReporter& reports,
                                absl::Status error, std::optional<v1::TierRecord> manifest) {
  if (image.feature_level() < kCutLevel || BucketOwnerOf(image) == 0 ||
      image.bucket().record().is_incomplete())
    co_return absl::OkStatus();
  LOG(WARNING) << "tells the controller that the bucket may lack objects: " << Describe(error);
  v1::ReportBucketRequest request = RequestToMark(image.bucket().record(), /*is_incomplete=*/true);
  if (manifest) *request.add_tiers() = *std::move(manifest);
  co_return co_await reports.Report(std::move(request));
}

bool SuggestsLoss(const absl::Status& error) {
  return bucket::IsLostOrDamaged(error) || bucket::FailureOf(error) == bucket::Failure::kRefused;
}

}  // namespace conclave::broker
