#include "broker/partition/disk/write_failure_tracker.h"

#include <glog/logging.h>

#include "common/base/error/error.h"

namespace conclave::broker {

void WriteFailureTracker::Report(const PartitionId& id, const std::string& name,
                                 Operation operation, const absl::Status& result,
                                 MonotonicTime now) {
  if (result.ok()) {
    const auto failure = failures_.find({id, operation});
    if (failure != failures_.end()) failure->second.has_succeeded_since = true;
    return;
  }
  const v1::ErrorCode code = ErrorCodeOf(result);
  if (code != v1::STORAGE_ERROR && code != v1::OUT_OF_RESOURCES) return;
  const bool is_first = failures_.insert_or_assign({id, operation}, Failure{result, now}).second;
  LOG_IF(ERROR, is_first) << name
                          << ": cannot write to the log. If this lasts, other replicas lead "
                          << "the partitions of its data directory: " << Describe(result);
}

void WriteFailureTracker::Expire(MonotonicTime now) {
  std::erase_if(failures_, [now](const auto& entry) {
    const Failure& failure = entry.second;
    return now - failure.at >= (failure.has_succeeded_since ? kLeastMemory : kMemory);
  });
}

absl::Status WriteFailureTracker::Check() const {
  return failures_.empty() ? absl::OkStatus() : failures_.begin()->second.error;
}

}  // namespace conclave::broker
