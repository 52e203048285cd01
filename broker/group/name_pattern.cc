#include "broker/group/name_pattern.h"

#include <algorithm>
#include <string_view>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "re2/re2.h"

namespace conclave::group {
namespace {

// RE2 limits the program, but not the time to parse. One class or range of Unicode characters can
// take a millisecond.
constexpr int kMaxUnicodeParts = 16;

int CountUnicodeParts(std::string_view text) {
  int count = 0;
  for (; !text.empty(); text.remove_prefix(1)) {
    const bool begins_character = static_cast<unsigned char>(text.front()) >= 0xC0;
    count += begins_character || text.starts_with("\\p") || text.starts_with("\\P") ||
             text.starts_with("\\x{");
  }
  return count;
}

absl::Status PatternTooCostly() {
  return MakeError(v1::INVALID_REGULAR_EXPRESSION, "the pattern is too complex. It may have ",
                   NamePattern::kMaxCost, " bytes, as many instructions of RE2, and ",
                   kMaxUnicodeParts,
                   " characters or classes beyond ASCII. Simplify it, or list the names");
}

}  // namespace

absl::StatusOr<NamePattern> NamePattern::Parse(const std::string& text) {
  if (text.size() > kMaxCost || CountUnicodeParts(text) > kMaxUnicodeParts)
    return PatternTooCostly();
  NamePattern pattern(text);
  if (!pattern.compiled_->ok()) {
    return MakeError(v1::INVALID_REGULAR_EXPRESSION, "the pattern ", ToValidUtf8(text),
                     " is not a valid RE2 expression: ", ToValidUtf8(pattern.compiled_->error()));
  }
  if (pattern.cost() > kMaxCost) return PatternTooCostly();
  return pattern;
}

NamePattern::NamePattern(const std::string& text) {
  // RE2 fills the allowed memory with a cache, so only a large program gets the higher limit.
  for (const int bytes : {256 << 10, 1 << 20}) {
    RE2::Options options(RE2::Quiet);
    options.set_max_mem(bytes);
    compiled_ = std::make_shared<const RE2>(text, options);
    if (compiled_->error_code() != RE2::ErrorPatternTooLarge) break;
  }
}

bool NamePattern::Matches(const std::string& name) const {
  return compiled_->ok() && RE2::FullMatch(name, *compiled_);
}

size_t NamePattern::cost() const {
  return static_cast<size_t>(std::max(compiled_->ProgramSize(), 1));
}

}  // namespace conclave::group
