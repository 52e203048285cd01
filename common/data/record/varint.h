#ifndef CONCLAVE_COMMON_DATA_RECORD_VARINT_H_
#define CONCLAVE_COMMON_DATA_RECORD_VARINT_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

// Zigzag varints: the encoding of integers inside records. Numbers close to 0 need few bytes,
// whether they are positive or negative.
namespace conclave {

inline constexpr size_t kMaxVarintBytes = 10;

namespace varint_internal {

inline uint64_t ZigZag(int64_t value) {
  return (static_cast<uint64_t>(value) << 1) ^ static_cast<uint64_t>(value >> 63);
}

}  // namespace varint_internal

// Decodes a zigzag-encoded number: 0, 1, 2 and 3 become 0, -1, 1 and -2.
inline int64_t UnZigZag(uint64_t bits) {
  return static_cast<int64_t>((bits >> 1) ^ (~(bits & 1) + 1));
}

// Returns the encoded length of `value` in bytes.
inline size_t VarintBytes(int64_t value) {
  return (static_cast<size_t>(std::bit_width(varint_internal::ZigZag(value) | 1)) + 6) / 7;
}

// Writes `value` to `out`, which must have enough room. Returns the position after it.
inline char* WriteVarint(char* out, int64_t value) {
  uint64_t bits = varint_internal::ZigZag(value);
  for (; bits >= 0x80; bits >>= 7) *out++ = static_cast<char>(bits | 0x80);
  *out++ = static_cast<char>(bits);
  return out;
}

void AppendVarint(std::string& out, int64_t value);

// Reads a varint and removes it from the front of `in`. Returns false if it is incomplete or does
// not fit into 64 bits; `in` is then undefined.
bool TakeVarint(std::string_view& in, int64_t& value);

// Reads a varint that must fit into 32 bits.
bool TakeVarint(std::string_view& in, int32_t& value);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_VARINT_H_
