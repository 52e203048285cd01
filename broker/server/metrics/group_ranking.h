#ifndef CONCLAVE_BROKER_SERVER_METRICS_GROUP_RANKING_H_
#define CONCLAVE_BROKER_SERVER_METRICS_GROUP_RANKING_H_

#include <string>
#include <vector>

#include "broker/group/image.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// A group in the result of RankGroups(). The pointers are valid until the image changes.
struct RankedGroup {
  const std::string* name = nullptr;
  const group::Group* group = nullptr;
  WallTime last_commit;
};

// Returns all groups in the order in which they get their own series of metrics. Groups with
// members come first, by name. The others follow with the latest commit first, because some
// applications, such as Flink, commit without being members.
std::vector<RankedGroup> RankGroups(const std::vector<const group::GroupImage*>& images);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_GROUP_RANKING_H_
