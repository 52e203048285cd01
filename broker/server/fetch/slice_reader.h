#ifndef CONCLAVE_BROKER_SERVER_FETCH_SLICE_READER_H_
#define CONCLAVE_BROKER_SERVER_FETCH_SLICE_READER_H_

#include <algorithm>
#include <string_view>

#include "common/base/buffer/buffer.h"
#include "common/base/types/strong_int.h"
#include "common/data/record/batch_header.h"

namespace conclave::broker {

// Reads whole batches from their start. Buffer::Sub() would search all slices for each batch, and a
// read from memory can have thousands of both.
class SliceReader {
 public:
  explicit SliceReader(const Buffer& batches) : slice_(batches.slices().data()) {}

  // Calls `take` with the slice, the position and the size of each piece of the next `bytes`.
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

  // Returns the header of the next batch.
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

#endif  // CONCLAVE_BROKER_SERVER_FETCH_SLICE_READER_H_
