#ifndef CONCLAVE_COMMON_DATA_METADATA_HISTORY_MARK_H_
#define CONCLAVE_COMMON_DATA_METADATA_HISTORY_MARK_H_

#include <cstdint>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/position.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {

// Identifies one state of the metadata. A position alone is not enough: a quorum that was
// bootstrapped again, or restored from a backup, uses the same positions for other changes.
struct HistoryMark {
  // The id of the quorum that wrote the metadata. It is unset if there is no metadata yet, or if an
  // older version wrote the metadata.
  QuorumId quorum;
  // The position of the last metadata batch.
  MetadataPosition position;
  // The timestamp of the last metadata batch, in milliseconds since 1970.
  int64_t changed_unix_ms = 0;
  // The timestamp of the first metadata batch in the Raft term of `position`.
  int64_t term_started_unix_ms = 0;

  // Converts the Protobuf form. An invalid quorum id is treated as unset.
  static HistoryMark FromProto(const v1::HistoryMark& proto);
  v1::HistoryMark ToProto() const;

  friend bool operator==(const HistoryMark&, const HistoryMark&) = default;
};

// Returns a text such as "quorum 3x… at index 12 (term 2)".
std::string ToString(const HistoryMark& mark);

// A recovery of the quorum raises all leader epochs and partition epochs to a multiple of this
// number. The recovery may have lost changes that raised the epochs, and the jump avoids using
// those epochs twice.
inline constexpr int32_t kRecoveryEpochStep = 1'000'000;

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_HISTORY_MARK_H_
