#ifndef CONCLAVE_BROKER_LINK_MIRROR_SOURCE_AND_MIRROR_H_
#define CONCLAVE_BROKER_LINK_MIRROR_SOURCE_AND_MIRROR_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/mirror/mirror_target.h"
#include "broker/link/mirror/one_sided_values.h"
#include "broker/link/mirror/record_comparison.h"
#include "broker/link/source/source_client.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_offsets.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/link.pb.h"

namespace conclave::link {

// What a verification of a compacted partition must remember between its requests.
struct VerificationState {
  OneSidedValues one_sided;
  // True if all copied records are compared, and only later records of the source are still read.
  bool has_compared_all = false;
};

// The log of a linked partition and the log of its source, at one moment and in one leader epoch of
// each. It reads both to compare them.
//
// Not thread-safe. It must outlive its futures, and the references must outlive it.
struct SourceAndMirror {
  // Asks the source for the leader and the offsets of the partition; see
  // SourceMetadata::GetLeader().
  static Future<absl::StatusOr<SourceAndMirror>> Open(SourceClient& source, MirrorTarget& target,
                                                      std::string topic,
                                                      std::string source_topic_id,
                                                      int32_t partition);

  // The offsets that both logs have.
  Offset common_start() const { return std::max(log.start, bounds.start); }
  Offset common_end() const { return std::min(log.end, bounds.end); }

  // Continues the comparison until it reaches `end`, a difference, or the deadline.
  Future<absl::Status> Compare(RecordComparison& comparison, Offset end,
                               MonotonicTime deadline) const;
  // Compares the newest records at the offsets that both the mirror and the source have. It goes
  // further back until it has found `equal_records` equal records before the first difference, or
  // has reached the start.
  Future<absl::StatusOr<RecordComparison>> CompareEnds(
      int64_t equal_records, std::optional<LeaderEpoch> last_source_epoch) const;
  // Returns the offset of a record of the source between `from` and common_end() that is the last
  // one with its key, so that no compaction can have removed it; nullopt if there is none.
  Future<absl::StatusOr<std::optional<Offset>>> FindRecordWithoutSuccessor(Offset from) const;
  // Compares the mirror's records from `from` to `end` with the source, to answer a
  // VerifyLinkRequest.
  Future<absl::StatusOr<v1::VerifyLinkResponse>> Verify(Offset from, Offset end,
                                                        VerificationState& state) const;

  SourceClient& source;
  MirrorTarget& target;
  SourceLeader leader;
  SourceBounds bounds;
  MirrorLogState log;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_SOURCE_AND_MIRROR_H_
