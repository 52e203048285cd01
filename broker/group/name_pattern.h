#ifndef CONCLAVE_BROKER_GROUP_NAME_PATTERN_H_
#define CONCLAVE_BROKER_GROUP_NAME_PATTERN_H_

#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/statusor.h"

namespace re2 {
class RE2;
}

namespace conclave::group {

// A regular expression that a client has sent, in the syntax of RE2. The whole name must match, as
// in Kafka. Thread-safe.
class NamePattern {
 public:
  // The limit for the length of a new pattern, and for the number of its compiled RE2 instructions.
  static constexpr size_t kMaxCost = 5000;

  // Returns INVALID_REGULAR_EXPRESSION if the pattern is invalid or would need too much time.
  static absl::StatusOr<NamePattern> Parse(const std::string& text);
  // Compiles a stored pattern. Does not apply kMaxCost, because earlier versions accepted larger
  // patterns. An invalid pattern matches nothing.
  explicit NamePattern(const std::string& text);

  bool Matches(const std::string& name) const;
  // Returns the number of compiled RE2 instructions. In the worst case, each of them runs for each
  // byte of a name.
  size_t cost() const;

 private:
  std::shared_ptr<const re2::RE2> compiled_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_NAME_PATTERN_H_
