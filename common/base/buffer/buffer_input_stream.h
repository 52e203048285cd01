#ifndef CONCLAVE_COMMON_BASE_BUFFER_BUFFER_INPUT_STREAM_H_
#define CONCLAVE_COMMON_BASE_BUFFER_BUFFER_INPUT_STREAM_H_

#include <glog/logging.h>
#include <google/protobuf/io/zero_copy_stream.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>

#include "common/base/buffer/buffer.h"

namespace conclave {

// Lets Protobuf read a buffer, which must outlive the stream. Not thread-safe.
class BufferInputStream : public google::protobuf::io::ZeroCopyInputStream {
 public:
  explicit BufferInputStream(const Buffer& buffer) : buffer_(buffer) {}

  bool Next(const void** data, int* size) override {
    if (slice_ == buffer_.slices().size()) return false;
    const Slice& slice = buffer_.slices()[slice_++];
    CHECK_LE(slice.size(), static_cast<size_t>(std::numeric_limits<int>::max()));
    *data = slice.data() + offset_;
    *size = static_cast<int>(slice.size() - offset_);
    read_ += *size;
    offset_ = 0;
    return true;
  }

  void BackUp(int count) override {
    --slice_;
    offset_ = buffer_.slices()[slice_].size() - static_cast<size_t>(count);
    read_ -= count;
  }

  bool Skip(int count) override {
    while (count > 0) {
      const void* data;
      int size;
      if (!Next(&data, &size)) return false;
      if (size > count) BackUp(size - count);
      count -= std::min(size, count);
    }
    return true;
  }

  int64_t ByteCount() const override { return read_; }

 private:
  const Buffer& buffer_;
  size_t slice_ = 0;
  size_t offset_ = 0;
  int64_t read_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUFFER_BUFFER_INPUT_STREAM_H_
