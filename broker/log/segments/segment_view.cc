#include "broker/log/segments/segment_view.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/segments/segment_index.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"

namespace conclave::log {

absl::Status SegmentView::DamageAt(uint64_t position, Offset first_missing,
                                   const std::string& what) const {
  return DamageError({file().path(), position, first_missing, next_offset(), what});
}

absl::StatusOr<std::optional<uint64_t>> SegmentView::TryLookup(Offset offset) const {
  const auto last = segment_.index.LastWhere([&](std::string_view bytes) {
    return base_offset() + ParseIndexEntry(bytes).relative_offset <= offset;
  });
  if (!last.ok()) return last.status();
  if (!*last) return 0;
  ASSIGN_OR_RETURN(const auto bytes, segment_.index.Entry(**last));
  const IndexEntry entry = ParseIndexEntry(bytes);
  const auto position = static_cast<uint64_t>(entry.position);
  if (entry.position < 0 || position + kBatchHeaderBytes > segment_.size) return std::nullopt;
  ASSIGN_OR_RETURN(const auto header_bytes, file().ReadAt(position, kBatchHeaderBytes));
  if (header_bytes.size() < kBatchHeaderBytes) return std::nullopt;
  const BatchHeader header = ParseBatchHeader(header_bytes);
  if (!CheckBatchHeader(header).ok() ||
      header.last_offset() != base_offset() + entry.relative_offset) {
    return std::nullopt;
  }
  return position;
}

absl::StatusOr<uint64_t> SegmentView::Lookup(Offset offset) {
  const auto position = TryLookup(offset);
  if (!position.ok() && !IsReadFailure(position.status())) return position.status();
  if (position.ok() && *position) return **position;
  found_wrong_index_ = true;
  return 0;
}

absl::StatusOr<std::optional<ScannedBatch>> SegmentView::Find(Offset offset) {
  ASSIGN_OR_RETURN(const auto start, Lookup(offset));
  std::optional<Offset> expected;
  if (start == 0) expected = base_offset();
  BatchScanner scanner(file(), start, segment_.size, BatchScanner::Depth::kHeaders);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) {
      if (scanner.stop_reason().empty()) return std::nullopt;
      return DamageAt(scanner.position(), expected.value_or(offset), scanner.stop_reason());
    }
    const BatchHeader& header = batch->header;
    if (expected && header.base_offset != *expected) {
      return DamageAt(batch->position, *expected,
                      absl::StrCat("offset ", header.base_offset.value(), " follows, and ",
                                   expected->value(), " should"));
    }
    if (header.last_offset() >= offset) return batch;
    expected = header.next_offset();
  }
}

absl::StatusOr<Buffer> SegmentView::Read(Offset from, size_t max_bytes, Offset limit,
                                         bool at_least_one, const EpochCheck& has_right_epoch) {
  const std::optional<ScannedBatch>& known = segment_.known_batch;
  if (known && known->header.base_offset == from) {
    auto batches = ReadFrom(*known, max_bytes, limit, at_least_one, has_right_epoch);
    // The header on the disk may have been damaged since. The search below describes such damage.
    if (batches.ok() && !batches->empty()) return batches;
  }
  ASSIGN_OR_RETURN(const auto first, Find(from));
  if (!first && from >= next_offset()) return Buffer();
  // Find() checks no CRC. With such a header, each read would return neither records nor an error.
  if (!first)
    return DamageAt(segment_.size, from, "the batches end before the segment's last offset");
  if (first->header.next_offset() > next_offset()) {
    return DamageAt(first->position, first->header.base_offset,
                    "the batch has offsets after the end of the segment");
  }
  return ReadFrom(*first, max_bytes, limit, at_least_one, has_right_epoch);
}

