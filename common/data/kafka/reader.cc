#include "common/data/kafka/reader.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/budget/request_weight.h"

namespace conclave::kafka {

Reader::Reader(Buffer bytes, size_t memory_budget)
    : bytes_(std::move(bytes)), remaining_(bytes_.size()), memory_budget_(memory_budget) {}

void Reader::Fail(const char* field, std::string_view problem) {
  if (ok()) error_ = absl::StrCat("the field ", field, " ", std::string(problem));
  remaining_ = 0;
}

bool Reader::Require(const char* field, size_t size) {
  if (!ok()) return false;
  if (size <= remaining_) return true;
  Fail(field, absl::StrCat("needs at least ", size, " bytes, but only ", remaining_, " remain"));
  return false;
}

bool Reader::Charge(const char* field, size_t memory) {
  if (memory > memory_budget_ - memory_used_) {
    Fail(field, absl::StrCat("makes the decoded message larger than the limit of ", memory_budget_,
                             " bytes of memory; send smaller messages"));
    return false;
  }
  memory_used_ += memory;
  return true;
}

std::string_view Reader::NextPiece(size_t limit) {
  if (offset_ == bytes_.slices()[slice_].size()) {
    ++slice_;
    offset_ = 0;
  }
  const Slice& slice = bytes_.slices()[slice_];
  const std::string_view piece(slice.data() + offset_, std::min(limit, slice.size() - offset_));
  offset_ += piece.size();
  remaining_ -= piece.size();
  return piece;
}

void Reader::Copy(const char* field, size_t size, char* out) {
  if (!Require(field, size)) return;
  for (size_t done = 0; done < size;) {
    const std::string_view piece = NextPiece(size - done);
    std::memcpy(out + done, piece.data(), piece.size());
    done += piece.size();
  }
}

template <typename T>
T Reader::BigEndian(const char* field) {
  char bytes[sizeof(T)] = {};
  Copy(field, sizeof(T), bytes);
  uint64_t value = 0;
  for (const char byte : bytes) value = value << 8 | static_cast<uint8_t>(byte);
  return static_cast<T>(value);
}

template <typename Id>
Id Reader::ReadId(const char* field) {
  typename Id::Bytes bytes{};
  Copy(field, bytes.size(), reinterpret_cast<char*>(bytes.data()));
  return Id(bytes);
}

uint32_t Reader::Varint(const char* field) {
  uint64_t value = 0;
  for (int shift = 0; shift < 35; shift += 7) {
    const uint8_t byte = BigEndian<uint8_t>(field);
    value |= static_cast<uint64_t>(byte & 0x7f) << shift;
    if (value > UINT32_MAX) break;
    if (byte < 0x80) return ok() ? static_cast<uint32_t>(value) : 0;
  }
  Fail(field, "has a varint of more than 32 bits");
  return 0;
}

template <typename T>
std::optional<size_t> Reader::Length(const char* field, bool allow_null) {
  const int64_t length = flexible_ ? int64_t{Varint(field)} - 1 : BigEndian<T>(field);
  if (!ok()) return 0;
  // Kafka takes every negative length for null.
  if (length >= 0) return Require(field, length) ? length : 0;
  if (allow_null) return std::nullopt;
  Fail(field, "is null, which this version does not allow");
  return 0;
}

std::optional<size_t> Reader::StringLength(const char* field, bool allow_null) {
  const std::optional<size_t> length = Length<int16_t>(field, allow_null);
  if (length.value_or(0) <= INT16_MAX) return length;
  Fail(field, absl::StrCat("has ", *length, " bytes, but a string can have at most ", INT16_MAX));
  return 0;
}

std::optional<size_t> Reader::ArrayLength(const char* field, bool allow_null, size_t element_size) {
  // Each element has at least one byte, so the check of Length() applies to arrays, too.
  const std::optional<size_t> length = Length<int32_t>(field, allow_null);
  if (length && !Charge(field, *length * element_size)) return 0;
  has_read_array_ = true;
  weight_ += length.value_or(0) * WeightOfItem(std::max(last_name_bytes_, outer_name_bytes_));
  return length;
}

std::string Reader::Text(const char* field, size_t size) {
  std::string text(Charge(field, size) ? size : 0, '\0');
  Copy(field, text.size(), text.data());
  weight_ += WeightOfText(text.size());
  return text;
}

std::string Reader::Name(const char* field, size_t size) {
  std::string name = Text(field, size);
  // In a native request, three bytes replace each byte that is not valid UTF-8.
  const auto growth = 2 * static_cast<size_t>(std::ranges::count_if(
                              name, [](char byte) { return (byte & 0x80) != 0; }));
  weight_ += WeightOfText(growth);
  last_name_bytes_ = name.size() + growth;
  if (!has_read_array_) outer_name_bytes_ = std::max(outer_name_bytes_, last_name_bytes_);
  return name;
}

void Reader::Fixed(const char* field, bool& value) { value = BigEndian<int8_t>(field) != 0; }
void Reader::Fixed(const char* field, int8_t& value) { value = BigEndian<int8_t>(field); }
void Reader::Fixed(const char* field, int16_t& value) { value = BigEndian<int16_t>(field); }
void Reader::Fixed(const char* field, uint16_t& value) { value = BigEndian<uint16_t>(field); }
void Reader::Fixed(const char* field, int32_t& value) { value = BigEndian<int32_t>(field); }
void Reader::Fixed(const char* field, int64_t& value) { value = BigEndian<int64_t>(field); }

void Reader::Fixed(const char* field, double& value) {
  value = std::bit_cast<double>(BigEndian<int64_t>(field));
}
void Reader::Fixed(const char* field, ErrorCode& value) {
  value = ErrorCode{BigEndian<int16_t>(field)};
}
void Reader::Fixed(const char* field, TopicId& value) { value = ReadId<TopicId>(field); }
void Reader::Fixed(const char* field, DirectoryId& value) { value = ReadId<DirectoryId>(field); }

void Reader::String(const char* field, std::string& value) {
  value = Name(field, *StringLength(field, /*allow_null=*/false));
}

void Reader::NullableString(const char* field, bool allow_null, std::optional<std::string>& value) {
  value.reset();
  if (const auto length = StringLength(field, allow_null)) value = Name(field, *length);
}

void Reader::Bytes(const char* field, std::string& value) {
  value = Text(field, *Length<int32_t>(field, /*allow_null=*/false));
}

void Reader::NullableBytes(const char* field, bool allow_null, std::optional<std::string>& value) {
  value.reset();
  if (const auto length = Length<int32_t>(field, allow_null)) value = Text(field, *length);
}

void Reader::Records(const char* field, Buffer& value) {
  value = Buffer();
  const size_t size = Length<int32_t>(field, /*allow_null=*/true).value_or(0);
  while (value.size() < size && Charge(field, sizeof(Slice))) {
    const std::string_view piece = NextPiece(size - value.size());
    value.Append(Slice(bytes_.slices()[slice_].owner(), piece.data(), piece.size()));
  }
}

bool Reader::StructIsPresent(const char* field) { return BigEndian<int8_t>(field) >= 0 && ok(); }

Reader::Tags Reader::BeginTags(const char* field) {
  const uint32_t count = flexible_ ? Varint(field) : 0;
  return {.field = field, .fields_left = count, .remaining_at_end = remaining_};
}

bool Reader::NextTag(Tags& tags) {
  if (!ok()) return false;
  if (remaining_ < tags.remaining_at_end) {
    Fail(tags.field, absl::StrCat("has a value for tag ", tags.number, " that exceeds its size"));
    return false;
  }
  while (remaining_ > tags.remaining_at_end) NextPiece(remaining_ - tags.remaining_at_end);
  if (tags.fields_left == 0) return false;
  --tags.fields_left;
  tags.number = Varint(tags.field);
  const uint32_t size = Varint(tags.field);
  if (!Require(tags.field, size)) return false;
  tags.remaining_at_end = remaining_ - size;
  return true;
}

void Reader::SkipTags(const char* field) {
  Tags tags = BeginTags(field);
  while (NextTag(tags)) continue;
}

}  // namespace conclave::kafka
