#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_KEPT_MARKERS_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_KEPT_MARKERS_H_

#include <algorithm>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/transaction_marker.h"
#include "conclave/internal/link_records.pb.h"

namespace conclave::broker {

// Returns true if the rewind of a link has removed the commit marker of an open transaction, whose
// last record is at `last_offset`. The link would end such a transaction itself, but a forced
// promotion or the deletion of the link can come first.
inline bool HasKeptCommit(const v1::LinkRewind& rewind, ProducerId producer, Offset last_offset) {
  if (last_offset < Offset(0) || last_offset >= Offset(rewind.offset())) return false;
  for (const std::string& bytes : rewind.markers()) {
    if (bytes.size() < kBatchHeaderBytes) continue;
    const auto marker = MarkerOf(ParseBatchHeader(bytes));
    if (marker && marker->producer_id == producer) return marker->is_commit;
  }
  return std::ranges::count(rewind.committed_producers(), producer.value()) > 0;
}

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_KEPT_MARKERS_H_
