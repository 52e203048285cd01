#include "common/data/record/transaction_marker.h"

#include <string_view>

#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"

namespace conclave {

Buffer MarkerBatch(const TransactionMarker& marker, LeaderEpoch coordinator_epoch, WallTime now) {
  // The key and the value each begin with their version, which is 0.
  char key[4] = {};
  StoreBigEndian<int16_t>(marker.is_commit ? 1 : 0, key + 2);
  char value[6] = {};
  StoreBigEndian(coordinator_epoch.value(), value + 2);
  RecordView record;
  record.timestamp_ms = now.unix_millis();
  record.key = std::string_view(key, sizeof(key));
  record.value = std::string_view(value, sizeof(value));
  BatchBuilder builder;
  builder.Add(record);
  builder.SetProducer(marker.producer_id, marker.producer_epoch,
                      marker.number * 2 + (marker.is_commit ? 1 : 0));
  // Only compression can fail.
  const Buffer batch = *builder.Finish();
  BatchHeader header = *ParseBatchHeader(batch, 0);
  header.attributes = kTransactionalAttribute | kControlAttribute;
  return WithHeader(batch, header).bytes;
}

std::optional<TransactionMarker> MarkerOf(const BatchHeader& header) {
  if (!header.is_control() || !header.has_producer() || header.base_sequence < 0)
    return std::nullopt;
  return TransactionMarker{header.producer_id, header.producer_epoch, header.base_sequence / 2,
                           header.base_sequence % 2 == 1};
}

}  // namespace conclave
