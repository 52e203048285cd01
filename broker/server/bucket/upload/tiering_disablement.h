#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_TIERING_DISABLEMENT_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_TIERING_DISABLEMENT_H_

#include <algorithm>
#include <optional>
#include <span>

#include "common/base/types/ids.h"

namespace conclave::broker {

// Decides for one leadership which uploaded records are deleted when tiering is disabled
// (remote.log.delete.on.disable). Only a leader that sees the setting change deletes records, and
// only once. A later leader cannot tell why a disk lacks old records: the replica may be new, or
// the cluster may have been restored. Not thread-safe.
class TieringDisablement {
 public:
  // Reports whether tiering is disabled. `kept_starts` has, for each replica, the offset from which
  // its disk keeps all records. It is empty until all replicas have reported this offset.
  void Observe(bool is_switched_off, std::span<const Offset> kept_starts) {
    common_start_.reset();
    if (!is_switched_off) {
      may_delete_ = true;
      log_start_ = Offset();
    } else if (!kept_starts.empty()) {
      if (may_delete_) log_start_ = std::ranges::min(kept_starts);
      may_delete_ = false;
      common_start_ = std::ranges::max(kept_starts);
    }
  }

  // No disk had the records below this offset when tiering was switched off, so the leader deletes
  // them in the bucket.
  Offset log_start() const { return log_start_; }
  // Returns true if tiering is switched off, and each disk keeps the records from `offset` on.
  bool DoAllDisksKeep(Offset offset) const { return common_start_ && *common_start_ <= offset; }

 private:
  bool may_delete_ = false;
  Offset log_start_;
  std::optional<Offset> common_start_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_TIERING_DISABLEMENT_H_
