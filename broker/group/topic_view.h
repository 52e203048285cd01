#ifndef CONCLAVE_BROKER_GROUP_TOPIC_VIEW_H_
#define CONCLAVE_BROKER_GROUP_TOPIC_VIEW_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/restored_end.h"

namespace conclave::group {

struct TopicInfo {
  TopicId id;
  int32_t partitions = 0;

  friend bool operator==(const TopicInfo&, const TopicInfo&) = default;
};

// Returns INVALID_REGULAR_EXPRESSION unless `pattern` is an RE2 expression of limited size.
absl::Status CheckTopicPattern(const std::string& pattern);

// Returns true if a subscription to `pattern` includes one of `topics`. The whole name must match,
// as in Kafka. No pattern includes __consumer_offsets.
bool MatchesAnyTopic(const std::string& pattern, const std::set<std::string>& topics);

// The part of the cluster's metadata about topics that groups need.
class TopicView {
 public:
  struct Named {
    std::string name;
    int32_t partitions = 0;
  };

  // Sets the topic with this name. nullopt: the topic has been deleted.
  void Set(const std::string& name, std::optional<TopicInfo> topic);

  // `is_deleted` returns true for a topic that has been deleted and can still be undeleted. Groups
  // keep the offsets of such a topic, but clients cannot see them.
  void SetIsDeleted(std::function<bool(TopicId)> is_deleted) {
    is_deleted_ = std::move(is_deleted);
  }
  bool IsDeleted(TopicId id) const { return is_deleted_ && is_deleted_(id); }

  using RestoredEndFinder = std::function<std::optional<RestoredEnd>(const PartitionId&)>;
  // `find` returns nullopt for a topic that no restore has created.
  void SetRestoredEnds(RestoredEndFinder find) { find_restored_end_ = std::move(find); }
  std::optional<RestoredEnd> FindRestoredEnd(const PartitionId& id) const {
    return find_restored_end_ ? find_restored_end_(id) : std::nullopt;
  }

  // `links` must outlive this object. Without this call, no topic has a link.
  void SetLinks(const LinkState& links) { links_ = &links; }
  const LinkState& links() const;

  // Returns nullptr if there is no such topic.
  const TopicInfo* Find(const std::string& name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? nullptr : &found->second;
  }
  const Named* Find(TopicId id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : &found->second;
  }

  // Returns the names of the topics that match a subscription pattern. An invalid or empty pattern
  // matches nothing. The reference is valid until the next call of any method.
  const std::set<std::string>& Matching(const std::string& pattern) const;

 private:
  std::function<bool(TopicId)> is_deleted_;
  RestoredEndFinder find_restored_end_;
  const LinkState* links_ = nullptr;
  std::map<std::string, TopicInfo> by_name_;
  std::map<TopicId, Named> by_id_;
  // The results of Matching() since the last topic was created or deleted.
  mutable std::map<std::string, std::set<std::string>> matches_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_TOPIC_VIEW_H_
