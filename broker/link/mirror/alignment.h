#ifndef CONCLAVE_BROKER_LINK_MIRROR_ALIGNMENT_H_
#define CONCLAVE_BROKER_LINK_MIRROR_ALIGNMENT_H_

#include "absl/status/statusor.h"
#include "broker/link/mirror/source_and_mirror.h"
#include "common/base/executor/future.h"
#include "conclave/internal/link_records.pb.h"

namespace conclave::link {

// Decides from which offset a mirror can continue to copy its source partition, and returns the
// partition's next state. It applies to new mirrors, existing topics that a link has taken over,
// and repairs. The result may request a rewind (truncation); see docs/decisions/0081-links.md.
Future<absl::StatusOr<v1::LinkedPartitionRecord>> PlanAlignment(const SourceAndMirror& logs,
                                                                v1::LinkedPartitionRecord record);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_ALIGNMENT_H_
