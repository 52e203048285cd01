#ifndef CONCLAVE_BROKER_LINK_COPY_ALIGNMENT_H_
#define CONCLAVE_BROKER_LINK_COPY_ALIGNMENT_H_

#include "absl/status/statusor.h"
#include "broker/link/copy/log_pair.h"
#include "common/base/executor/future.h"
#include "conclave/v1/link_records.pb.h"

namespace conclave::link {

// Returns the next state of a partition that is new, was taken over, or is being repaired. The
// result may have a new rewind; docs/decisions/0081-links.md explains its two steps.
Future<absl::StatusOr<v1::LinkedPartitionRecord>> PlanAlignment(const LogPair& logs,
                                                                v1::LinkedPartitionRecord record);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_COPY_ALIGNMENT_H_
