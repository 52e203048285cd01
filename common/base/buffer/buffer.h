#ifndef CONCLAVE_COMMON_BASE_BUFFER_BUFFER_H_
#define CONCLAVE_COMMON_BASE_BUFFER_BUFFER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace conclave {

// A piece of memory with shared ownership. Copies share the bytes, which must not change. Only the
// code that has just created or received them may use mutable_data(), before it passes the slice
// on.
class Slice {
 public:
  Slice() = default;
  // `owner` keeps the bytes [data, data + size) alive.
  Slice(std::shared_ptr<const void> owner, const char* data, size_t size)
      : owner_(std::move(owner)), data_(data), size_(size) {}

  static Slice FromString(std::string bytes);
  static Slice CopyOf(std::string_view bytes) { return FromString(std::string(bytes)); }

  const char* data() const { return data_; }
  size_t size() const { return size_; }
  std::string_view view() const { return {data_, size_}; }
  char* mutable_data() { return const_cast<char*>(data_); }
  const std::shared_ptr<const void>& owner() const { return owner_; }

  // Returns a part of the slice that shares its bytes. `offset + length` must not exceed size().
  Slice Sub(size_t offset, size_t length) const;

 private:
  std::shared_ptr<const void> owner_;
  const char* data_ = nullptr;
  size_t size_ = 0;
};

// A sequence of slices. Payloads pass from the network to the disk and back in this form, without
// being copied (docs/architecture.md, rule 4). A copy of a Buffer shares the bytes. Not
// thread-safe, but several threads may read the same bytes through different Buffers.
class Buffer {
 public:
  Buffer() = default;
  explicit Buffer(Slice slice) { Append(std::move(slice)); }
  explicit Buffer(std::string bytes) { Append(Slice::FromString(std::move(bytes))); }

  void Append(Slice slice);
  void Append(const Buffer& other);

  const std::vector<Slice>& slices() const { return slices_; }
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  // Returns the bytes [offset, offset + length) without copying them. The range must lie within the
  // buffer.
  Buffer Sub(size_t offset, size_t length) const;

  // Copies the bytes [offset, offset + length) to `out`. The range must lie within the buffer.
  void CopyTo(size_t offset, size_t length, char* out) const;

  // Returns a copy of all bytes in one string.
  std::string ToString() const;

 private:
  std::vector<Slice> slices_;
  size_t size_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUFFER_BUFFER_H_
