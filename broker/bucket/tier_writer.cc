#include "broker/bucket/tier_writer.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "broker/bucket/format/extents.h"
#include "broker/bucket/format/records_object.h"
#include "broker/bucket/format/sealed_message.h"
#include "broker/bucket/manifest.h"
#include "broker/bucket/object_salvage.h"
#include "broker/bucket/root_search.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/restored_end.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/ownership.h"
#include "glog/logging.h"

namespace conclave::bucket {
namespace {

// The limit keeps a root below about 1.5 MB, however many producers a partition has.
constexpr int kMaxStoredProducers = 10'000;

}  // namespace

Future<absl::Status> TierWriter::Prepare(bool may_lack_root) {
  if (unconfirmed_) co_return co_await Confirm();
  if (knows_bucket_) co_return absl::OkStatus();
  const bool is_new_owner = options_.authority.owner > std::max(1, pointer_.owner());
  const absl::Status result = co_await (is_new_owner ? AdoptNewestRoot() : CompareWithBucket());
  if (is_new_owner && may_lack_root && bucket::IsLostOrDamaged(result))
    co_return co_await AdoptOwnPointer();
  CO_RETURN_IF_ERROR(result);
  knows_bucket_ = true;
  co_return absl::OkStatus();
}

Future<absl::Status> TierWriter::CompareWithBucket() {
  CO_ASSIGN_OR_RETURN(const auto newest,
                      co_await FindNameOfNewestRoot(environment_.client, options_.partition));
  if (!newest) co_return absl::OkStatus();
  // An earlier owner has had a partition with this number, which a restore or a recovery did not
  // know. The generation 1 tells the sweep to keep its objects; see PreviousOwnerObjects.
  if (pointer_.generation() == 0 && newest->authority.owner < options_.authority.owner)
    co_return co_await Publish(v1::TierRoot(), /*generation=*/1);
  // The bucket may have commits that the metadata lacks. If this writer continued its old pointer,
  // the sweep would later delete the records of those commits.
  if (newest->authority > options_.authority || newest->generation > pointer_.generation() + 1) {
    co_return MakeError(
        v1::POLICY_VIOLATION, "the manifest ", KeyOf(options_.partition, newest->ToString()),
        " in the bucket is newer than the metadata of this broker, which has the generation ",
        pointer_.generation(),
        ". If this lasts, check whether the controllers were restored from an old copy, or "
        "whether a copy of the cluster uses the same bucket");
  }
  // The roots of this writer must count as newer than those of an earlier one.
  if (newest->authority == options_.authority) objects_ = newest->serial >> 32;
  co_return absl::OkStatus();
}

Future<absl::Status> TierWriter::AdoptNewestRoot() {
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await FindNewestRoot(environment_.client, options_.partition));
  const std::optional<ObjectName> known = ObjectName::Parse(pointer_.root().object());
  const auto newest = found ? ObjectName::Parse(found->pointer.root().object()) : std::nullopt;
  if (known && (!newest || known->IsNewerThan(*newest))) {
    co_return bucket::BucketError(
        bucket::Failure::kNotFound,
        absl::StrCat("the bucket has neither the manifest ",
                     KeyOf(options_.partition, known->ToString()),
                     " nor a newer one. Put a copy of it back. Without one, only 'conclave bucket "
                     "unset --allow-deletion' "
                     "makes the partition available again, and that gives up the records of all "
                     "topics that are only in the bucket"));
  }
  if (!found && pointer_.owner() == 0) co_return absl::OkStatus();
  // The broker serves the partition only after the new owner has committed a pointer. So the writer
  // commits one for an empty tier, too.
  if (!found) co_return co_await Publish(v1::TierRoot(), pointer_.generation() + 1);
  if (newest->authority == options_.authority) objects_ = std::max(objects_, newest->serial >> 32);
  v1::TierRoot root = found->root;
  AddHandover(root.end(), *root.mutable_handovers());
  if (pointer_.undoes_deletions()) {
    const Retention up_to_cut = {.log_start = Offset(pointer_.log_start())};
    CO_ASSIGN_OR_RETURN(root, co_await Shorten(WithoutDeletions(root), up_to_cut));
  }
  co_return co_await Publish(root, std::max(newest->generation, pointer_.generation()) + 1);
}

Future<absl::Status> TierWriter::AdoptOwnPointer() {
  CO_ASSIGN_OR_RETURN(const auto newest,
                      co_await FindNameOfNewestRoot(environment_.client, options_.partition));
  v1::TierPointer next = pointer_;
  next.set_owner(options_.authority.owner);
  // The rebuilt root must be newer than a damaged one.
  next.set_generation(std::max(newest ? newest->generation : 0, pointer_.generation()) + 1);
  AddHandover(next.end(), *next.mutable_handovers());
  unconfirmed_ = {options_.authority, pointer_.generation(), std::move(next)};
  co_return co_await Confirm();
}

