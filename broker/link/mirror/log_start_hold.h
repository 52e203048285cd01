#ifndef CONCLAVE_BROKER_LINK_MIRROR_LOG_START_HOLD_H_
#define CONCLAVE_BROKER_LINK_MIRROR_LOG_START_HOLD_H_
#include <algorithm>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::link {

// Decides how far the log start of a mirror may follow that of its source. The groups of the last
// consistent cut may still need records that the source has deleted. Not thread-safe.
class LogStartHold {
 public:
  // Without a new cut, the mirror deletes the records after one to two times this duration, so that
  // its disk does not fill.
  static constexpr Duration kLimit = Duration::Seconds(3600);

  // Reports that no group needs the records before `offset`.
  void Release(Offset offset) { released_ = std::max(released_, offset); }

  Offset AllowedStart(Offset source_start, MonotonicTime now) {
    if (now - waiting_since_ >= kLimit) Release(waiting_);
    if (waiting_ <= released_) {
      waiting_ = source_start;
      waiting_since_ = now;
    }
    return std::min(released_, source_start);
  }

 private:
  Offset released_;
  // The oldest log start of the source that the mirror has not followed.
  Offset waiting_;
  MonotonicTime waiting_since_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_LOG_START_HOLD_H_
