#include "broker/log/derived/aborted_transactions.h"

#include <cstddef>
#include <cstdint>
#include <iterator>

#include "common/data/record/batch_filter.h"

namespace conclave::log {

std::optional<Offset> AbortedTransactions::FirstOffsetOf(const BatchHeader& header) const {
  if (!header.is_transactional()) return std::nullopt;
  const auto after = markers_.upper_bound({header.producer_id, header.base_offset});
  if (after == markers_.begin()) return std::nullopt;
  const auto& [key, marker] = *std::prev(after);
  const Offset end = header.is_control() ? marker + 1 : marker;
  if (key.first != header.producer_id || header.base_offset >= end) return std::nullopt;
  return key.second;
}

bool AbortedTransactions::Contains(const BatchHeader& header) const {
  return !header.is_control() && FirstOffsetOf(header).has_value();
}

Buffer AbortedTransactions::Hide(Buffer batches) const {
  if (markers_.empty()) return batches;
  // Each step below searches the slices from their start.
  constexpr size_t kMaxSearchedSlices = 256;
  if (batches.slices().size() > kMaxSearchedSlices) batches = Buffer(batches.ToString());
  Buffer visible;
  size_t copied = 0;
  for (size_t at = 0; const auto header = ParseBatchHeader(batches, at);) {
    const size_t end = at + static_cast<size_t>(header->size_bytes());
    if (Contains(*header)) {
      visible.Append(batches.Sub(copied, at - copied));
      visible.Append(AnonymousEmptyBatch(*header));
      copied = end;
    }
    at = end;
  }
  visible.Append(batches.Sub(copied, batches.size() - copied));
  return visible;
}

Buffer AnonymousEmptyBatch(BatchHeader header) {
  header.attributes &= static_cast<uint16_t>(~(kTransactionalAttribute | kControlAttribute));
  header.producer_id = ProducerId(-1);
  header.producer_epoch = ProducerEpoch(-1);
  header.base_sequence = -1;
  return EmptyBatch(header);
}

}  // namespace conclave::log
