#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_LOG_DAMAGE_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_LOG_DAMAGE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// Explains why a log cannot be opened or read. Records that were on disk are lost (a wrong
// checksum, a truncated file, a missing segment), segments overlap, or a small file such as
// `log-start` is damaged. The log removes nothing because of this, unless the loss is accepted. The
// broker decides what to do, depending on whether another replica has the records.
struct LogDamage {
  // The damaged file, or the directory in which a file is missing.
  std::string file;
  // The position of the first damaged byte, as far as it is known.
  uint64_t position = 0;
  // The offsets of the records that cannot be read: [first_missing, end_missing).
  Offset first_missing;
  Offset end_missing;
  std::string what;
  // Set if no records are missing, but two segments contain the offsets [first_missing,
  // end_missing). Names the segment files that an operator can move out of the directory, because
  // other segments contain all their offsets. "?" if there is no such file.
  std::string surplus = {};
};

// Returns a STORAGE_ERROR with a description of the damage. The damage is also attached as a
// payload for DamageOf().
absl::Status DamageError(const LogDamage& damage);

// Returns the DamageError for a segment file that somebody has removed while the broker uses it.
absl::Status RemovedSegmentError(const std::string& file, Offset base, Offset next);

// Returns "FILE at byte N: WHAT; offsets A to B".
std::string DescribeDamage(const LogDamage& damage);
// Returns how an operator can repair the log if no other replica has the records.
std::string RepairAdvice(const LogDamage& damage);

// Returns the damage that a DamageError contains; nullopt for any other status.
std::optional<LogDamage> DamageOf(const absl::Status& status);

// Returns true if `status` is the error of a file that the disk could not read. The log treats
// unreadable bytes like corrupt bytes.
bool IsReadFailure(const absl::Status& status);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_LOG_DAMAGE_H_
