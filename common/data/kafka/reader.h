#ifndef CONCLAVE_COMMON_DATA_KAFKA_READER_H_
#define CONCLAVE_COMMON_DATA_KAFKA_READER_H_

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

// Reads the types of Kafka's protocol from untrusted bytes. Callers construct it and pass it to the
// functions in frame.h; the generated code calls its methods. Not thread-safe.
//
// The reader keeps the first error. After an error, all methods read zeros and empty values, so the
// caller needs to check ok() only once. The parameter `field` names the field in that error.
class Reader {
 public:
  static constexpr size_t kDefaultMemoryBudget = size_t{64} << 20;

  // The state of a loop over the tagged fields of a struct.
  struct Tags {
    const char* field;
    uint32_t fields_left = 0;
    // The tag of the current field, and the value of remaining() at its end.
    uint32_t number = 0;
    size_t remaining_at_end = 0;
  };

  // `memory_budget` limits the bytes of all decoded arrays and strings together, because one byte
  // on the network can become a large struct. Records share the memory of `bytes` and do not count.
  explicit Reader(Buffer bytes, size_t memory_budget = kDefaultMemoryBudget);

  // Chooses the encoding of flexible versions (KIP-482) for what is read next.
  void set_flexible(bool flexible) { flexible_ = flexible; }

  size_t remaining() const { return remaining_; }
  // The estimated memory, in bytes, to process the fields read so far, excluding records; see
  // common/base/budget/request_weight.h.
  size_t weight() const { return weight_; }
  bool ok() const { return error_.empty(); }
  const std::string& error() const { return error_; }

  void Fixed(const char* field, bool& value);
  void Fixed(const char* field, int8_t& value);
  void Fixed(const char* field, int16_t& value);
  void Fixed(const char* field, uint16_t& value);
  void Fixed(const char* field, int32_t& value);
  void Fixed(const char* field, int64_t& value);
  void Fixed(const char* field, double& value);
  void Fixed(const char* field, ErrorCode& value);
  void Fixed(const char* field, TopicId& value);
  void Fixed(const char* field, DirectoryId& value);

  // These methods read a string or a byte array. Null is an error unless `allow_null` is true. The
  // reader does not check that strings are UTF-8.
  void String(const char* field, std::string& value);
  void NullableString(const char* field, bool allow_null, std::optional<std::string>& value);
  void Bytes(const char* field, std::string& value);
  void NullableBytes(const char* field, bool allow_null, std::optional<std::string>& value);

  // Reads records without copying them. Null becomes an empty buffer.
  void Records(const char* field, Buffer& value);

  // Reads the length of an array, and returns `array` with that many default elements. The caller
  // reads the elements next.
  template <typename T>
  std::vector<T>& Array(const char* field, std::vector<T>& array) {
    std::vector<T>(ArrayLength(field, /*allow_null=*/false, sizeof(T)).value_or(0)).swap(array);
    return array;
  }

  // Reads the length of a nullable array, and fills `array` with that many default elements.
  // Returns false if the array is null.
  template <typename T>
  bool NullableArray(const char* field, bool allow_null, std::optional<std::vector<T>>& array) {
    const std::optional<size_t> length = ArrayLength(field, allow_null, sizeof(T));
    array.reset();
    if (length) array.emplace(*length);
    return length.has_value();
  }

  // Reads the marker byte of a nullable struct. Returns false if the struct is null.
  bool StructIsPresent(const char* field);

  // These read the tagged fields at the end of a struct; only flexible versions have any. After
  // NextTag() has returned true, the caller may read the field's value. The next call skips the
  // bytes of the field that the caller has not read.
  Tags BeginTags(const char* field);
  bool NextTag(Tags& tags);
  void SkipTags(const char* field);

 private:
  void Fail(const char* field, std::string_view problem);
  // Require() checks that `size` input bytes remain. Charge() takes `memory` bytes from the memory
  // budget. Both return false on failure.
  bool Require(const char* field, size_t size);
  bool Charge(const char* field, size_t memory);

  // Returns and consumes between 1 and `limit` bytes of the current slice. Bytes must remain.
  std::string_view NextPiece(size_t limit);
  void Copy(const char* field, size_t size, char* out);
  template <typename T>
  T BigEndian(const char* field);
  template <typename Id>
  Id ReadId(const char* field);
  uint32_t Varint(const char* field);

  // Reads a length prefix: a varint in flexible versions, otherwise an integer of type `T`. Returns
  // nullopt for null. The result is at most remaining().
  template <typename T>
  std::optional<size_t> Length(const char* field, bool allow_null);
  std::optional<size_t> StringLength(const char* field, bool allow_null);
  std::optional<size_t> ArrayLength(const char* field, bool allow_null, size_t element_size);
  std::string Text(const char* field, size_t size);
  // Reads a string, such as a topic name, and remembers its size for the memory estimate in
  // weight(). The response may repeat the string for each element of a later array.
  std::string Name(const char* field, size_t size);

  Buffer bytes_;
  // The position of the next byte: the index of a slice, and the offset in that slice.
  size_t slice_ = 0;
  size_t offset_ = 0;
  size_t remaining_;
  size_t memory_budget_;
  size_t memory_used_ = 0;
  size_t weight_ = 0;
  // The size of the last string that was read.
  size_t last_name_bytes_ = 0;
  // The size of the longest string before the first array.
  size_t outer_name_bytes_ = 0;
  bool has_read_array_ = false;
  bool flexible_ = false;
  std::string error_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_READER_H_
