#include "broker/bucket/tier_reader.h"

#include <algorithm>
#include <string>

#include "broker/bucket/format/extents.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/format/records_object.h"
#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/read_ahead.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_header.h"

namespace conclave::bucket {
namespace {

// A client that only samples some records must not cause many downloads.
constexpr uint64_t kFirstReadAheadBytes = uint64_t{2} << 20;
constexpr uint64_t kFullReadAheadBytes = uint64_t{32} << 20;

// Returns the batches of a chunk from the offset `from` on. If they are less than half of the
// chunk, it copies them, so that a slow client does not keep the whole chunk in memory.
log::LogRead TakeBatches(const Buffer& batches, Offset from, size_t max_bytes) {
  size_t begin = 0;
  size_t end = 0;
  while (const std::optional<BatchHeader> header = ParseBatchHeader(batches, end)) {
    const size_t size = static_cast<size_t>(header->size_bytes());
    if (end > begin && end + size - begin > max_bytes) break;
    end += size;
    if (header->next_offset() <= from) begin = end;
    from = std::max(from, header->next_offset());
  }
  const Buffer taken = batches.Sub(begin, end - begin);
  return {2 * taken.size() < batches.size() ? Buffer(taken.ToString()) : taken, from};
}

std::optional<log::TimestampedOffset> FindInBatches(const Buffer& batches, int64_t timestamp_ms,
                                                    Offset from, const std::string& key) {
  for (size_t at = 0; const std::optional<BatchHeader> header = ParseBatchHeader(batches, at);) {
    const size_t size = static_cast<size_t>(header->size_bytes());
    if (header->max_timestamp_ms >= timestamp_ms && !header->is_control() &&
        header->next_offset() > from) {
      if (const auto found = log::FindTimestampInBatch(batches.Sub(at, size), timestamp_ms, from,
                                                       header->next_offset(), key))
        return found;
    }
    at += size;
  }
  return std::nullopt;
}

}  // namespace

Future<absl::StatusOr<TierRead>> TierReader::Read(Offset from, size_t max_bytes) const {
  CO_ASSIGN_OR_RETURN(const auto path, co_await manifest_.PathTo(from));
  if (path.empty() ||
      from.value() < std::max(manifest_.pointer().log_start(), path.back().first_offset())) {
    co_return MakeError(v1::INVALID_REQUEST, "offset ", from.value(),
                        " is not in the tier, which has the offsets ",
                        manifest_.pointer().log_start(), " to ", manifest_.pointer().end());
  }
  CO_ASSIGN_OR_RETURN(const auto index,
                      co_await manifest_.cache().Load(manifest_.IndexPart(path.back())));
  const v1::TierChunk& description = *FirstEndingAfter(index->chunks(), from);
  Part<Chunk> part = manifest_.ChunkPart(path.back(), description);
  const uint64_t ahead = manifest_.cache().Has(part) ? kFullReadAheadBytes : kFirstReadAheadBytes;
  auto loading = manifest_.cache().Load(std::move(part));
  ReadAhead(manifest_, Offset(description.end_offset()), ahead);
  CO_ASSIGN_OR_RETURN(const auto chunk, co_await loading);
  co_return TierRead{TakeBatches(chunk->batches, from, max_bytes), chunk->aborted};
}

Future<TierReader::Found> TierReader::FindTimestamp(int64_t timestamp_ms) const {
  for (Offset from(manifest_.pointer().log_start());;) {
    CO_ASSIGN_OR_RETURN(const auto path, co_await manifest_.PathTo(from, timestamp_ms));
    if (path.empty()) co_return std::optional<log::TimestampedOffset>();
    if (path.back().height() == 0) {
      Found found = co_await FindInObject(path.back(), timestamp_ms, from);
      if (!found.ok() || found->has_value()) co_return found;
    }
    from = Offset(path.back().end_offset());
  }
}

// The greatest timestamp of the extents is usually the answer. If its record is below the log
// start, a binary search finds the greatest timestamp of the other records.
Future<TierReader::Found> TierReader::FindMaxTimestamp() const {
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest_.Root());
  int64_t greatest =
      root->extents().empty() ? kNoTimestamp : Summarize(root->extents()).max_timestamp_ms();
  std::optional<log::TimestampedOffset> best;
  // The greatest timestamp that was found so far.
  int64_t known = kNoTimestamp;
  for (int64_t tried = greatest; known < greatest; tried = greatest - (greatest - 1 - known) / 2) {
    CO_ASSIGN_OR_RETURN(const auto found, co_await FindTimestamp(tried));
    if (found) {
      best = found;
      known = std::clamp(found->timestamp_ms, tried, greatest);
    } else {
      greatest = tried - 1;
    }
  }
  co_return best;
}

Future<TierReader::Found> TierReader::FindInObject(v1::TierExtent extent, int64_t timestamp_ms,
                                                   Offset from) const {
  CO_ASSIGN_OR_RETURN(const auto index,
                      co_await manifest_.cache().Load(manifest_.IndexPart(extent)));
  for (const v1::TierChunk& description : index->chunks()) {
    if (description.end_offset() <= from.value() || description.max_timestamp_ms() < timestamp_ms)
      continue;
    CO_ASSIGN_OR_RETURN(const auto chunk,
                        co_await manifest_.cache().Load(manifest_.ChunkPart(extent, description)));
    const std::string key = KeyOf(manifest_.partition(), extent.contents().object());
    if (const auto found = FindInBatches(chunk->batches, timestamp_ms, from, key)) co_return found;
  }
  co_return std::optional<log::TimestampedOffset>();
}

}  // namespace conclave::bucket
