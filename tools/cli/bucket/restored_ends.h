#ifndef CONCLAVE_TOOLS_CLI_BUCKET_RESTORED_ENDS_H_
#define CONCLAVE_TOOLS_CLI_BUCKET_RESTORED_ENDS_H_

#include "absl/status/statusor.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

// Describes a restore that has happened earlier: where each partition ended, according to its
// leader. The result has only the names of `topics`, and the ends of those partitions that were
// restored.
absl::StatusOr<v1::SetBucketResponse> FindRestoredEnds(AdminSession& session,
                                                       const v1::DescribeTopicsResponse& topics);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUCKET_RESTORED_ENDS_H_
