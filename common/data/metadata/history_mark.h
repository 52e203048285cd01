#ifndef CONCLAVE_COMMON_DATA_METADATA_HISTORY_MARK_H_
#define CONCLAVE_COMMON_DATA_METADATA_HISTORY_MARK_H_

#include <cstdint>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/position.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave {

// Identifies one state of the metadata. A position alone is not enough: a quorum that was founded
// again, or restored from a copy, uses the same positions for other changes.
struct HistoryMark {
  // None if there is no metadata yet, or an older version has written it.
  QuorumId quorum;
  // The position of the last batch, and the time in it, in milliseconds since 1970.
  MetadataPosition position;
  int64_t changed_unix_ms = 0;
  // The time in the first batch of the same term.
  int64_t term_started_unix_ms = 0;

  // An invalid quorum id counts as none.
  static HistoryMark FromProto(const v1::HistoryMark& proto);
  v1::HistoryMark ToProto() const;

  friend bool operator==(const HistoryMark&, const HistoryMark&) = default;
};

// Returns a text such as "quorum 3x… at index 12 (term 2)".
std::string ToString(const HistoryMark& mark);

// A recovery of the quorum raises all leader epochs and partition epochs to a multiple of this
// number, because lost changes may have used the next epochs.
inline constexpr int32_t kRecoveryEpochStep = 1'000'000;

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_HISTORY_MARK_H_
