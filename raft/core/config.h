#ifndef CONCLAVE_RAFT_CORE_CONFIG_H_
#define CONCLAVE_RAFT_CORE_CONFIG_H_

#include <cstddef>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "raft/core/types.h"

namespace conclave::raft {

// The identity and the limits of a replica. They do not change while the core exists.
struct Config {
  ClusterId cluster_id;
  ReplicaKey self;
  // The host:port at which other controllers reach this one. Every message contains it.
  std::string endpoint;
  // Nodes to which this replica announces itself, in addition to the voters in its log.
  std::vector<NodeId> bootstrap_nodes;

  // A leader sends an append, which may be empty, to each follower at least this often.
  Duration heartbeat_interval = Duration::Milliseconds(200);
  // A follower that hears nothing from its leader starts a campaign after a random time between
  // `min` and `max`, chosen again for each attempt. A voter refuses pre-votes for `min` after the
  // leader's last message. A leader resigns after `max` without answers from a majority, or if a
  // write of its own takes longer than `max` to become durable. With slow disks, the wait for
  // votes and the limit for writes grow (docs/decisions/0094-half-working-nodes.md).
  Duration election_timeout_min = Duration::Milliseconds(500);
  Duration election_timeout_max = Duration::Milliseconds(1000);
  // How long a replica waits for the remaining pre-votes after a majority has granted theirs. It
  // waits only if it has seen no leader since its start. The most complete log then wins, even if a
  // disk has lost entries that it had synced. Zero: a majority is always enough.
  Duration first_election_wait;
  // A leader removes an observer that has been silent for this long.
  Duration observer_silence = Duration::Seconds(5);

  // Maximum size of the entries in one append, in bytes. An append may exceed it with a single
  // entry. This is also the size of the chunks of a snapshot.
  size_t max_append_bytes = 1 << 20;
  // Maximum number of unanswered appends with entries for each peer.
  size_t max_in_flight_appends = 16;
  // Maximum size of one proposal, in bytes.
  size_t max_proposal_bytes = 8 << 20;
  // A leader refuses a proposal if its uncommitted entries would then exceed this size, in bytes.
  size_t max_uncommitted_bytes = 64 << 20;
  // Maximum size of the committed entries in one `Ready`, in bytes. A single entry may exceed it.
  size_t max_committed_bytes = 4 << 20;
  // The log keeps at least this many entries before the newest snapshot.
  uint64_t retained_entries = 1000;
  size_t max_pending_reads = 10'000;
  size_t max_observers = 64;
  // Maximum number of rejections that one `Ready` describes. Further rejections are only counted.
  size_t max_rejections = 32;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_CONFIG_H_
