#include "broker/group/topic_view.h"

#include <re2/re2.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

constexpr size_t kMaxPatternBytes = 32 * 1024;
constexpr size_t kMaxCachedPatterns = 1'000;

RE2::Options PatternOptions() {
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(1 << 20);
  return options;
}

bool Includes(const RE2& pattern, const std::string& topic) {
  return pattern.ok() && RE2::FullMatch(topic, pattern);
}

}  // namespace

absl::Status CheckTopicPattern(const std::string& pattern) {
  if (pattern.size() > kMaxPatternBytes || !IsValidUtf8(pattern)) {
    return MakeError(v1::INVALID_REGULAR_EXPRESSION,
                     absl::StrCat("a topic pattern must be valid UTF-8 of at most ",
                                  kMaxPatternBytes, " bytes"));
  }
  const RE2 compiled(pattern, PatternOptions());
  if (compiled.ok()) return absl::OkStatus();
  return MakeError(v1::INVALID_REGULAR_EXPRESSION,
                   absl::StrCat("the topic pattern ", pattern,
                                " is not a valid RE2 expression: ", ToValidUtf8(compiled.error())));
}

bool MatchesAnyTopic(const std::string& pattern, const std::set<std::string>& topics) {
  if (pattern.empty()) return false;
  const RE2 compiled(pattern, PatternOptions());
  return std::ranges::any_of(topics, [&](const auto& topic) { return Includes(compiled, topic); });
}

const LinkState& TopicView::links() const {
  static const LinkState& none = *new LinkState;
  return links_ == nullptr ? none : *links_;
}

void TopicView::Set(const std::string& name, std::optional<TopicInfo> topic) {
  if (by_name_.contains(name) != topic.has_value()) matches_.clear();
  if (const auto before = by_name_.find(name); before != by_name_.end()) {
    // After an undelete under another name, the entry for this id may have the new name already,
    // and must then stay.
    const auto named = by_id_.find(before->second.id);
    if (named != by_id_.end() && named->second.name == name) by_id_.erase(named);
    by_name_.erase(before);
  }
  if (!topic) return;
  by_name_[name] = *topic;
  by_id_[topic->id] = {name, topic->partitions};
}

const std::set<std::string>& TopicView::Matching(const std::string& pattern) const {
  if (const auto known = matches_.find(pattern); known != matches_.end()) return known->second;
  if (matches_.size() >= kMaxCachedPatterns) matches_.clear();
  std::set<std::string>& names = matches_[pattern];
  if (pattern.empty()) return names;
  const RE2 compiled(pattern, PatternOptions());
  for (const auto& [name, topic] : by_name_) {
    if (Includes(compiled, name)) names.insert(names.end(), name);
  }
  return names;
}

}  // namespace conclave::group
