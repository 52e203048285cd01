#ifndef CONCLAVE_BROKER_LINK_TESTING_SOURCE_BATCHES_H_
#define CONCLAVE_BROKER_LINK_TESTING_SOURCE_BATCHES_H_

#include <cstdint>
#include <string_view>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::link {

// Returns a batch at `base` with one record for each character of `values`. With a producer, the
// batch is transactional.
inline ProducedBatch BatchOfValues(int64_t base, std::string_view values, int64_t producer = -1,
                                   int32_t epoch = 0) {
  BatchBuilder builder;
  for (size_t i = 0; i < values.size(); ++i)
    builder.Add({Offset(), 1000, "key", values.substr(i, 1), {}});
  if (producer >= 0) {
    builder.SetProducer(ProducerId(producer), ProducerEpoch(0), 0);
    builder.SetTransactional();
  }
  const Buffer bytes = PatchBatch(*builder.Finish(), Offset(base), LeaderEpoch(epoch));
  return {bytes, *ParseBatchHeader(bytes, 0)};
}

inline ProducedBatch MarkerAt(int64_t offset, int64_t producer, bool is_commit = false) {
  const Buffer bytes =
      PatchBatch(MarkerBatch({ProducerId(producer), ProducerEpoch(0), 0, is_commit}, LeaderEpoch(0),
                             WallTime()),
                 Offset(offset), LeaderEpoch(0));
  return {bytes, *ParseBatchHeader(bytes, 0)};
}

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_TESTING_SOURCE_BATCHES_H_
