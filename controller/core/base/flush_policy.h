#ifndef CONCLAVE_CONTROLLER_CORE_BASE_FLUSH_POLICY_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_FLUSH_POLICY_H_
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"

namespace conclave::controller {

// Returns the flush policy that a partition gets when its ISR has synced all committed records.
// `configs` are its topic's settings. LeaderReplica::WantedPolicy() must agree.
inline v1::FlushPolicy WantedFlushPolicy(const ConfigMap& configs, const Partition& partition) {
  if (IsUnsyncedAcknowledged(configs)) return v1::FLUSH_POLICY_REPLICATED;
  return UsesSyncQuorum(configs) && partition.isr.size() >= 3 && !partition.IsMoving()
             ? v1::FLUSH_POLICY_QUORUM
             : v1::FLUSH_POLICY_FSYNC;
}

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_FLUSH_POLICY_H_
