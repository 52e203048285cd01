#ifndef CONCLAVE_TESTS_SIMULATION_LINK_RECORD_CHECKS_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_RECORD_CHECKS_H_

#include "tests/simulation/link/link_operator.h"
#include "tests/simulation/link/site.h"

namespace conclave::link_sim {

// Waits until all transactions with records below `end` have their markers.
void AwaitDecided(Site& site, const Place& place, Offset end);

// The next functions read all partitions with read_committed. The producers must have stopped.

// Checks that a cluster returns the committed records of its history.
void CheckStoredRecords(Site& site);

// Waits until the copy has caught up, and checks that both clusters return the same records at the
// same offsets. In a compacted topic, they must have the same latest value for each key.
void CheckSameRecords(LinkOperator& link);

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_RECORD_CHECKS_H_
