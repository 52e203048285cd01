#include "broker/bucket/cut_commits.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/bucket/format/records_object.h"
#include "broker/bucket/object_salvage.h"
#include "common/base/error/coroutine_macros.h"
#include "common/network/bucket/bucket_error.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {
namespace {

absl::Status OutcomeIsLost(Offset offset) {
  return BucketError(
      Failure::kDamaged,
      absl::StrCat("the leader's log lacks the marker of a transaction, and the bucket cannot show "
                   "whether it has committed: both the manifest and the records at offset ",
                   offset.value(), " are lost or damaged. Put one of these objects back"));
}

Future<absl::StatusOr<std::set<ProducerId>>> FindInRecords(BucketClient& client,
                                                           const Manifest& manifest, Offset from) {
  const v1::TierPointer& pointer = manifest.pointer();
  CO_ASSIGN_OR_RETURN(const ObjectSalvage objects,
                      co_await ObjectSalvage::List(client, manifest.partition(), pointer));
  const Offset end(pointer.end());
  std::set<ProducerId> commits;
  for (Offset offset = std::max(from, Offset(pointer.log_start())); offset < end;) {
    const absl::StatusOr<RecordsObject> object = co_await objects.Describe(client, offset, end);
    if (IsLostOrDamaged(object.status())) co_return OutcomeIsLost(offset);
    CO_RETURN_IF_ERROR(object.status());
    for (const ProducerId producer : object->ended_transactions) commits.erase(producer);
    for (const auto& [producer, transaction] : object->cut_transactions) {
      if (!transaction.is_aborted()) commits.insert(producer);
    }
    offset = Offset(object->extent.end_offset());
  }
  co_return commits;
}

}  // namespace

Future<absl::StatusOr<std::set<ProducerId>>> FindCutCommits(BucketClient& client, Manifest manifest,
                                                            Offset from) {
  const auto root = co_await manifest.Root();
  if (IsLostOrDamaged(root.status())) co_return co_await FindInRecords(client, manifest, from);
  CO_RETURN_IF_ERROR(root.status());
  std::set<ProducerId> commits;
  for (const v1::TierCutTransaction& transaction : (*root)->cut_transactions()) {
    if (!transaction.is_aborted()) commits.emplace(transaction.producer_id());
  }
  co_return commits;
}

}  // namespace conclave::bucket