Future<absl::Status> TierWriter::StartAt(Offset offset) {
  if (pointer_.log_start() < pointer_.end()) {
    co_return MakeError(v1::INVALID_REQUEST, "the tier cannot start at offset ", offset.value(),
                        ", because it has records already");
  }
  co_return co_await Expire({.log_start = offset});
}

Future<absl::Status> TierWriter::Append(Upload upload) {
  CO_RETURN_IF_ERROR(CheckPrepared());
  const Manifest manifest(environment_.cache, options_.partition, pointer_);
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest.Root());
  CO_ASSIGN_OR_RETURN(const v1::TierRoot next, co_await Extend(*root, std::move(upload)));
  co_return co_await Publish(next, pointer_.generation() + 1);
}

Future<absl::StatusOr<v1::TierRoot>> TierWriter::Extend(v1::TierRoot root, Upload upload) {
  const WallTime now = environment_.client.executor().clock().WallNow();
  CO_ASSIGN_OR_RETURN(RecordsObject object, RecordsObject::Describe(upload.batches, upload.aborted,
                                                                    options_.chunk_bytes, now));
  // Check on a copy that the batches continue the tier, so that wrong ones are not uploaded.
  CO_RETURN_IF_ERROR(ManifestEdit(root, options_.page_extents).Append(object));
  const ObjectName name =
      NewName(ObjectKind::kRecords, object.extent.first_offset(), pointer_.generation() + 1);
  CO_ASSIGN_OR_RETURN(*object.extent.mutable_contents(),
                      co_await Store(name, std::move(upload.batches), object.index));

  ManifestEdit edit(std::move(root), options_.page_extents);
  CO_RETURN_IF_ERROR(edit.Append(object));
  edit.SetProducers(std::move(upload.producers), kMaxStoredProducers);
  CO_RETURN_IF_ERROR(co_await StoreFullPages(edit));
  co_return edit.root();
}

absl::Status TierWriter::BeginReplacement(Offset start, bool is_backup, Offset clean_end) {
  RETURN_IF_ERROR(CheckPrepared());
  if (!pointer_.is_backup() && pointer_.log_start() < pointer_.end()) {
    return MakeError(v1::INVALID_REQUEST,
                     "the tier cannot be replaced, because it may have the only copy of records");
  }
  BeginRebuild(start);
  replacement_->set_is_backup(is_backup);
  if (options_.feature_level >= kCutLevel) replacement_->set_clean_end(clean_end.value());
  return absl::OkStatus();
}

void TierWriter::BeginRebuild(Offset start) {
  replacement_.emplace().set_log_start(start.value());
  replacement_->set_end(start.value());
}

Future<absl::StatusOr<Offset>> TierWriter::Salvage(Offset end) {
  CO_ASSIGN_OR_RETURN(v1::TierRoot root, TakeReplacement());
  CO_ASSIGN_OR_RETURN(
      const ObjectSalvage objects,
      co_await ObjectSalvage::List(environment_.client, options_.partition, pointer_));
  ManifestEdit edit(std::move(root), options_.page_extents);
  while (edit.root().end() < end.value()) {
    CO_ASSIGN_OR_RETURN(
        const RecordsObject object,
        co_await objects.Describe(environment_.client, Offset(edit.root().end()), end));
    CO_RETURN_IF_ERROR(edit.Append(object));
    CO_RETURN_IF_ERROR(co_await StoreFullPages(edit));
  }
  replacement_ = edit.root();
  co_return Offset(replacement_->end());
}

absl::StatusOr<v1::TierRoot> TierWriter::TakeReplacement() {
  RETURN_IF_ERROR(CheckPrepared());
  if (!replacement_) return MakeError(v1::NOT_READY, "the replacement of the tier was abandoned");
  return *std::exchange(replacement_, std::nullopt);
}

Future<absl::Status> TierWriter::AddToReplacement(Upload upload) {
  CO_ASSIGN_OR_RETURN(v1::TierRoot root, TakeReplacement());
  CO_ASSIGN_OR_RETURN(replacement_, co_await Extend(std::move(root), std::move(upload)));
  co_return absl::OkStatus();
}

Future<absl::Status> TierWriter::FinishReplacement() {
  CO_ASSIGN_OR_RETURN(const v1::TierRoot root, TakeReplacement());
  co_return co_await Publish(root, pointer_.generation() + 1);
}

Future<absl::Status> TierWriter::Expire(Retention retention) {
  if (!retention.IsDue(pointer_)) co_return absl::OkStatus();
  CO_RETURN_IF_ERROR(CheckPrepared());
  const Manifest manifest(environment_.cache, options_.partition, pointer_);
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest.Root());
  CO_ASSIGN_OR_RETURN(const v1::TierRoot next, co_await Shorten(*root, retention));
  co_return co_await Publish(next, pointer_.generation() + 1);
}

