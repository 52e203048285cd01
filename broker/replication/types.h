#ifndef CONCLAVE_BROKER_REPLICATION_TYPES_H_
#define CONCLAVE_BROKER_REPLICATION_TYPES_H_

#include <compare>
#include <cstdint>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

// Common types of replication.
namespace conclave::replication {

// The number of a fetch session. A follower starts a new session, with a greater number, each time
// it reports the position from which it wants to receive a partition's records. All later messages
// about the partition carry this number; those of older sessions are ignored.
using FetchSession = StrongInt<struct SessionTag, int64_t>;

// The number of a leadership check. The leader asks its followers whether they still follow it (see
// LeaderReplica::BeginRound). 0: none.
using Round = StrongInt<struct RoundTag, int64_t>;

// Means that there is no leader epoch, for example because a log is empty.
inline constexpr LeaderEpoch kNoEpoch{-1};

// How far a log goes: `end` is the log end offset. Everything below `durable` is synced to disk, so
// durable <= end.
struct LogPosition {
  Offset end;
  Offset durable;

  friend constexpr bool operator==(const LogPosition&, const LogPosition&) = default;
};

// A leader epoch and its end offset: the first offset of the next epoch, or the log end offset
// (KIP-101).
struct EpochEnd {
  LeaderEpoch epoch = kNoEpoch;
  Offset end;

  friend constexpr bool operator==(const EpochEnd&, const EpochEnd&) = default;
};

// A member of a proposed ISR. `epoch` is the broker epoch under which it has acknowledged its
// position (KIP-903).
struct IsrMember {
  BrokerId broker;
  BrokerEpoch epoch;

  friend constexpr auto operator<=>(const IsrMember&, const IsrMember&) = default;
};

// Says how many in-sync replicas must have synced a record before its commit: all, all but one, or
// none.
enum class FlushPolicy { kFsync, kQuorum, kReplicated };

// The part of a partition's metadata that replication needs.
struct PartitionState {
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  // The assigned replicas. A future replica is in this list and in `added`, with the id from
  // FutureIdOf().
  std::vector<BrokerId> replicas;
  std::vector<BrokerId> isr;
  // The replicas outside the ISR that the controller may elect: the eligible leader replicas
  // (KIP-966), and those that have lost power under kFsync or kQuorum.
  std::vector<BrokerId> elr;
  // Replicas that an unfinished reassignment is adding. They may be far behind for a long time, and
  // do not count towards the minimum ISR.
  std::vector<BrokerId> added;
  // The flush policy in the partition's metadata; see PartitionRecord.flush_policy. With kFsync,
  // the controller assumes that a replica that stops uncleanly loses no acknowledged records. The
  // leader may therefore count unsynced records only as far as this policy allows.
  FlushPolicy flush_policy = FlushPolicy::kFsync;
  // True if an unfinished reassignment removes replicas.
  bool removes_replicas = false;
};

}  // namespace conclave::replication

#endif  // CONCLAVE_BROKER_REPLICATION_TYPES_H_
