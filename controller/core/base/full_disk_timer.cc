#include "controller/core/base/full_disk_timer.h"

namespace conclave::controller {

void FullDiskTimer::Update(bool is_full, MonotonicTime now) {
  updated_at_ = now;
  if (is_full) {
    if (!full_since_) full_since_ = now;
    last_full_ = now;
    return;
  }
  full_since_.reset();
  if (last_full_ && now - *last_full_ >= kProbation) last_full_.reset();
}

}  // namespace conclave::controller
