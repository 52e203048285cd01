#include "tools/inspect/record_filter.h"

#include <algorithm>
#include <cstring>

#include "absl/strings/ascii.h"

namespace conclave::tools {

void RecordFilter::RequireHeader(const std::string& header) {
  const size_t equals = header.find('=');
  Header& required = headers_.emplace_back(Header{header.substr(0, equals), std::nullopt});
  if (equals != std::string::npos) required.value = header.substr(equals + 1);
}

void RecordFilter::RequireText(std::string_view text) {
  text_ = absl::AsciiStrToLower(std::string(text));
}

bool RecordFilter::HasText(const RecordView& record) const {
  const auto contains = [this](const std::optional<std::string_view>& bytes) {
    if (!bytes) return false;
    const std::string lower = absl::AsciiStrToLower({bytes->data(), bytes->size()});
    // Unlike std::string::find(), memmem() takes linear time for every input.
    return memmem(lower.data(), lower.size(), text_.data(), text_.size()) != nullptr;
  };
  return contains(record.key) || contains(record.value) ||
         std::ranges::any_of(record.headers, contains, &HeaderView::value);
}

bool RecordFilter::Matches(const RecordView& record) const {
  if (key_ && record.key != *key_) return false;
  if (!text_.empty() && !HasText(record)) return false;
  return MatchesHeaders(record) && std::ranges::all_of(fields_, [&](const FieldFilter& field) {
           return record.value && field.Matches(*record.value);
         });
}

bool RecordFilter::MatchesHeaders(const RecordView& record) const {
  return std::all_of(headers_.begin(), headers_.end(), [&](const Header& required) {
    return std::any_of(record.headers.begin(), record.headers.end(), [&](const HeaderView& header) {
      return header.key == required.name && (!required.value || header.value == *required.value);
    });
  });
}

}  // namespace conclave::tools
