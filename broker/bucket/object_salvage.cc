#include "broker/bucket/object_salvage.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/format/records_object.h"
#include "broker/bucket/format/sealed_message.h"
#include "broker/bucket/root_search.h"
#include "broker/log/derived/aborted_transactions.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

// Returns the position at which the batches of an object end, and its index begins.
size_t FindIndexPosition(const Buffer& bytes, Offset offset) {
  size_t position = 0;
  for (;;) {
    const auto header = ParseBatchHeader(bytes, position);
    if (!header || header->base_offset != offset || !CheckBatchHeader(*header).ok() ||
        static_cast<size_t>(header->size_bytes()) > bytes.size() - position)
      return position;
    position += static_cast<size_t>(header->size_bytes());
    offset = header->next_offset();
  }
}

absl::StatusOr<RecordsObject> ParseWholeObject(const Buffer& bytes, const ObjectName& name,
                                               const std::string& key, WallTime now) {
  const size_t position = FindIndexPosition(bytes, name.first_offset);
  v1::TierIndex index;
  RETURN_IF_ERROR(Unseal(bytes.Sub(position, bytes.size() - position), key, index));
  log::AbortedTransactions aborted;
  for (const v1::TierChunk& chunk : index.chunks()) {
    for (const v1::TierAbortedTransaction& each : chunk.aborted())
      aborted.Add(ProducerId(each.producer_id()), Offset(each.first_offset()),
                  Offset(std::min(each.end_offset(), INT64_MAX - 1)));
  }
  ASSIGN_OR_RETURN(RecordsObject object,
                   RecordsObject::Describe(bytes.Sub(0, position), aborted, SIZE_MAX, now));
  v1::TierRange& contents = *object.extent.mutable_contents();
  contents.set_object(name.ToString());
  contents.set_position(position);
  contents.set_size(bytes.size() - position);
  RETURN_IF_ERROR(CheckIndex(index, object.extent, key));
  for (const v1::TierChunk& chunk : index.chunks())
    RETURN_IF_ERROR(Chunk::Open(bytes.Sub(chunk.position(), chunk.size()), chunk, key).status());
  object.index = std::move(index);
  return object;
}

}  // namespace

Future<absl::StatusOr<ObjectSalvage>> ObjectSalvage::List(BucketClient& client,
                                                          PartitionId partition,
                                                          v1::TierPointer pointer) {
  CO_ASSIGN_OR_RETURN(auto names, co_await ListNames(client, partition, ObjectKind::kRecords));
  // The lost cluster may have uploaded other records for the offsets after the restore.
  std::erase_if(names, [&](const ObjectName& name) {
    return std::ranges::any_of(pointer.handovers(), [&](const v1::TierHandover& handover) {
      return name.authority.owner < handover.owner() &&
             name.first_offset.value() >= handover.offset();
    });
  });
  co_return ObjectSalvage(partition, std::move(names), pointer.generation());
}

// A leader uploads at the committed end. So an object was not committed if a newer one begins at
// the same offset or before it.
ObjectSalvage::ObjectSalvage(PartitionId partition, std::vector<ObjectName> names,
                             int64_t generation)
    : partition_(partition) {
  std::ranges::sort(names, {}, &ObjectName::first_offset);
  for (const ObjectName& name : names) {
    if (name.generation <= generation &&
        (names_.empty() || name.IsNewerThan(names_.rbegin()->second)))
      names_[name.first_offset] = name;
  }
}

Future<absl::StatusOr<RecordsObject>> ObjectSalvage::Describe(BucketClient& client, Offset offset,
                                                              Offset disk_start) const {
  const auto next = names_.upper_bound(offset);
  std::string cause = "their object is missing";
  // The network may have damaged the first download.
  for (int attempt = 0; attempt < 2 && next != names_.begin(); ++attempt) {
    const ObjectName& name = std::prev(next)->second;
    const std::string key = KeyOf(partition_, name.ToString());
    CO_ASSIGN_OR_RETURN(const Buffer bytes, co_await client.Get(key));
    auto object = ParseWholeObject(bytes, name, key, client.executor().clock().WallNow());
    if (object.ok() && object->extent.end_offset() > offset.value()) co_return object;
    if (!object.ok())
      cause = absl::StrCat(key, " cannot be used (", object.status().message(), ")");
  }
  co_return BucketError(
      Failure::kDamaged,
      absl::StrCat(
          "the records at offset ", offset.value(), " are not on the leader's disk, and ", cause,
          ". A follower may still have them. Make each replica the leader with 'conclave "
          "topic reassign' and 'elect-leader --preferred', or put the object back; then "
          "run 'conclave bucket verify "
          "--repair'. If nothing helps, give up the oldest records with "
          "'conclave topic delete-records --before ",
          ToString(next == names_.end() ? disk_start : std::min(next->first, disk_start)), "'"));
}

}  // namespace conclave::bucket
