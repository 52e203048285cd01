#include "broker/group/assignor.h"

#include <algorithm>
#include <cstddef>
#include <tuple>
#include <utility>
#include <vector>

namespace conclave::group {
namespace {

using Members = std::vector<const std::string*>;

// Returns the subscribers in the order of their ids.
Members SubscribersOf(const AssignmentProblem& problem, TopicId topic) {
  Members subscribers;
  for (const auto& [id, member] : problem.members) {
    if (member.topics.contains(topic)) subscribers.push_back(&id);
  }
  return subscribers;
}

Assignment EmptyAssignment(const AssignmentProblem& problem) {
  Assignment assignment;
  for (const auto& [id, member] : problem.members) assignment[id];
  return assignment;
}

Assignment AssignRanges(const AssignmentProblem& problem) {
  Assignment assignment = EmptyAssignment(problem);
  for (const auto& [topic, partitions] : problem.topics) {
    const Members subscribers = SubscribersOf(problem, topic);
    if (subscribers.empty()) continue;
    const auto count = static_cast<int32_t>(subscribers.size());
    int32_t next = 0;
    for (int32_t i = 0; i < count; ++i) {
      const int32_t share = partitions / count + (i < partitions % count ? 1 : 0);
      for (int32_t n = 0; n < share; ++n) {
        assignment[*subscribers[static_cast<size_t>(i)]].insert({topic, PartitionIndex(next++)});
      }
    }
  }
  return assignment;
}

// Keeps the previous assignment, and gives free partitions to the members with the fewest. Then
// moves single partitions as long as that improves the balance. Among equal choices, it takes the
// one that spreads a topic better. A member is named by its position in the order of the ids.
class UniformAssignment {
 public:
  explicit UniformAssignment(const AssignmentProblem& problem) : problem_(problem) {
    AssignFree(KeepPrevious());
    while (Balance()) {
    }
  }

  Assignment Result() const {
    Assignment assignment = EmptyAssignment(problem_);
    auto share = shares_.begin();
    for (auto& [id, partitions] : assignment) {
      for (const auto& [topic, indexes] : (share++)->topics) {
        for (const PartitionIndex index : indexes) partitions.insert({topic, index});
      }
    }
    return assignment;
  }

 private:
  // A move compares only this many topics, so that groups with thousands of topics stay fast.
  static constexpr int kComparedTopics = 16;

  struct Share {
    size_t load = 0;
    std::map<TopicId, std::vector<PartitionIndex>> topics;
    // The next search for a move begins after this topic.
    TopicId cursor;
  };

  void Give(size_t member, const PartitionId& partition) {
    shares_[member].topics[partition.topic].push_back(partition.index);
    ++shares_[member].load;
  }
  std::ptrdiff_t CountOf(size_t member, TopicId topic) const {
    const auto found = shares_[member].topics.find(topic);
    return found == shares_[member].topics.end() ? 0 : std::ssize(found->second);
  }
  size_t LeastLoaded(TopicId topic) const {
    return std::ranges::min(subscribers_.at(topic), [&](size_t a, size_t b) {
      if (shares_[a].load != shares_[b].load) return shares_[a].load < shares_[b].load;
      return CountOf(a, topic) < CountOf(b, topic);
    });
  }

  // Returns the partitions that keep their owner. If a partition had several, the first one counts.
  PartitionSet KeepPrevious() {
    PartitionSet kept;
    for (const auto& [id, subscriber] : problem_.members) {
      const size_t member = shares_.size();
      shares_.emplace_back();
      // Most members have the same topics, so the next entry is usually the right one.
      auto entry = subscribers_.begin();
      for (const TopicId topic : subscriber.topics) {
        if (entry == subscribers_.end() || entry->first != topic) {
          if (!problem_.topics.contains(topic)) continue;
          entry = subscribers_.try_emplace(topic).first;
        }
        (entry++)->second.push_back(member);
      }
      for (const PartitionId& partition : subscriber.before) {
        const auto topic = problem_.topics.find(partition.topic);
        const bool exists =
            topic != problem_.topics.end() && partition.index.value() < topic->second;
        if (exists && subscriber.topics.contains(partition.topic) && kept.insert(partition).second)
          Give(member, partition);
      }
    }
    return kept;
  }

  // The topics with the fewest subscribers come first, because they leave the least choice.
  void AssignFree(const PartitionSet& kept) {
    std::set<std::pair<size_t, TopicId>> order;
    for (const auto& [topic, members] : subscribers_) order.emplace(members.size(), topic);
    for (const auto& [choices, topic] : order) {
      for (int32_t i = 0, count = problem_.topics.at(topic); i < count; ++i) {
        const PartitionId partition{topic, PartitionIndex(i)};
        if (!kept.contains(partition)) Give(LeastLoaded(topic), partition);
      }
    }
  }

  // Takes partitions from the members with the most, until each has none to give. Returns true if
  // anything has moved.
  bool Balance() {
    std::set<std::pair<size_t, size_t>> givers;
    for (size_t member = 0; member < shares_.size(); ++member)
      givers.emplace(shares_[member].load, member);
    const size_t least = givers.empty() ? 0 : givers.begin()->first;
    bool has_moved = false;
    while (!givers.empty() && givers.rbegin()->first >= least + 2) {
      const size_t giver = givers.extract(std::prev(givers.end())).value().second;
      if (!MoveOne(giver)) continue;
      has_moved = true;
      givers.emplace(shares_[giver].load, giver);
    }
    return has_moved;
  }

  // Moves a partition to a member that has at least two fewer. Returns false if there is none.
  bool MoveOne(size_t giver) {
    Share& share = shares_[giver];
    // A move is the taker's load, the taker's lead in the topic, the taker, and the topic.
    std::vector<std::tuple<size_t, std::ptrdiff_t, size_t, TopicId>> moves;
    for (size_t i = 0; i < share.topics.size() && std::ssize(moves) < kComparedTopics; ++i) {
      const auto next = share.topics.upper_bound(share.cursor);
      const TopicId topic = share.cursor =
          (next == share.topics.end() ? share.topics.begin() : next)->first;
      const size_t taker = LeastLoaded(topic);
      if (shares_[taker].load + 2 > share.load) continue;
      moves.emplace_back(shares_[taker].load, CountOf(taker, topic) - CountOf(giver, topic), taker,
                         topic);
    }
    if (moves.empty()) return false;
    const auto [load, lead, taker, topic] = std::ranges::min(moves);
    std::vector<PartitionIndex>& indexes = share.topics.at(topic);
    Give(taker, {topic, indexes.back()});
    indexes.pop_back();
    if (indexes.empty()) share.topics.erase(topic);
    --share.load;
    return true;
  }

  const AssignmentProblem& problem_;
  std::vector<Share> shares_;
  std::map<TopicId, std::vector<size_t>> subscribers_;
};

}  // namespace

std::optional<Assignor> ParseAssignor(std::string_view name) {
  if (name.empty() || name == "uniform") return Assignor::kUniform;
  if (name == "range") return Assignor::kRange;
  if (name == "sticky") return Assignor::kSticky;
  return std::nullopt;
}

const char* AssignorName(Assignor assignor) {
  switch (assignor) {
    case Assignor::kUniform:
      return "uniform";
    case Assignor::kRange:
      return "range";
    case Assignor::kSticky:
      return "sticky";
  }
  return "";
}

Assignment Assign(Assignor assignor, const AssignmentProblem& problem) {
  return assignor == Assignor::kRange ? AssignRanges(problem) : UniformAssignment(problem).Result();
}

}  // namespace conclave::group
