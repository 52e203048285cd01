#include "controller/core/base/producer_ids.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/types/producer_id_ranges.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/broker_records.h"

namespace conclave::controller {
namespace {

constexpr int64_t kLowestFirstId = int64_t{1} << 61;
constexpr int64_t kSkippedProducerIds = 1'000'000'000;
// A recovery skips at most this part of the unused ids, so that hundreds of recoveries have room.
constexpr int64_t kPartsOfUnusedIds = 64;

}  // namespace

ProducerId SkipProducerIds(ProducerId next, Random& random) {
  const int64_t from = std::max(next.value(), kLowestFirstId) + kSkippedProducerIds;
  const int64_t unused = std::max<int64_t>(kFirstTransactionalProducerId - from, 0);
  return ProducerId(from + random.Between(0, unused / kPartsOfUnusedIds));
}

absl::StatusOr<Change<v1::AllocateProducerIdsResponse>> AllocateProducerIds(
    const MetadataImage& image, const v1::AllocateProducerIdsRequest& request, Random& random,
    Now now) {
  const auto broker =
      FindIncarnation(image, BrokerId(request.broker_id()), BrokerEpoch(request.broker_epoch()));
  if (!broker.ok()) return broker.status();

  int64_t first = image.next_producer_id().value();
  if (first == 0) first = kLowestFirstId + random.Between(0, kLowestFirstId / 2);
  if (first > kFirstTransactionalProducerId - kProducerIdBlock) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR,
                     "all producer ids of this cluster are used; producers need a new cluster");
  }
  Change<v1::AllocateProducerIdsResponse> change;
  change.response.set_first_producer_id(first);
  change.response.set_count(kProducerIdBlock);
  v1::MetadataRecord record;
  record.mutable_producer_ids()->set_broker_id(request.broker_id());
  record.mutable_producer_ids()->set_broker_epoch(request.broker_epoch());
  record.mutable_producer_ids()->set_next_producer_id(first + kProducerIdBlock);
  BatchBuilder builder(now.wall);
  builder.Add(std::move(record));
  change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
