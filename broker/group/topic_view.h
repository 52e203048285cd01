#ifndef CONCLAVE_BROKER_GROUP_TOPIC_VIEW_H_
#define CONCLAVE_BROKER_GROUP_TOPIC_VIEW_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "broker/group/name_pattern.h"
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

// The part of the cluster's metadata about topics that groups need.
class TopicView {
 public:
  struct Named {
    std::string name;
    int32_t partitions = 0;
  };

  // Sets the topic with this name. nullopt: the topic has been deleted.
  void Set(const std::string& name, std::optional<TopicInfo> topic);

  // Sets the callback that recognizes a topic that has been deleted and can still be undeleted.
  // Groups keep the offsets of such a topic, but clients cannot see them.
  void SetIsDeleted(std::function<bool(TopicId)> is_deleted) {
    is_deleted_ = std::move(is_deleted);
  }
  bool IsDeleted(TopicId id) const { return is_deleted_ && is_deleted_(id); }

  // Sets the callback that recognizes a topic for dead letters.
  void SetHasDeadLetters(std::function<bool(TopicId)> has) { has_dead_letters_ = std::move(has); }
  bool HasDeadLetters(TopicId id) const { return has_dead_letters_ && has_dead_letters_(id); }

  using RestoredEndFinder =
      std::function<std::optional<RestoredEnd>(const PartitionId&, const std::string& group)>;
  // Sets the callback that returns the end offset up to which a partition was restored from the
  // bucket; nullopt if it was not restored.
  void SetRestoredEnds(RestoredEndFinder find) { find_restored_end_ = std::move(find); }
  std::optional<RestoredEnd> FindRestoredEnd(const PartitionId& id,
                                             const std::string& group) const {
    return find_restored_end_ ? find_restored_end_(id, group) : std::nullopt;
  }

  // Sets the callback that returns Partition::first_epoch, or 0 for an unknown partition.
  void SetFirstEpochs(std::function<LeaderEpoch(const PartitionId&)> find) {
    find_first_epoch_ = std::move(find);
  }
  LeaderEpoch FirstEpochOf(const PartitionId& id) const {
    return find_first_epoch_ ? find_first_epoch_(id) : LeaderEpoch(0);
  }

  // The leader epochs of a partition from its last unclean election up to the present one.
  struct CleanEpochs {
    LeaderEpoch first;
    LeaderEpoch current;
  };
  using CleanEpochsFinder = std::function<std::optional<CleanEpochs>(const PartitionId&)>;
  // Sets the callback that returns these epochs; nullopt if the metadata does not have them.
  void SetCleanEpochs(CleanEpochsFinder find) { find_clean_epochs_ = std::move(find); }
  std::optional<CleanEpochs> FindCleanEpochs(const PartitionId& id) const {
    return find_clean_epochs_ ? find_clean_epochs_(id) : std::nullopt;
  }

  // Sets the state of the cluster links. `links` must outlive this object. Without this call, no
  // topic has a link.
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
  // Returns the compiled pattern. The view caches the pattern and updates its matching topics,
  // until KeepPatterns() removes the pattern.
  const NamePattern& Compiled(const std::string& pattern) const {
    return MatchesOf(pattern).pattern;
  }
  size_t pattern_count() const { return matches_.size(); }
  void KeepPatterns(const std::set<std::string_view>& used);

 private:
  struct Matches {
    NamePattern pattern;
    std::set<std::string> topics;
  };

  const Matches& MatchesOf(const std::string& pattern) const;

  std::function<bool(TopicId)> is_deleted_;
  std::function<bool(TopicId)> has_dead_letters_;
  RestoredEndFinder find_restored_end_;
  std::function<LeaderEpoch(const PartitionId&)> find_first_epoch_;
  CleanEpochsFinder find_clean_epochs_;
  const LinkState* links_ = nullptr;
  std::map<std::string, TopicInfo> by_name_;
  std::map<TopicId, Named> by_id_;
  mutable std::map<std::string, Matches> matches_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_TOPIC_VIEW_H_
