#include "common/data/redrive/handled_offsets.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <sstream>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"

namespace conclave {
namespace {

// This first word tells the metadata of a redrive from that of other applications.
constexpr char kMarker[] = "redrive";

}  // namespace

HandledOffsets::HandledOffsets(Offset next, const std::string& metadata) : next_(next) {
  std::istringstream text(metadata);
  int64_t end = 0;
  std::string marker;
  if (!(text >> marker >> end) || marker != kMarker || end != next.value() || end > INT64_MAX / 2)
    return;
  for (uint32_t gap = 0, size = 0; text >> gap >> size; end += int64_t{gap} + size)
    Add(Offset(end + gap), Offset(end + gap + size));
}

std::string HandledOffsets::Encode() const {
  std::string text = ranges_.empty() ? "" : absl::StrCat(kMarker, " ", next_.value());
  for (Offset previous = next_; const auto& [begin, end] : ranges_)
    absl::StrAppend(&text, " ", begin - std::exchange(previous, end), " ", end - begin);
  return text;
}

void HandledOffsets::Add(Offset begin, Offset end) {
  if (end <= begin) return;
  auto other = ranges_.lower_bound(begin);
  if (other != ranges_.begin() && std::prev(other)->second >= begin) begin = (--other)->first;
  for (; other != ranges_.end() && other->first <= end; other = ranges_.erase(other))
    end = std::max(end, other->second);
  if (begin <= next_) {
    next_ = std::max(next_, end);
  } else {
    ranges_[begin] = end;
  }
}

void HandledOffsets::Truncate(Offset end) {
  next_ = std::min(next_, end);
  ranges_.erase(ranges_.lower_bound(end), ranges_.end());
  if (!ranges_.empty()) ranges_.rbegin()->second = std::min(ranges_.rbegin()->second, end);
}

bool HandledOffsets::Contains(Offset offset) const {
  const auto after = ranges_.upper_bound(offset);
  return offset < next_ || (after != ranges_.begin() && offset < std::prev(after)->second);
}

int64_t HandledOffsets::CountLeft(Offset log_end) const {
  int64_t left = log_end - next_;
  for (const auto& [begin, end] : ranges_) left -= end - begin;
  return left;
}

bool HasRedriveRanges(Offset offset, const std::string& metadata) {
  return HandledOffsets(offset, metadata).end() > offset;
}

std::string LimitRedriveRanges(Offset offset, const std::string& metadata, Offset log_end) {
  if (!metadata.starts_with(kMarker)) return metadata;
  HandledOffsets handled(offset, metadata);
  if (handled.Encode() != metadata) return metadata;
  handled.Truncate(log_end);
  return handled.Encode();
}

}  // namespace conclave
