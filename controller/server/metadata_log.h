#ifndef CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_
#define CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "common/metadata/history_mark.h"
#include "common/metadata/image.h"
#include "common/metadata/position.h"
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

// Returns the mark of the entry that has the same index as `seen`, for Continues(). Returns nullopt
// if the log has no such entry.
std::optional<HistoryMark> FindLogged(const raft::RaftLog& log, const HistoryMark& seen);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_METADATA_LOG_H_
