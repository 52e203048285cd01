#ifndef CONCLAVE_RAFT_CORE_REJECTION_H_
#define CONCLAVE_RAFT_CORE_REJECTION_H_

#include <string>

#include "raft/core/types.h"

namespace conclave::raft {

// The reason for which a replica ignored a message: it changed nothing and sent no answer. A
// negative answer, such as a refused vote, is not a rejection.
enum class RejectionReason {
  kMalformed,     // a field is missing, out of range or contradicts another one
  kWrongCluster,  // the sender belongs to another cluster
  kWrongNode,     // the message is addressed to another node id: the transport misrouted it
  // The message is addressed to another directory id: this replica's data directory was formatted
  // again with a new id.
  kWrongDirectory,
  kFromSelf,
  // The sender claims to lead a term that already has another leader.
  kSecondLeader,
  // An append differs from an entry that is committed here, so the cluster has two histories. The
  // driver must end the process.
  kContradictsCommitted,
  kTooManyObservers,
  // The sender's quorum was bootstrapped or recovered separately from this replica's quorum.
  kWrongQuorum,
  // This replica was formatted as an initial voter, but the voter set has changed since the
  // bootstrap. The replica can never join the quorum, so the driver must end the process.
  kFormattedAgain,
  // The sender is not a voter and has a later term than the leader, which is alive (Ongaro's
  // thesis 4.2.3).
  kRemovedVoter,
};
inline constexpr int kRejectionReasons = 11;

inline const char* RejectionName(RejectionReason reason) {
  switch (reason) {
    case RejectionReason::kMalformed:
      return "malformed";
    case RejectionReason::kWrongCluster:
      return "wrong cluster";
    case RejectionReason::kWrongNode:
      return "wrong node";
    case RejectionReason::kWrongDirectory:
      return "wrong directory";
    case RejectionReason::kFromSelf:
      return "from self";
    case RejectionReason::kSecondLeader:
      return "second leader in a term";
    case RejectionReason::kContradictsCommitted:
      return "contradicts a committed entry";
    case RejectionReason::kTooManyObservers:
      return "too many observers";
    case RejectionReason::kWrongQuorum:
      return "wrong quorum";
    case RejectionReason::kFormattedAgain:
      return "formatted again";
    case RejectionReason::kRemovedVoter:
      return "not a voter";
  }
  return "unknown";
}

struct Rejection {
  RejectionReason reason = RejectionReason::kMalformed;
  // The sender of the rejected message. Its node id is kNoNode if the message names no sender.
  ReplicaKey from;
  // A text for operators: the expected and the received value.
  std::string detail;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_REJECTION_H_
