#ifndef CONCLAVE_BROKER_GROUP_TYPES_H_
#define CONCLAVE_BROKER_GROUP_TYPES_H_

#include <cstdint>

#include "broker/coordinator/types.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

// Common types of group coordination.
namespace conclave::group {

using coordinator::AppendTicket;
using coordinator::Now;
using coordinator::ReadRound;
using coordinator::RequestId;

// The version of a group's assignment. It increases with every rebalance, when a member receives or
// must revoke a partition, and when the last member leaves. A member's epoch is the group epoch at
// which it last joined, or at which the list of partitions that it should own last changed. 0 is
// the time before the first change.
using GroupEpoch = StrongInt<struct GroupEpochTag, int32_t>;

// Identifies a stream of a member. The driver chooses the id and never uses it again.
using StreamId = StrongInt<struct StreamIdTag, uint64_t>;

// The stream ids from this one on belong to ConsumerHeartbeatAdapter. Drivers use only smaller
// ones.
inline constexpr StreamId kFirstPollStream{uint64_t{1} << 63};

// Special values of the epoch in a member's message.
inline constexpr int32_t kJoinEpoch = 0;
inline constexpr int32_t kLeaveEpoch = -1;
inline constexpr int32_t kTemporaryLeaveEpoch = -2;

// The greatest offset that a group may commit. No log reaches this offset. The limit keeps sums of
// offsets from overflowing.
inline constexpr int64_t kMaxCommittedOffset = int64_t{1} << 62;

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_TYPES_H_