absl::StatusOr<Buffer> SegmentView::ReadFrom(const ScannedBatch& first, size_t max_bytes,
                                             Offset limit, bool at_least_one,
                                             const EpochCheck& has_right_epoch) {
  const auto first_size = static_cast<size_t>(first.header.size_bytes());
  if (at_least_one) max_bytes = std::max(max_bytes, first_size);
  if (first.header.next_offset() > limit || first_size > max_bytes) return Buffer();
  const uint64_t start = first.position;
  // The header of the following batch saves the next read its search.
  const size_t length = std::max(first_size, BytesToRead(start, max_bytes)) + kBatchHeaderBytes;
  auto read = file().ReadSlice(start, std::min<uint64_t>(length, segment_.size - start));
  // The disk may be able to read the first batch, but not the ones after it.
  if (IsReadFailure(read.status())) read = file().ReadSlice(start, first_size);
  if (IsReadFailure(read.status())) {
    return DamageError({file().path(), start, first.header.base_offset, first.header.next_offset(),
                        std::string(read.status().message())});
  }
  if (!read.ok()) return read.status();
  ASSIGN_OR_RETURN(const size_t valid,
                   CheckBatches(first, read->view(), max_bytes, limit, has_right_epoch));
  return Buffer(read->Sub(0, valid));
}

// With large batches, most of `max_bytes` could belong to a batch that does not fit, and would be
// read twice. A batch that ends more than one interval after an index entry is followed by an
// entry.
size_t SegmentView::BytesToRead(uint64_t start, size_t max_bytes) const {
  if (max_bytes >= segment_.size - start) return segment_.size - start;
  const auto last = segment_.index.LastWhere([&](std::string_view bytes) {
    return static_cast<uint64_t>(ParseIndexEntry(bytes).position) <= start + max_bytes;
  });
  if (!last.ok() || !*last) return max_bytes;
  const auto entry = segment_.index.Entry(**last);
  if (!entry.ok()) return max_bytes;
  const auto position = static_cast<uint64_t>(ParseIndexEntry(*entry).position);
  if (position <= start) return max_bytes;
  return std::min<uint64_t>(
      max_bytes, position - start + static_cast<uint64_t>(segment_.index_interval_bytes));
}

absl::StatusOr<size_t> SegmentView::CheckBatches(const ScannedBatch& first, std::string_view bytes,
                                                 size_t max_bytes, Offset limit,
                                                 const EpochCheck& has_right_epoch) {
  following_batch_.reset();
  size_t valid = 0;
  Offset expected = first.header.base_offset;
  while (bytes.size() - valid >= kBatchHeaderBytes) {
    const BatchHeader header = ParseBatchHeader(bytes.substr(valid));
    std::string damage;
    if (header.base_offset != expected || !CheckBatchHeader(header).ok()) {
      damage = "the next bytes are not a valid batch, or the batch has the wrong offset";
    } else {
      const auto size = static_cast<size_t>(header.size_bytes());
      if (valid + size > std::min(bytes.size(), max_bytes) || header.next_offset() > limit) {
        following_batch_ = ScannedBatch{first.position + valid, header};
        break;
      }
      const uint32_t crc = ComputeBatchCrc(bytes.substr(valid, size));
      if (crc != header.crc) {
        damage = absl::StrFormat(
            "the batch at offset %d has the CRC %08x, but the CRC of its bytes is %08x",
            expected.value(), header.crc, crc);
      } else if (has_right_epoch && !has_right_epoch(header)) {
        damage = absl::StrCat("the batch at offset ", expected.value(),
                              " has the wrong leader epoch ", header.leader_epoch.value());
      } else {
        valid += size;
        expected = header.next_offset();
        continue;
      }
    }
    // Return the valid batches first. The next read starts at the damage and returns the error.
    if (valid > 0) break;
    return DamageError({file().path(), first.position, expected, header.next_offset(), damage});
  }
  return valid;
}

