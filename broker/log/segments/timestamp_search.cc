#include "broker/log/segments/timestamp_search.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>

#include "absl/status/status.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_view.h"

namespace conclave::log {
namespace {

// The maximum size to which a search by timestamp decompresses a batch. The limit equals the size
// of the largest possible uncompressed batch.
constexpr size_t kMaxUnpackedForTimestampSearch = size_t{32} << 20;

}  // namespace

std::optional<TimestampedOffset> FindTimestampInBatch(const Buffer& batch, int64_t timestamp_ms,
                                                      Offset from, Offset limit,
                                                      const std::string& place) {
  const BatchHeader header = *ParseBatchHeader(batch, 0);
  auto reader = BatchReader::Open(batch, kMaxUnpackedForTimestampSearch);
  absl::Status status = reader.status();
  if (reader.ok()) reader->IgnoreExcessHeaders();
  Offset unread = header.base_offset;
  RecordView record;
  while (status.ok()) {
    const auto more = reader->Next(record);
    status = more.status();
    if (!status.ok()) break;
    if (!*more || record.offset >= limit) return std::nullopt;
    if (record.timestamp_ms >= timestamp_ms && record.offset >= from) {
      return TimestampedOffset{record.offset, record.timestamp_ms, header.leader_epoch};
    }
    unread = record.offset + 1;
  }
  // The record with the requested timestamp may be one of those that cannot be read. Therefore
  // return the offset of the first unreadable record. This is too early for some readers, but a
  // later offset could skip records silently.
  LOG(WARNING) << place << ": " << status.message();
  const Offset offset = std::max(unread, from);
  if (offset >= std::min(limit, header.next_offset())) return std::nullopt;
  return TimestampedOffset{offset, header.max_timestamp_ms, header.leader_epoch};
}

}  // namespace conclave::log
