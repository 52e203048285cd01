#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_SWARM_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_SWARM_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/random/random.h"
#include "common/base/types/time.h"

namespace conclave::raft::sim {

// The cluster and the faults of one run. Each seed chooses its own, and most kinds of faults are
// absent (swarm testing, Groce et al. 2012), because a permanent fault hides problems that occur
// only without it.
struct Swarm {
  int voters = 3;
  int observers = 0;
  Duration safety_phase;

  // Probabilities for each message.
  double drop = 0;
  double duplicate = 0;
  double slow = 0;  // the delay is then up to slow_delay
  Duration delay_min;
  Duration delay_max;
  Duration slow_delay;
  bool in_order = false;  // between two nodes

  // Times and probabilities for each write.
  Duration sync_min;
  Duration sync_max;
  double sync_slow = 0;  // the sync then takes up to sync_slow_delay
  Duration sync_slow_delay;

  // Mean times between faults; infinite means never.
  Duration between_crashes = Duration::Infinite();
  Duration between_partitions = Duration::Infinite();
  Duration between_one_way_cuts = Duration::Infinite();
  Duration between_stream_resets = Duration::Infinite();
  Duration between_stalls = Duration::Infinite();
  Duration between_pauses = Duration::Infinite();
  // Probability that a node loses power right after it has sent a message.
  double crash_after_send = 0;
  // The same after it has granted a vote. The vote must survive.
  double crash_after_vote = 0;
  // Probability that a new leader crashes or is cut off within strike_within. Terms then end with
  // entries that few others have.
  double strike_new_leader = 0;
  Duration strike_within;
  // Each of these faults also reconnects the previous leader.
  bool rolling_strikes = false;
  int wipes = 0;  // disks that are replaced by empty ones, never those of a majority
  // Time between lost disks whose successors are formatted with the initial voters.
  Duration between_exchanges = Duration::Infinite();
  double at_leader = 0.5;  // probability that a fault hits a leader
  Duration restart_max;    // the maximum time for which a crashed node is down
  Duration fault_max;      // the maximum duration of a cut, a stall or a pause
  double stream_reset_on_crash = 1;

  // The mean time between the snapshots of each node, and between faults that damage snapshots.
  Duration between_snapshots = Duration::Infinite();
  Duration between_damages = Duration::Infinite();
  Duration snapshot_sync_max;
  size_t snapshot_bytes = 8;

  // Mean times between the requests of the administrator.
  Duration between_voter_changes = Duration::Infinite();
  Duration between_unguarded_changes = Duration::Infinite();
  Duration between_address_changes = Duration::Infinite();
  Duration between_transfers = Duration::Infinite();

  // Requests of clients.
  Duration between_proposals;
  int burst = 1;
  size_t data_bytes = 8;
  double reads = 0;  // reads per proposal

  // Limits of the core.
  size_t max_append_bytes = 1 << 20;
  size_t max_in_flight_appends = 16;
  uint64_t retained_entries = 0;

  bool changes_voters() const { return between_voter_changes != Duration::Infinite(); }

  static Swarm Draw(Random random);
  // Describes the swarm on one line.
  std::string ToString() const;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_SWARM_H_
