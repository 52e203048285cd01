#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "broker/log/segment.h"
#include "broker/log/segment_index.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/record/batch_check.h"
#include "common/record/batch_reader.h"
#include "common/record/record_view.h"

namespace conclave::log {
namespace {

// The maximum size to which a search by timestamp decompresses a batch. The search runs on the
// thread that serves the partition. The limit equals the size of the largest possible uncompressed
// batch.
constexpr size_t kMaxUnpackedForTimestampSearch = size_t{32} << 20;

}  // namespace

absl::Status Segment::DamageAt(uint64_t position, Offset first_missing,
                               const std::string& what) const {
  return DamageError({path(), position, first_missing, next_offset_, what});
}

absl::StatusOr<std::optional<uint64_t>> Segment::TryLookup(Offset offset) {
  const auto last = index_->LastWhere([&](std::string_view bytes) {
    return base_offset_ + ParseIndexEntry(bytes).relative_offset <= offset;
  });
  if (!last.ok()) return last.status();
  if (!*last) return 0;
  ASSIGN_OR_RETURN(const auto bytes, index_->Entry(**last));
  const IndexEntry entry = ParseIndexEntry(bytes);
  const auto position = static_cast<uint64_t>(entry.position);
  if (entry.position < 0 || position + kBatchHeaderBytes > log_->size()) return std::nullopt;
  ASSIGN_OR_RETURN(const auto header_bytes, log_->ReadAt(position, kBatchHeaderBytes));
  if (header_bytes.size() < kBatchHeaderBytes) return std::nullopt;
  const BatchHeader header = ParseBatchHeader(header_bytes);
  if (!CheckBatchHeader(header).ok() ||
      header.last_offset() != base_offset_ + entry.relative_offset) {
    return std::nullopt;
  }
  return position;
}

// Rebuilds the indexes after a wrong entry. Either the entry or the batch is damaged. The other
// members keep their values, because a rebuild that stops at a damaged batch would not see the
// batches after it.
absl::Status Segment::RepairIndexes() {
  const Offset next = next_offset_;
  const LeaderEpoch epoch = last_epoch_;
  const auto timestamp = max_timestamp_;
  const Offset timestamp_offset = max_timestamp_offset_;
  absl::Status status = RebuildIndexes();
  unsound_.clear();
  next_offset_ = next;
  last_epoch_ = epoch;
  max_timestamp_ = timestamp;
  max_timestamp_offset_ = timestamp_offset;
  return status;
}

absl::StatusOr<uint64_t> Segment::Lookup(Offset offset) {
  const auto position = TryLookup(offset);
  if (!position.ok() && !IsReadFailure(position.status())) return position.status();
  if (position.ok() && *position) return **position;
  LOG(WARNING) << "the index of " << path() << " has a wrong entry for offset " << offset.value();
  RETURN_IF_ERROR(RepairIndexes());
  const auto again = TryLookup(offset);
  if (!again.ok() && !IsReadFailure(again.status())) return again.status();
  return again.ok() ? again->value_or(0) : 0;
}

absl::StatusOr<std::optional<ScannedBatch>> Segment::Find(Offset offset) {
  ASSIGN_OR_RETURN(const auto start, Lookup(offset));
  std::optional<Offset> expected;
  if (start == 0) expected = base_offset_;
  BatchScanner scanner(*log_, start, log_->size(), BatchScanner::Depth::kHeaders);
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

absl::StatusOr<Buffer> Segment::Read(Offset from, size_t max_bytes, Offset limit,
                                     bool at_least_one) {
  ASSIGN_OR_RETURN(const auto first, Find(from));
  if (!first || first->header.next_offset() > limit) return Buffer();
  const auto first_size = static_cast<size_t>(first->header.size_bytes());
  const size_t want = at_least_one ? std::max(max_bytes, first_size) : max_bytes;
  if (first_size > want) return Buffer();
  const uint64_t start = first->position;
  auto read = log_->ReadAt(start, std::min<uint64_t>(want, log_->size() - start));
  // The disk may be able to read the first batch, but not the ones after it.
  if (IsReadFailure(read.status())) read = log_->ReadAt(start, first_size);
  if (IsReadFailure(read.status())) {
    return DamageError({path(), start, first->header.base_offset, first->header.next_offset(),
                        std::string(read.status().message())});
  }
  if (!read.ok()) return read.status();
  const std::string_view bytes = *read;
  size_t good = 0;
  Offset expected = first->header.base_offset;
  while (bytes.size() - good >= kBatchHeaderBytes) {
    const BatchHeader header = ParseBatchHeader(bytes.substr(good));
    std::string damage;
    if (header.base_offset != expected || !CheckBatchHeader(header).ok()) {
      damage = "the next bytes are not a valid batch, or the batch has the wrong offset";
    } else {
      const auto size = static_cast<size_t>(header.size_bytes());
      if (size > bytes.size() - good || header.next_offset() > limit) break;
      const uint32_t crc = ComputeBatchCrc(bytes.substr(good, size));
      if (crc == header.crc) {
        good += size;
        expected = header.next_offset();
        continue;
      }
      damage = absl::StrFormat(
          "the batch at offset %d has the CRC %08x, but the CRC of its bytes is %08x",
          expected.value(), header.crc, crc);
    }
    // Return the valid batches first. The next read starts at the damage and returns the error.
    if (good > 0) break;
    return DamageError({path(), start, expected, header.next_offset(), damage});
  }
  return Buffer(Slice::FromString(*std::move(read)).Sub(0, good));
}

absl::StatusOr<std::optional<TimestampedOffset>> Segment::FindTimestamp(int64_t timestamp_ms,
                                                                        Offset from, Offset limit) {
  if (!max_timestamp_ || *max_timestamp_ < timestamp_ms) return std::nullopt;
  ASSIGN_OR_RETURN(const auto start, LookupTimestamp(timestamp_ms));
  ASSIGN_OR_RETURN(const auto first, Find(std::max(from, start)));
  if (!first) return std::nullopt;
  BatchScanner scanner(*log_, first->position, log_->size(), BatchScanner::Depth::kHeaders);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) {
      if (scanner.stop_reason().empty()) return std::nullopt;
      return DamageAt(scanner.position(), first->header.base_offset, scanner.stop_reason());
    }
    const BatchHeader& header = batch->header;
    if (header.base_offset >= limit) return std::nullopt;
    if (header.max_timestamp_ms < timestamp_ms) continue;
    const auto found = FindTimestampIn(*batch, timestamp_ms, from, limit);
    if (!found.ok() || *found) return found;
  }
}

