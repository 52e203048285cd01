#include "raft/node/snapshot_writer.h"

#include <glog/logging.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "raft/storage/snapshot_codec.h"

namespace conclave::raft {

void SnapshotWriter::Count(const Entry& entry) {
  executor_.CheckCurrent();
  if (bytes_ == 0) due_at_ = std::min(due_at_, executor_.clock().Now() + limits_.interval);
  bytes_ += entry.Bytes();
}

bool SnapshotWriter::IsDue(bool is_needed) const {
  const MonotonicTime now = executor_.clock().Now();
  return now >= not_before_ && (is_needed || bytes_ >= limits_.bytes || now >= due_at_);
}

void SnapshotWriter::Write(LogPrefix prefix, Serialize serialize,
                           std::function<void(Snapshot)> saved) {
  executor_.CheckCurrent();
  bytes_ = 0;
  due_at_ = not_before_ = MonotonicTime::Never();
  background_.Post([this, prefix = std::move(prefix), serialize = std::move(serialize),
                    saved = std::move(saved)] {
    const Snapshot snapshot{prefix, std::make_shared<const std::string>(serialize())};
    executor_.Post([this, snapshot, saved, status = directory_.Save(ToFile(snapshot))] {
      not_before_ = executor_.clock().Now();
      last_result_ = status;
      if (status.ok()) return saved(snapshot);
      ++failures_;
      due_at_ = not_before_ = not_before_ + kPauseAfterFailure;
      LOG(ERROR) << "Cannot write a snapshot of the metadata. The controller keeps its log and "
                    "tries again: "
                 << Describe(status);
    });
  });
}

}  // namespace conclave::raft