Future<absl::StatusOr<v1::TierRoot>> TierWriter::Shorten(v1::TierRoot root, Retention retention) {
  const Manifest manifest(environment_.cache, options_.partition, pointer_);
  ManifestEdit edit(std::move(root), options_.page_extents);
  while (const std::optional<v1::TierExtent> extent = edit.Expire(retention)) {
    CO_ASSIGN_OR_RETURN(const auto page,
                        co_await environment_.cache.Load(manifest.PagePart(*extent)));
    edit.Unfold(*page);
  }
  co_return edit.root();
}

Future<absl::Status> TierWriter::TurnIntoBackup() {
  CO_RETURN_IF_ERROR(CheckPrepared());
  const Manifest manifest(environment_.cache, options_.partition, pointer_);
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest.Root());
  v1::TierRoot backup = *root;
  backup.set_is_backup(true);
  co_return co_await Publish(backup, pointer_.generation() + 1);
}

absl::Status TierWriter::CheckPrepared() const {
  if (IsPrepared()) return absl::OkStatus();
  return MakeError(v1::NOT_READY,
                   "the leader does not know yet where the tier of the partition ends");
}

ObjectName TierWriter::NewName(ObjectKind kind, int64_t first_offset, int64_t generation) {
  return {kind, Offset(first_offset), options_.authority, generation,
          (++objects_ << 32) | (environment_.random.Next() >> 32)};
}

Future<absl::StatusOr<v1::TierRange>> TierWriter::Store(ObjectName name, Buffer prefix,
                                                        const google::protobuf::Message& message) {
  v1::TierRange range;
  range.set_object(name.ToString());
  const std::string key = KeyOf(options_.partition, range.object());
  CO_ASSIGN_OR_RETURN(std::string sealed, Seal(message, key, options_.feature_level));
  range.set_position(prefix.size());
  range.set_size(sealed.size());
  prefix.Append(Slice::FromString(std::move(sealed)));
  CO_RETURN_IF_ERROR(co_await environment_.client.Put(key, std::move(prefix)));
  co_return range;
}

Future<absl::Status> TierWriter::StoreFullPages(ManifestEdit& edit) {
  while (const std::optional<v1::TierPage> page = edit.FullPage()) {
    const ObjectName name =
        NewName(ObjectKind::kPage, page->extents(0).first_offset(), pointer_.generation() + 1);
    CO_ASSIGN_OR_RETURN(const v1::TierRange range, co_await Store(name, Buffer(), *page));
    edit.Fold(range);
  }
  co_return absl::OkStatus();
}

Future<absl::Status> TierWriter::Publish(v1::TierRoot root, int64_t generation) {
  // After this commit, a sweep may delete the objects of a replacement.
  replacement_.reset();
  CHECK(!unconfirmed_) << "the result of the previous commit is not known yet";
  const bucket::OwnerNumber owner(options_.authority.owner);
  if (root.handovers().empty()) *root.mutable_handovers() = pointer_.handovers();
  if (pointer_.generation() == 0) {
    AddHandover(/*offset=*/0, *root.mutable_handovers());
    // A new owner writes no root for an empty partition, so its next restore would use this one.
    CO_RETURN_IF_ERROR(co_await bucket::CheckNotReplaced(environment_.client, owner));
  }
  const ObjectName name = NewName(ObjectKind::kRoot, 0, generation);
  // A root that no reader accepts would make all records of the tier unreadable.
  CO_RETURN_IF_ERROR(CheckRoot(root, KeyOf(options_.partition, name.ToString())));
  CO_ASSIGN_OR_RETURN(const v1::TierRange range, co_await Store(name, Buffer(), root));
  // A cluster that claims the bucket after this check finds this root. So it gets all records that
  // the old cluster regards as uploaded.
  CO_RETURN_IF_ERROR(co_await bucket::CheckNotReplaced(environment_.client, owner));
  unconfirmed_ = {options_.authority, pointer_.generation(), PointerTo(root, name, range.size())};
  if (options_.feature_level < kPartitionHistoryLevel) unconfirmed_->pointer.clear_recent_epochs();
  co_return co_await Confirm();
}

Future<absl::Status> TierWriter::Confirm() {
  CHECK(unconfirmed_ && unconfirmed_->replaced_generation == pointer_.generation());
  CO_RETURN_IF_ERROR(co_await environment_.commit(*unconfirmed_));
  pointer_ = std::exchange(unconfirmed_, std::nullopt)->pointer;
  knows_bucket_ = true;
  co_return absl::OkStatus();
}

void TierWriter::AddHandover(int64_t offset,
                             google::protobuf::RepeatedPtrField<v1::TierHandover>& all) const {
  constexpr int kMaxHandovers = 32;
  const int32_t previous = all.empty() ? 1 : all.rbegin()->owner();
  if (options_.feature_level < kCutLevel || previous >= options_.authority.owner) return;
  if (all.size() >= kMaxHandovers) all.erase(all.begin());
  v1::TierHandover& handover = *all.Add();
  handover.set_owner(options_.authority.owner);
  handover.set_offset(offset);
}

}  // namespace conclave::bucket
