#ifndef CONCLAVE_TESTS_FUZZ_MUTATOR_H_
#define CONCLAVE_TESTS_FUZZ_MUTATOR_H_

#include <google/protobuf/message.h>

#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace conclave::fuzz {

// Reads one input of a fuzzer as a sequence of decisions, and damages valid data accordingly. After
// the end of the input, each decision is 0, so the empty input damages nothing.
class Mutator {
 public:
  // `input` must outlive this object.
  explicit Mutator(std::string_view input) : rest_(input) {}

  // Returns a number below `limit`, which must be positive.
  size_t Below(size_t limit);
  bool Maybe() { return Below(2) == 1; }
  bool Rarely() { return Below(32) == 31; }
  // Returns an element of a container that is not empty.
  auto& Pick(auto& all) { return *std::next(std::begin(all), Below(std::size(all))); }
  // Returns a number near `old`, one near a limit of an integer type, or an arbitrary one.
  int64_t Number(int64_t old);

  // Does what a bad disk does: it flips bits, writes zeros, or changes the size.
  void Corrupt(std::string& bytes);
  // Like Corrupt(), but may also insert, remove and repeat bytes.
  void Edit(std::string& bytes);
  // Changes one of consecutive record batches, and corrects its checksum.
  void EditBatches(std::string& batches);
  // Changes one of the numbers in a text.
  void EditDecimal(std::string& text);
  // Changes, adds or removes one field at any depth.
  void Edit(google::protobuf::Message& message);
  // Sets most fields to plausible values. All ids are equal, and so are all names.
  void Fill(google::protobuf::Message& message);

 private:
  using Field = google::protobuf::FieldDescriptor;

  uint64_t TakeNumber(size_t bytes);
  std::string_view Take(size_t bytes);
  void EditField(google::protobuf::Message& message, const Field* field);
  void FillField(google::protobuf::Message& message, const Field* field);

  std::string_view rest_;
};

// Mutator::Fill() uses this value for ids.
inline constexpr char kSampleId[] = "0123456789abcdef";

}  // namespace conclave::fuzz

#endif  // CONCLAVE_TESTS_FUZZ_MUTATOR_H_
