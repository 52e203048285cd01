#ifndef CONCLAVE_BROKER_SERVER_FETCH_BUFFER_BATCH_READER_H_
#define CONCLAVE_BROKER_SERVER_FETCH_BUFFER_BATCH_READER_H_

#include <algorithm>
#include <string_view>

#include "common/base/buffer/buffer.h"
#include "common/base/types/strong_int.h"
#include "common/data/record/batch_header.h"

namespace conclave::broker {

// Reads the batches of a Buffer sequentially. Buffer::Sub() would search all slices for each batch,
// and a read from memory can have thousands of slices and batches.
class BufferBatchReader {
 public:
  explicit BufferBatchReader(const Buffer& batches) : slice_(batches.slices().data()) {}

  // Consumes the next `bytes` bytes. Calls `take(slice, position, size)` for each contiguous piece
  // of them.
  template <class Take>
  void Read(size_t bytes, Take take) {
    while (bytes > 0) {
      const size_t size = std::min(bytes, slice_->size() - at_);
      take(*slice_, at_, size);
      bytes -= size;
      at_ += size;
      if (at_ < slice_->size()) continue;
      ++slice_;
      at_ = 0;
    }
  }

  // Skips the next batch, and returns its header.
  BatchHeader SkipBatch() {
    char bytes[kBatchHeaderBytes];
    char* end = bytes;
    Read(sizeof bytes, [&](const Slice& slice, size_t at, size_t size) {
      end = std::copy_n(slice.data() + at, size, end);
    });
    const BatchHeader header = ParseBatchHeader(std::string_view(bytes, sizeof bytes));
    Read(static_cast<size_t>(header.size_bytes()) - sizeof bytes,
         [](const Slice&, size_t, size_t) {});
    return header;
  }

 private:
  const Slice* slice_;
  size_t at_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_BUFFER_BATCH_READER_H_
