#ifndef CONCLAVE_COMMON_DATA_KAFKA_WRITER_H_
#define CONCLAVE_COMMON_DATA_KAFKA_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/kafka/error_code.h"

namespace conclave::kafka {

// Writes the types of Kafka's protocol into a Buffer with few slices. The generated code and the
// functions in frame.h call it. No method fails. The caller must keep a message below 2 GiB, which
// is the limit of a frame. Not thread-safe.
class Writer {
 public:
  // The writer copies slices of records below this size, and shares all others.
  static constexpr size_t kMinSharedSlice = 1024;

  // `flexible` chooses the encoding of flexible versions (KIP-482).
  explicit Writer(bool flexible);
  ~Writer();

  void set_flexible(bool flexible) { flexible_ = flexible; }

  void Fixed(bool value);
  void Fixed(int8_t value);
  void Fixed(int16_t value);
  void Fixed(uint16_t value);
  void Fixed(int32_t value);
  void Fixed(int64_t value);
  void Fixed(double value);
  void Fixed(ErrorCode value);
  void Fixed(const TopicId& value);
  void Fixed(const DirectoryId& value);

  // These methods write a string or a byte array. A string is truncated after 32,767 bytes, the
  // limit of the protocol. An absent value is written as null if `allow_null` is true, and as empty
  // otherwise.
  void String(std::string_view value);
  void NullableString(bool allow_null, const std::optional<std::string>& value);
  void Bytes(std::string_view value);
  void NullableBytes(bool allow_null, const std::optional<std::string>& value);
  void Records(const Buffer& value);

  // Begins an array. The caller writes the elements next.
  void ArrayLength(size_t length);
  void AbsentArray(bool allow_null);

  // Writes the marker byte that says whether a nullable struct is null.
  void StructIsPresent(bool present);

  // Begins the tagged fields at the end of a struct; writes nothing unless the version is flexible.
  // The caller then calls Tag() `count` times, in ascending order of the tags.
  void TagCount(uint32_t count);
  void Tag(uint32_t tag, Writer&& value);

  // Returns all that has been written.
  Buffer Finish() &&;

 private:
  // Record bytes that are sent without copying. Finish() inserts them at `position` of `copied_`.
  struct SharedSlice {
    size_t position;
    Slice slice;
  };

  template <typename T>
  void BigEndian(T value);
  void Varint(uint32_t value);
  // Writes a length prefix: a varint in flexible versions, otherwise an integer of type `T`. -1
  // means null.
  template <typename T>
  void Length(int64_t length);
  void Append(const Buffer& bytes);

  bool flexible_;
  std::string copied_;
  std::vector<SharedSlice> shared_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_WRITER_H_
