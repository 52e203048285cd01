#ifndef CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_
#define CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/metadata/position.h"
#include "common/data/metadata/security_metadata.h"
#include "conclave/v1/controller.pb.h"
#include "raft/node/raft_node.h"

namespace conclave::controller {

// These functions read the entries of the Raft log as batches of metadata.

// Parses a DATA entry. Returns CORRUPT_MESSAGE if it is not a batch.
absl::StatusOr<v1::CommittedBatch> ParseBatch(const raft::Entry& entry);

// Returns the batches after `position`, through the committed index `through`. Returns nullopt if
// the log does not have that position, or if the whole image is cheaper to send.
std::optional<std::vector<v1::CommittedBatch>> BatchesSince(const raft::RaftLog& log,
                                                            MetadataPosition position,
                                                            LogIndex through);

// Returns the users, ACLs and revocations for a controller that has applied its log only through
// the index `applied`, with the result `security`. The later entries may have been committed before
// a restart. Their revocations therefore count. If they change a user or an ACL, the result has no
// users and no ACLs, so that only administrators with a certificate or a token get in.
SecurityMetadata SecurityBeforeReplay(SecurityMetadata security, const raft::RaftLog& log,
                                      LogIndex applied);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_
