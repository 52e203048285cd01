#include "broker/server/metrics/group_ranking.h"

#include <algorithm>
#include <cstdint>

namespace conclave::broker {

std::vector<RankedGroup> RankGroups(const std::vector<const group::GroupImage*>& images) {
  std::vector<RankedGroup> ranked;
  for (const group::GroupImage* image : images) {
    for (const auto& [name, group] : image->groups()) {
      WallTime last_commit;
      for (const auto& [id, offset] : group.offsets)
        last_commit = std::max(last_commit, offset.committed_at);
      ranked.push_back({&name, &group, last_commit});
    }
  }
  const auto active_at = [](const RankedGroup& each) {
    return each.group->MemberCount() > 0 ? INT64_MAX : each.last_commit.unix_millis();
  };
  std::ranges::sort(ranked, [&](const RankedGroup& a, const RankedGroup& b) {
    return active_at(a) != active_at(b) ? active_at(a) > active_at(b) : *a.name < *b.name;
  });
  return ranked;
}

}  // namespace conclave::broker
