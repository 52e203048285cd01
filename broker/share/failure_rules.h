#ifndef CONCLAVE_BROKER_SHARE_FAILURE_RULES_H_
#define CONCLAVE_BROKER_SHARE_FAILURE_RULES_H_

#include <cstdint>

#include "broker/share/acknowledgement.h"
#include "broker/share/share_config.h"
#include "broker/share/types.h"
#include "broker/share/unfinished_records.h"
#include "common/base/types/time.h"

namespace conclave::share {

// These functions return the next state of a locked record (docs/decisions/0102-failed-jobs.md).
// The stage kArchiving means that the record is given up.

// The member has released, rejected or returned the record.
RecordState AfterAcknowledgement(const ShareConfig& config, const RecordState& locked,
                                 MemberKey member, const Acknowledgement& acknowledgement,
                                 MonotonicTime now);

// The member has crashed, or its lock has expired. That gives a record up only if it ran alone.
RecordState AfterLostLock(const ShareConfig& config, const RecordState& locked, MemberInfo member,
                          MonotonicTime now);

// Returns the delay of the group after this many failed deliveries.
Duration RetryDelay(const ShareConfig& config, int32_t failed_deliveries);

// Returns how long a renewed lock lasts. A worker gets more time with each attempt at a suspect,
// because the job may keep it from renewing the lock.
Duration LockDuration(const ShareConfig& config, const RecordState& locked);

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_FAILURE_RULES_H_
