#include "broker/log/changes/derived_state_checkpoint.h"

#include <utility>

namespace conclave::log {

void DerivedStateCheckpoint::Request(Offset offset) {
  if (snapshot_ != nullptr || is_running_ || log_.derived->stored_through() >= offset) return;
  snapshot_ = std::make_shared<DerivedLogState>(*log_.derived);
  end_ = log_.log_end();
}

FileChange DerivedStateCheckpoint::Begin() {
  is_running_ = true;
  const std::shared_ptr<DerivedLogState> snapshot = std::exchange(snapshot_, nullptr);
  return FileChange(
      FileChange::Kind::kOther, "store the leader epochs and the producers",
      [snapshot] { return snapshot->StoreAll(); },
      [this, snapshot](const absl::Status& result) {
        is_running_ = false;
        log_.derived->CopyWasStored(*snapshot);
        return result;
      });
}

}  // namespace conclave::log