// Returns the offset at which a search for `timestamp_ms` can start. This is the batch of the last
// time index entry up to `timestamp_ms`. All records before that batch are earlier than
// `timestamp_ms`.
absl::StatusOr<std::optional<Offset>> Segment::TryLookupTimestamp(int64_t timestamp_ms) {
  const auto last = time_index_->LastWhere([&](std::string_view bytes) {
    return ParseTimeIndexEntry(bytes).timestamp_ms <= timestamp_ms;
  });
  if (!last.ok()) return last.status();
  if (!*last) return base_offset_;
  ASSIGN_OR_RETURN(const auto bytes, time_index_->Entry(**last));
  const TimeIndexEntry entry = ParseTimeIndexEntry(bytes);
  const Offset offset = base_offset_ + entry.relative_offset;
  if (offset < base_offset_ || offset >= next_offset_) return std::nullopt;
  ASSIGN_OR_RETURN(const auto batch, Find(offset));
  const bool is_right = batch && batch->header.last_offset() == offset &&
                        batch->header.max_timestamp_ms == entry.timestamp_ms;
  return is_right ? std::optional(batch->header.base_offset) : std::nullopt;
}

absl::StatusOr<Offset> Segment::LookupTimestamp(int64_t timestamp_ms) {
  const auto offset = TryLookupTimestamp(timestamp_ms);
  if (!offset.ok() && !IsReadFailure(offset.status())) return offset.status();
  if (offset.ok() && *offset) return **offset;
  LOG(WARNING) << "the time index of " << path() << " has a wrong entry for timestamp "
               << timestamp_ms;
  RETURN_IF_ERROR(RepairIndexes());
  const auto again = TryLookupTimestamp(timestamp_ms);
  if (!again.ok() && !IsReadFailure(again.status())) return again.status();
  return again.ok() ? again->value_or(base_offset_) : base_offset_;
}

absl::StatusOr<std::optional<TimestampedOffset>> Segment::FindTimestampIn(const ScannedBatch& batch,
                                                                          int64_t timestamp_ms,
                                                                          Offset from,
                                                                          Offset limit) {
  const BatchHeader& header = batch.header;
  auto bytes = log_->ReadAt(batch.position, static_cast<size_t>(header.size_bytes()));
  if (IsReadFailure(bytes.status())) {
    return DamageError({path(), batch.position, header.base_offset, header.next_offset(),
                        std::string(bytes.status().message())});
  }
  if (!bytes.ok()) return bytes.status();
  const Buffer buffer(*std::move(bytes));
  if (const auto checked = CheckBatch(buffer); !checked.ok()) {
    return DamageError({path(), batch.position, header.base_offset, header.next_offset(),
                        std::string(checked.status().message())});
  }
  auto reader = BatchReader::Open(buffer, kMaxUnpackedForTimestampSearch);
  absl::Status status = reader.status();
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
  LOG(WARNING) << path() << ": " << status.message();
  const Offset offset = std::max(unread, from);
  if (offset >= std::min(limit, header.next_offset())) return std::nullopt;
  return TimestampedOffset{offset, header.max_timestamp_ms, header.leader_epoch};
}

absl::Status Segment::VisitHeaders(Offset from,
                                   const std::function<void(const BatchHeader&)>& visit) {
  if (from >= next_offset_) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto first, Find(from));
  if (!first) return absl::OkStatus();
  BatchScanner scanner(*log_, first->position, log_->size(), BatchScanner::Depth::kHeaders);
  Offset expected = first->header.base_offset;
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) {
      if (scanner.stop_reason().empty()) return absl::OkStatus();
      return DamageAt(scanner.position(), expected, scanner.stop_reason());
    }
    visit(batch->header);
    expected = batch->header.next_offset();
  }
}

absl::Status Segment::VisitBatchOf(Offset offset,
                                   const std::function<void(const BatchHeader&)>& visit) {
  ASSIGN_OR_RETURN(const auto batch, Find(offset));
  if (batch) visit(batch->header);
  return absl::OkStatus();
}

Offset Segment::EndOf(const Buffer& batches) {
  Offset end;
  for (size_t at = 0; at < batches.size();) {
    const auto header = ParseBatchHeader(batches, at);
    end = header->next_offset();
    at += static_cast<size_t>(header->size_bytes());
  }
  return end;
}

}  // namespace conclave::log
