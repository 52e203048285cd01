#include "broker/group/share/share_assignor.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {
namespace {

// Divides partitions among members that all subscribe to their topics. Each member gets `least_`
// partitions, and `extras_` members get one more.
class SharePool {
 public:
  SharePool(const AssignmentProblem& problem, const std::vector<std::string>& members,
            const PartitionSet& partitions) {
    const size_t sharing = (members.size() + partitions.size() - 1) / partitions.size();
    least_ = sharing * partitions.size() / members.size();
    extras_ = sharing * partitions.size() % members.size();
    for (const PartitionId& id : partitions) vacancies_[id] = sharing;
    for (const std::string& id : members)
      readers_.push_back({&id, &problem.members.at(id).before, {}});
  }

  void AddTo(Assignment& assignment) && {
    for (Reader& reader : readers_) Keep(reader, least_);
    for (Reader& reader : readers_) {
      if (extras_ > 0) Keep(reader, least_ + 1);
      if (reader.partitions.size() > least_) --extras_;
    }
    // Each round adds one partition to a member, which spreads each topic over the members.
    for (size_t count = 1; count <= least_ + 1; ++count) {
      for (Reader& reader : readers_) {
        if (reader.partitions.size() < count) AddVacant(reader);
      }
    }
    for (Reader& reader : readers_) assignment[*reader.id].merge(reader.partitions);
  }

 private:
  struct Reader {
    const std::string* id;
    const PartitionSet* before;
    PartitionSet partitions;
  };

  bool TryAdd(Reader& reader, PartitionId id) {
    const auto vacancy = vacancies_.find(id);
    if (vacancy == vacancies_.end() || !reader.partitions.insert(id).second) return false;
    if (--vacancy->second == 0) vacancies_.erase(vacancy);
    return true;
  }

  void Keep(Reader& reader, size_t limit) {
    for (const PartitionId& id : *reader.before) {
      if (reader.partitions.size() == limit) return;
      TryAdd(reader, id);
    }
  }

  void AddVacant(Reader& reader) {
    for (const auto& [id, missing] : vacancies_) {
      if (TryAdd(reader, id)) return;
    }
  }

  size_t least_ = 0;
  size_t extras_ = 0;
  std::vector<Reader> readers_;
  // The number of members that each partition still needs. No entry is 0.
  std::map<PartitionId, size_t> vacancies_;
};

}  // namespace

Assignment AssignShares(const AssignmentProblem& problem) {
  Assignment assignment;
  std::map<TopicId, std::vector<std::string>> subscribers;
  for (const auto& [id, member] : problem.members) {
    assignment.try_emplace(id);
    for (const TopicId topic : member.topics) subscribers[topic].push_back(id);
  }
  std::map<std::vector<std::string>, PartitionSet> pools;
  for (const auto& [topic, count] : problem.topics) {
    if (count <= 0 || !subscribers.contains(topic)) continue;
    PartitionSet& pool = pools[std::move(subscribers[topic])];
    for (int32_t i = 0; i < count; ++i) pool.insert({topic, PartitionIndex(i)});
  }
  for (const auto& [members, partitions] : pools)
    SharePool(problem, members, partitions).AddTo(assignment);
  return assignment;
}

}  // namespace conclave::group
