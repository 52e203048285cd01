#ifndef CONCLAVE_BROKER_GROUP_GROUP_POSITIONS_H_
#define CONCLAVE_BROKER_GROUP_GROUP_POSITIONS_H_

#include <map>
#include <string>

#include "broker/group/image.h"
#include "broker/group/topic_view.h"
#include "common/base/types/ids.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::group {

// Returns where a consumer group or a share group stands in each of its topics, for a consistent
// cut. It applies the truncations that the coordinator has not stored yet.
std::map<TopicId, v1::GroupPositions> PositionsOf(const std::string& name, const Group& group,
                                                  const TopicView& topics);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_POSITIONS_H_
