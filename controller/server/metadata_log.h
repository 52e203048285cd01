#ifndef CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_
#define CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/metadata/position.h"
#include "common/data/metadata/security_metadata.h"
#include "conclave/internal/controller.pb.h"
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

// Returns the users, ACLs and revocations to enforce while a restarted controller replays its log.
// `security` is the state at the index `applied`. Later entries may already be committed, so the
// result includes their revocations. If a later entry changes a user or an ACL, the result has no
// users and no ACLs. Only administrators with a certificate or a token then have access.
SecurityMetadata SecurityBeforeReplay(SecurityMetadata security, const raft::RaftLog& log,
                                      LogIndex applied);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_
