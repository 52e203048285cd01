#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_JOURNAL_DAMAGE_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_JOURNAL_DAMAGE_H_

#include "common/base/fs/sim_file_system.h"

namespace conclave::cluster_sim {

enum class JournalDamage {
  // A bit of the last group changes. The broker cannot tell that from an interrupted write.
  kLastGroup,
  // The files lose everything after their first block.
  kCut,
  kDeleted,
};

// Damages the journal on the disk of a broker that is down.
void DamageJournal(SimFileSystem& disk, JournalDamage damage);

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_JOURNAL_DAMAGE_H_
