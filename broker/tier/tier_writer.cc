#include "broker/tier/tier_writer.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "broker/tier/format/extents.h"
#include "broker/tier/format/records_object.h"
#include "broker/tier/format/sealed_message.h"
#include "broker/tier/manifest.h"
#include "broker/tier/root_search.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::tier {
namespace {

// The limit keeps a root below about 1.5 MB, however many producers a partition has.
constexpr int kMaxStoredProducers = 10'000;

}  // namespace

Future<absl::Status> TierWriter::Prepare() {
  if (unconfirmed_) co_return co_await Confirm();
  if (!must_adopt_) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await FindNewestRoot(environment_.client, options_.partition));
  const std::optional<ObjectName> known = ObjectName::Parse(pointer_.root().object());
  if (known && (!found || known->IsNewerThan(*ObjectName::Parse(found->pointer.root().object())))) {
    co_return bucket::BucketError(
        bucket::Failure::kNotFound,
        absl::StrCat("the bucket has neither the manifest ",
                     KeyOf(options_.partition, known->ToString()),
                     " nor a newer one. Check whether somebody has deleted objects"));
  }
  if (found)
    co_return co_await Publish(found->root,
                               std::max(found->pointer.generation(), pointer_.generation()) + 1);
  must_adopt_ = false;
  co_return absl::OkStatus();
}

Future<absl::Status> TierWriter::Append(Upload upload) {
  CO_RETURN_IF_ERROR(CheckPrepared());
  const int64_t generation = pointer_.generation() + 1;
  const WallTime now = environment_.client.executor().clock().WallNow();
  CO_ASSIGN_OR_RETURN(RecordsObject object, RecordsObject::Describe(upload.batches, upload.aborted,
                                                                    options_.chunk_bytes, now));
  const Manifest manifest(environment_.cache, options_.partition, pointer_);
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest.Root());
  // This trial saves the upload of batches that do not fit.
  CO_RETURN_IF_ERROR(ManifestEdit(*root, options_.page_extents).Append(object));
  const ObjectName name = NewName(ObjectKind::kRecords, object.extent.first_offset(), generation);
  CO_ASSIGN_OR_RETURN(*object.extent.mutable_contents(),
                      co_await Store(name, std::move(upload.batches), object.index));
  ManifestEdit edit(*root, options_.page_extents);
  CO_RETURN_IF_ERROR(edit.Append(object));
  edit.SetProducers(std::move(upload.producers), kMaxStoredProducers);
  CO_RETURN_IF_ERROR(co_await StoreFullPages(edit));
  co_return co_await Publish(edit.root(), generation);
}

Future<absl::Status> TierWriter::Expire(Retention retention) {
  CO_RETURN_IF_ERROR(CheckPrepared());
  if (!retention.IsDue(pointer_)) co_return absl::OkStatus();
  const Manifest manifest(environment_.cache, options_.partition, pointer_);
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest.Root());
  ManifestEdit edit(*root, options_.page_extents);
  while (const std::optional<v1::TierExtent> extent = edit.Expire(retention)) {
    CO_ASSIGN_OR_RETURN(const auto page,
                        co_await environment_.cache.Load(manifest.PagePart(*extent)));
    edit.Unfold(*page);
  }
  co_return co_await Publish(edit.root(), pointer_.generation() + 1);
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

Future<absl::Status> TierWriter::Publish(const v1::TierRoot& root, int64_t generation) {
  const ObjectName name = NewName(ObjectKind::kRoot, 0, generation);
  // A root that no reader accepts would make all records of the tier unreadable.
  CO_RETURN_IF_ERROR(CheckRoot(root, KeyOf(options_.partition, name.ToString())));
  CO_ASSIGN_OR_RETURN(const v1::TierRange range, co_await Store(name, Buffer(), root));
  unconfirmed_ = {options_.authority, pointer_.generation(), PointerTo(root, name, range.size())};
  co_return co_await Confirm();
}

Future<absl::Status> TierWriter::Confirm() {
  CO_RETURN_IF_ERROR(co_await environment_.commit(*unconfirmed_));
  pointer_ = std::exchange(unconfirmed_, std::nullopt)->pointer;
  must_adopt_ = false;
  co_return absl::OkStatus();
}

}  // namespace conclave::tier
