#ifndef CONCLAVE_BROKER_SHARE_TYPES_H_
#define CONCLAVE_BROKER_SHARE_TYPES_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/coordinator/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

namespace conclave::share {

using coordinator::Now;
using coordinator::RequestId;

// Identifies the share session of one member at the leader. The driver never uses an id again.
using SessionId = StrongInt<struct ShareSessionIdTag, uint64_t>;

// A hash of a member's user and id. Unlike a SessionId, it stays the same at the next leader.
using MemberKey = StrongInt<struct ShareMemberKeyTag, uint32_t>;
inline constexpr MemberKey kNoMember{0};
inline constexpr MemberKey kSeveralMembers{1};

// The member behind a session.
struct MemberInfo {
  MemberKey key;
  // See v1::ShareSessionOptions.is_worker.
  bool is_worker = false;
};

inline constexpr size_t kMaxErrorBytes = 300;

// How the earlier deliveries of a record have failed.
struct Failures {
  // A record with crashes is a suspect: it may have caused them, so it must run alone.
  bool is_suspect() const { return crashes > 0; }

  // How often a member has lost the record's lock since the last release.
  int32_t crashes = 0;
  // The member at which all deliveries have failed, or kSeveralMembers.
  MemberKey member = kNoMember;
  // The last error. It is kept only while the record waits for its dead letter.
  std::string error = {};

  friend bool operator==(const Failures&, const Failures&) = default;
};

// The offsets from `begin` to `end`, without `end`.
struct OffsetRange {
  Offset begin;
  Offset end;

  bool empty() const { return end <= begin; }
  int64_t size() const { return empty() ? 0 : end - begin; }
  // Returns the first `count` offsets, or all if there are fewer.
  OffsetRange First(int64_t count) const { return {begin, begin + std::min(count, size())}; }
  OffsetRange Intersect(OffsetRange other) const {
    return {std::max(begin, other.begin), std::min(end, other.end)};
  }

  friend bool operator==(const OffsetRange&, const OffsetRange&) = default;
};

// An offset, with the leader epoch of the record before it. The epoch lets a new leader detect a
// truncation of the log (KIP-320). It is -1 if it is unknown.
struct LogPosition {
  Offset offset;
  LeaderEpoch epoch{-1};

  friend bool operator==(const LogPosition&, const LogPosition&) = default;
};

// The reason why a record will not be delivered again, although no member has accepted it.
enum class ArchiveReason : uint8_t { kNone, kRejected, kDeliveryLimit };

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_TYPES_H_
