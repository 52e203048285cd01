#ifndef CONCLAVE_TOOLS_CLI_BENCH_BENCH_RECORDS_H_
#define CONCLAVE_TOOLS_CLI_BENCH_BENCH_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Records of a benchmark. A record is determined by the seed and its number, so that a reader can
// check its content.
namespace conclave::tools {

// The size of the smallest record in bytes: it contains only the seed, the number and a checksum.
inline constexpr size_t kBenchRecordMin = 20;

class BenchRecords {
 public:
  // `record_bytes`: the size of each value, at least kBenchRecordMin.
  BenchRecords(uint64_t seed, size_t record_bytes);

  // Returns the value of record `number`. It contains text from a block of 64 KiB, which fits into
  // a core's cache. Codecs with a larger window, such as zstd, find repetitions in it and compress
  // these records better than real ones.
  std::string Make(uint64_t number) const;
  // Writes the value of record `number` into `value`, and reuses the memory of that string.
  void MakeIn(std::string& value, uint64_t number) const;

  // Returns the number of the record that has this value, or nullopt if any bit differs from what
  // Make() returns.
  std::optional<uint64_t> Check(std::string_view value) const;
  // Returns the record number that is stored in `value`, without checking the remaining bytes;
  // nullopt if the seed or the size differ.
  std::optional<uint64_t> NumberOf(std::string_view value) const;

 private:
  // Returns the text that follows the checksum in record `number`.
  std::string_view PadOf(uint64_t number) const;

  const uint64_t seed_;
  const size_t record_bytes_;
  std::string pad_;
};

// A hash of a set of values that does not depend on their order.
class ContentHash {
 public:
  void Add(std::string_view value);
  // Returns the hash as 16 hexadecimal digits.
  std::string text() const;
  friend bool operator==(const ContentHash&, const ContentHash&) = default;

 private:
  uint64_t sum_ = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BENCH_BENCH_RECORDS_H_
