#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_INDEX_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_INDEX_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "common/data/record/batch_header.h"

// The entries of the two index files of a segment, in Kafka's format. Numbers are big-endian.
namespace conclave::log {

// An entry of 8 bytes: the last offset of a batch relative to the segment's base offset, and the
// position of the batch in the file.
struct IndexEntry {
  int32_t relative_offset = 0;
  int32_t position = 0;
};

// An entry of 12 bytes: the greatest timestamp so far, and the last offset, relative to the
// segment's base offset, of the first batch that contains it.
struct TimeIndexEntry {
  int64_t timestamp_ms = 0;
  int32_t relative_offset = 0;
};

inline IndexEntry ParseIndexEntry(std::string_view bytes) {
  return {LoadBigEndian<int32_t>(bytes.data()), LoadBigEndian<int32_t>(bytes.data() + 4)};
}

inline std::string MakeIndexEntry(IndexEntry entry) {
  std::string bytes(8, '\0');
  StoreBigEndian(entry.relative_offset, bytes.data());
  StoreBigEndian(entry.position, bytes.data() + 4);
  return bytes;
}

inline TimeIndexEntry ParseTimeIndexEntry(std::string_view bytes) {
  return {LoadBigEndian<int64_t>(bytes.data()), LoadBigEndian<int32_t>(bytes.data() + 8)};
}

inline std::string MakeTimeIndexEntry(TimeIndexEntry entry) {
  std::string bytes(12, '\0');
  StoreBigEndian(entry.timestamp_ms, bytes.data());
  StoreBigEndian(entry.relative_offset, bytes.data() + 8);
  return bytes;
}

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_INDEX_H_
