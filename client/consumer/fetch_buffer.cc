#include "client/consumer/fetch_buffer.h"

#include <algorithm>

#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"

namespace conclave::client {

void FetchBuffer::Reset(Offset position) {
  position_ = position;
  fetch_offset_ = position;
  batches_.clear();
  bytes_ = 0;
  reader_.reset();
}

absl::Status FetchBuffer::Append(const Buffer& batches, Offset next_offset) {
  ASSIGN_OR_RETURN(const auto run, CheckBatchRun(batches));
  for (const PlacedBatch& placed : run) {
    // Skips batches that the broker sent twice.
    if (placed.header.next_offset() <= fetch_offset_) continue;
    const auto size = static_cast<size_t>(placed.header.size_bytes());
    batches_.push_back({batches.Sub(placed.position, size), placed.header});
    bytes_ += size;
    fetch_offset_ = placed.header.next_offset();
  }
  if (next_offset > fetch_offset_) fetch_offset_ = next_offset;
  return absl::OkStatus();
}

void FetchBuffer::Advance(Offset to, Taken& taken) {
  if (to <= position_) return;
  if (!taken.holes.empty() && taken.holes.back().second == position_) {
    taken.holes.back().second = to;
  } else {
    taken.holes.emplace_back(position_, to);
  }
  position_ = to;
}

void FetchBuffer::Take(size_t max, Taken& taken) {
  // Small compressed batches can need much memory, so a call returns early after this many bytes.
  constexpr size_t kEnoughBytes = size_t{64} << 20;
  size_t memory = 0;
  size_t count = 0;
  while (!batches_.empty() && count < max) {
    const Fetched& front = batches_.front();
    // Offsets without records inside a batch are no holes, because compaction has removed them.
    Advance(front.header.base_offset, taken);
    bool over = front.header.is_control();
    absl::Status malformed;
    if (!over && reader_ == nullptr) {
      auto opened = BatchReader::Open(front.bytes);
      malformed = opened.status();
      if (opened.ok()) reader_ = std::make_shared<BatchReader>(*std::move(opened));
    }
    bool used = false;
    RecordView record;
    while (!over && malformed.ok() && count < max) {
      const auto more = reader_->Next(record);
      malformed = more.status();
      if (!more.ok()) break;
      if (!*more) {
        over = true;
      } else if (record.offset >= position_) {
        taken.records.push_back(record);
        position_ = record.offset + 1;
        ++count;
        memory += record.headers.size() * sizeof(HeaderView);
        if (memory >= kEnoughBytes) max = count;
        used = true;
      }
    }
    if (used) {
      taken.keep.push_back(reader_);
      memory += reader_->unpacked_bytes();
      if (memory >= kEnoughBytes) max = count;
    }
    if (!malformed.ok()) {
      if (count == 0) taken.unreadable = {position_, front.header.next_offset(), malformed};
      return;
    }
    if (!over) return;
    position_ = std::max(position_, front.header.next_offset());
    bytes_ -= front.bytes.size();
    reader_.reset();
    batches_.pop_front();
  }
  if (batches_.empty()) Advance(fetch_offset_, taken);
}

}  // namespace conclave::client
