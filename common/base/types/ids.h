#ifndef CONCLAVE_COMMON_BASE_TYPES_IDS_H_
#define CONCLAVE_COMMON_BASE_TYPES_IDS_H_

#include <cstdint>

#include "common/base/types/strong_int.h"
#include "common/base/types/uuid.h"

// Ids, epochs and positions that the whole project uses. Each has a type of its own, so that the
// compiler finds mix-ups.
namespace conclave {

// --- Quorum ---

// The id of a controller, which the operator chooses when formatting its data directory. 0 or
// greater; -1 means "none".
using NodeId = StrongInt<struct NodeIdTag, int32_t>;
inline constexpr NodeId kNoNode{-1};

// A Raft term (Raft paper, section 5.1). 0 is the time before the first election.
using Term = StrongInt<struct TermTag, uint64_t>;

// The index of an entry in the Raft log. The first entry has index 1; 0 means "before the first
// entry".
using LogIndex = StrongInt<struct LogIndexTag, uint64_t>;

// --- Cluster ---

using ClusterId = Uuid<struct ClusterIdTag>;

// Identifies one history (sequence of changes) of a cluster's metadata. The controller quorum gets
// a new random id when it is bootstrapped, and with each recovery.
using QuorumId = Uuid<struct QuorumIdTag>;

// The id of one data directory of one node (KIP-858). Formatting a directory gives it a new random
// id.
using DirectoryId = Uuid<struct DirectoryIdTag>;

// The id of one broker process. Each start of a broker creates a new random id (KIP-631).
using IncarnationId = Uuid<struct IncarnationIdTag>;

using TopicId = Uuid<struct TopicIdTag>;

// The id of a broker. 0 or greater; -1 means "none", for example for a partition without a leader.
using BrokerId = StrongInt<struct BrokerIdTag, int32_t>;
inline constexpr BrokerId kNoBroker{-1};

// Identifies one registration of a broker: the Raft log index of its registration record. Every
// restart of the broker gets a greater epoch.
using BrokerEpoch = StrongInt<struct BrokerEpochTag, int64_t>;

// --- Partitions ---

// The number of a partition within its topic, starting at 0.
using PartitionIndex = StrongInt<struct PartitionIndexTag, int32_t>;

// The number of an election of the partition's leader (KIP-101). It increases even if the same
// broker is elected again. -1 means "none".
using LeaderEpoch = StrongInt<struct LeaderEpochTag, int32_t>;

// The version of a partition's metadata (KIP-497). It increases with every change.
using PartitionEpoch = StrongInt<struct PartitionEpochTag, int32_t>;

// The position of a record in its partition. Where two offsets form a range, the end offset is
// exclusive.
using Offset = StrongInt<struct OffsetTag, int64_t>;

using ProducerId = StrongInt<struct ProducerIdTag, int64_t>;
using ProducerEpoch = StrongInt<struct ProducerEpochTag, int16_t>;

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_TYPES_IDS_H_
