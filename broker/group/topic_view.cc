#include "broker/group/topic_view.h"

#include <utility>

namespace conclave::group {

const LinkState& TopicView::links() const {
  static const LinkState& none = *new LinkState;
  return links_ == nullptr ? none : *links_;
}

void TopicView::Set(const std::string& name, std::optional<TopicInfo> topic) {
  if (by_name_.contains(name) != topic.has_value()) {
    for (auto& [text, matches] : matches_) {
      if (!topic) matches.topics.erase(name);
      if (topic && matches.pattern.Matches(name)) matches.topics.insert(name);
    }
  }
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
  static const auto& none = *new std::set<std::string>;
  return pattern.empty() ? none : MatchesOf(pattern).topics;
}

const TopicView::Matches& TopicView::MatchesOf(const std::string& pattern) const {
  if (const auto known = matches_.find(pattern); known != matches_.end()) return known->second;
  Matches matches{NamePattern(pattern), {}};
  for (const auto& [name, topic] : by_name_) {
    if (matches.pattern.Matches(name)) matches.topics.insert(matches.topics.end(), name);
  }
  return matches_.emplace(pattern, std::move(matches)).first->second;
}

void TopicView::KeepPatterns(const std::set<std::string_view>& used) {
  std::erase_if(matches_, [&](const auto& entry) { return !used.contains(entry.first); });
}

}  // namespace conclave::group
