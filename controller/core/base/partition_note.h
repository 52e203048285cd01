#ifndef CONCLAVE_CONTROLLER_CORE_BASE_PARTITION_NOTE_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_PARTITION_NOTE_H_

#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::controller {

// A partition's note is a text for operators, but two kinds of notes also record a state that no
// other stored field has. Each begins with a marker, which is a part of the stored format. Only the
// text after the marker may change between releases.

// Returns the note (a status text for operators) that each partition gets after a quorum recovery.
// A later problem of the partition replaces this note.
std::string RecoveryNote();
bool HasRecoveryNote(const Partition& partition);

// Returns the note of a partition that `broker` continues to lead with a damaged replica.
std::string DamageNote(BrokerId broker, const std::string& what);
bool HasDamageNote(const Partition& partition, BrokerId broker);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_PARTITION_NOTE_H_
