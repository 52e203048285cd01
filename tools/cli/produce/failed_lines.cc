#include "tools/cli/produce/failed_lines.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

constexpr size_t kMostCauses = 20;
// The maximum number of line ranges that are stored for each cause.
constexpr size_t kMostRuns = 1000;
// The maximum number of line ranges that are printed for each cause.
constexpr size_t kShownRuns = 10;

// Texts that differ only in numbers, such as timestamps, describe the same cause.
std::string WithoutNumbers(const std::string& text) {
  std::string kind;
  for (const char c : text) {
    if (!absl::ascii_isdigit(static_cast<unsigned char>(c))) {
      kind += c;
    } else if (kind.empty() || kind.back() != '#') {
      kind += '#';
    }
  }
  return kind;
}

}  // namespace

void FailedLines::Add(uint64_t line, const absl::Status& why) {
  if (count_++ == 0) first_ = why;
  std::string text = conclave::Describe(why);
  const std::string kind = WithoutNumbers(text);
  if (causes_.size() >= kMostCauses && !causes_.contains(kind)) {
    ++others_;
    return;
  }
  Cause& cause = causes_[kind];
  if (cause.count == 0) cause.text = std::move(text);
  AddTo(cause, line);
}

void FailedLines::AddTo(Cause& cause, uint64_t line) {
  ++cause.count;
  auto& runs = cause.runs;
  const auto next = runs.upper_bound(line);
  const bool extends_last = next != runs.begin() && std::prev(next)->second + 1 == line;
  const bool extends_next = next != runs.end() && next->first == line + 1;
  const uint64_t end = extends_next ? next->second : line;
  if (extends_last) {
    std::prev(next)->second = end;
  } else if (extends_next || runs.size() < kMostRuns) {
    runs[line] = end;
  }
  if (extends_next) runs.erase(next);
}

std::vector<std::string> FailedLines::Describe() const {
  std::vector<std::pair<uint64_t, std::string>> texts;
  for (const auto& [kind, cause] : causes_) {
    std::string lines;
    uint64_t shown = 0;
    size_t left = kShownRuns;
    for (const auto& [first, last] : cause.runs) {
      if (left-- == 0) break;
      absl::StrAppend(&lines, lines.empty() ? "" : ", ", first);
      if (last > first) absl::StrAppend(&lines, " to ", last);
      shown += last - first + 1;
    }
    if (cause.count > shown) absl::StrAppend(&lines, " and ", cause.count - shown, " more");
    texts.emplace_back(
        cause.runs.begin()->first,
        absl::StrCat(cause.count == 1 ? "line " : "lines ", lines, ": ", cause.text));
  }
  std::sort(texts.begin(), texts.end());
  std::vector<std::string> result;
  for (auto& [line, text] : texts) result.push_back(std::move(text));
  if (others_ > 0) {
    result.push_back(
        absl::StrCat(others_, others_ == 1 ? " more line" : " more lines", " for other reasons"));
  }
  return result;
}

}  // namespace conclave::tools