absl::StatusOr<std::optional<TimestampedOffset>> SegmentView::FindTimestamp(int64_t timestamp_ms,
                                                                            Offset from,
                                                                            Offset limit) {
  ASSIGN_OR_RETURN(const auto start, LookupTimestamp(timestamp_ms));
  ASSIGN_OR_RETURN(const auto first, Find(std::max(from, start)));
  if (!first) return std::nullopt;
  BatchScanner scanner(file(), first->position, segment_.size, BatchScanner::Depth::kHeaders);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) {
      if (scanner.stop_reason().empty()) return std::nullopt;
      return DamageAt(scanner.position(), first->header.base_offset, scanner.stop_reason());
    }
    const BatchHeader& header = batch->header;
    if (header.base_offset >= limit) return std::nullopt;
    // A marker has the time of its commit, which may be far later than that of the next records.
    if (header.max_timestamp_ms < timestamp_ms || header.is_control()) continue;
    const auto found = FindTimestampIn(*batch, timestamp_ms, from, limit);
    if (!found.ok() || *found) return found;
  }
}

// Returns the offset at which a search for `timestamp_ms` can start. This is the batch of the last
// time index entry up to `timestamp_ms`. All records before that batch are earlier than
// `timestamp_ms`.
absl::StatusOr<std::optional<Offset>> SegmentView::TryLookupTimestamp(int64_t timestamp_ms) {
  const auto last = segment_.time_index.LastWhere([&](std::string_view bytes) {
    return ParseTimeIndexEntry(bytes).timestamp_ms <= timestamp_ms;
  });
  if (!last.ok()) return last.status();
  if (!*last) return base_offset();
  ASSIGN_OR_RETURN(const auto bytes, segment_.time_index.Entry(**last));
  const TimeIndexEntry entry = ParseTimeIndexEntry(bytes);
  const Offset offset = base_offset() + entry.relative_offset;
  if (offset < base_offset() || offset >= next_offset()) return std::nullopt;
  ASSIGN_OR_RETURN(const auto batch, Find(offset));
  const bool is_right = batch && batch->header.last_offset() == offset &&
                        batch->header.max_timestamp_ms == entry.timestamp_ms;
  return is_right ? std::optional(batch->header.base_offset) : std::nullopt;
}

absl::StatusOr<Offset> SegmentView::LookupTimestamp(int64_t timestamp_ms) {
  const auto offset = TryLookupTimestamp(timestamp_ms);
  if (!offset.ok() && !IsReadFailure(offset.status())) return offset.status();
  if (offset.ok() && *offset) return **offset;
  found_wrong_index_ = true;
  return base_offset();
}

absl::StatusOr<std::optional<TimestampedOffset>> SegmentView::FindTimestampIn(
    const ScannedBatch& batch, int64_t timestamp_ms, Offset from, Offset limit) const {
  const BatchHeader& header = batch.header;
  auto bytes = file().ReadAt(batch.position, static_cast<size_t>(header.size_bytes()));
  if (IsReadFailure(bytes.status())) {
    return DamageError({file().path(), batch.position, header.base_offset, header.next_offset(),
                        std::string(bytes.status().message())});
  }
  if (!bytes.ok()) return bytes.status();
  const Buffer buffer(*std::move(bytes));
  if (const auto checked = CheckBatch(buffer); !checked.ok()) {
    return DamageError({file().path(), batch.position, header.base_offset, header.next_offset(),
                        std::string(checked.status().message())});
  }
  return FindTimestampInBatch(buffer, timestamp_ms, from, limit, file().path());
}

absl::Status SegmentView::VisitHeaders(Offset from,
                                       const std::function<void(const BatchHeader&)>& visit) {
  if (from >= next_offset()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto first, Find(from));
  if (!first) return absl::OkStatus();
  BatchScanner scanner(file(), first->position, segment_.size, BatchScanner::Depth::kHeaders);
  Offset expected = first->header.base_offset;
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) {
      if (scanner.stop_reason().empty()) return absl::OkStatus();
      return DamageAt(scanner.position(), expected, scanner.stop_reason());
    }
    // No CRC covers the base offset. After a huge one, the caller would ignore all later batches.
    if (batch->header.base_offset != expected || batch->header.next_offset() > next_offset())
      return DamageAt(batch->position, expected, "the batch has the wrong offsets");
    visit(batch->header);
    expected = batch->header.next_offset();
  }
}

}  // namespace conclave::log
