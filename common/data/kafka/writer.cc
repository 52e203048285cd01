#include "common/data/kafka/writer.h"

#include <bit>
#include <utility>

namespace conclave::kafka {

Writer::Writer(bool flexible) : flexible_(flexible) {}
Writer::~Writer() = default;

template <typename T>
void Writer::BigEndian(T value) {
  char bytes[sizeof(T)];
  for (size_t i = 0; i < sizeof(T); ++i) {
    bytes[i] = static_cast<char>(static_cast<uint64_t>(value) >> (8 * (sizeof(T) - 1 - i)));
  }
  copied_.append(bytes, sizeof(T));
}

void Writer::Varint(uint32_t value) {
  for (; value >= 0x80; value >>= 7) copied_.push_back(static_cast<char>(value | 0x80));
  copied_.push_back(static_cast<char>(value));
}

template <typename T>
void Writer::Length(int64_t length) {
  if (flexible_) {
    Varint(static_cast<uint32_t>(length + 1));
  } else {
    BigEndian(static_cast<T>(length));
  }
}

void Writer::Append(const Buffer& bytes) {
  for (const Slice& slice : bytes.slices()) {
    if (slice.size() < kMinSharedSlice) {
      copied_.append(slice.view());
    } else {
      shared_.push_back({copied_.size(), slice});
    }
  }
}

void Writer::Fixed(bool value) { BigEndian<int8_t>(value ? 1 : 0); }
void Writer::Fixed(int8_t value) { BigEndian(value); }
void Writer::Fixed(int16_t value) { BigEndian(value); }
void Writer::Fixed(uint16_t value) { BigEndian(value); }
void Writer::Fixed(int32_t value) { BigEndian(value); }
void Writer::Fixed(int64_t value) { BigEndian(value); }

void Writer::Fixed(double value) { BigEndian(std::bit_cast<int64_t>(value)); }
void Writer::Fixed(ErrorCode value) { BigEndian(static_cast<int16_t>(value)); }
void Writer::Fixed(const TopicId& value) { copied_.append(value.ToBytes()); }
void Writer::Fixed(const DirectoryId& value) { copied_.append(value.ToBytes()); }

void Writer::String(std::string_view value) {
  value = value.substr(0, INT16_MAX);
  Length<int16_t>(value.size());
  copied_.append(value);
}

void Writer::NullableString(bool allow_null, const std::optional<std::string>& value) {
  if (value) return String(*value);
  Length<int16_t>(allow_null ? -1 : 0);
}

void Writer::Bytes(std::string_view value) {
  Length<int32_t>(value.size());
  copied_.append(value);
}

void Writer::NullableBytes(bool allow_null, const std::optional<std::string>& value) {
  if (value) return Bytes(*value);
  Length<int32_t>(allow_null ? -1 : 0);
}

void Writer::Records(const Buffer& value) {
  Length<int32_t>(value.size());
  Append(value);
}

void Writer::ArrayLength(size_t length) { Length<int32_t>(length); }
void Writer::AbsentArray(bool allow_null) { Length<int32_t>(allow_null ? -1 : 0); }

void Writer::StructIsPresent(bool present) { BigEndian<int8_t>(present ? 1 : -1); }

void Writer::TagCount(uint32_t count) {
  if (flexible_) Varint(count);
}

void Writer::Tag(uint32_t tag, Writer&& value) {
  const Buffer bytes = std::move(value).Finish();
  Varint(tag);
  Varint(static_cast<uint32_t>(bytes.size()));
  Append(bytes);
}

Buffer Writer::Finish() && {
  const Slice copied = Slice::FromString(std::move(copied_));
  Buffer result;
  size_t position = 0;
  for (SharedSlice& shared : shared_) {
    result.Append(copied.Sub(position, shared.position - position));
    result.Append(std::move(shared.slice));
    position = shared.position;
  }
  result.Append(copied.Sub(position, copied.size() - position));
  return result;
}

}  // namespace conclave::kafka
