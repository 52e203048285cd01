#ifndef CONCLAVE_BROKER_SERVER_LIVENESS_METADATA_FRESHNESS_TRACKER_H_
#define CONCLAVE_BROKER_SERVER_LIVENESS_METADATA_FRESHNESS_TRACKER_H_

#include <cstddef>
#include <iterator>
#include <map>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Finds the latest time at which the broker's metadata is known to have been up to date. The reply
// to a heartbeat contains the controller's commit index. Once the broker has applied that index, it
// knows every change that was committed before it sent the heartbeat. Not thread-safe.
class MetadataFreshnessTracker {
 public:
  // Reports the reply to a heartbeat that was sent at `sent_at`. Report the replies in the order in
  // which the heartbeats were sent.
  void Add(MonotonicTime sent_at, LogIndex commit_index) {
    if (waiting_.size() >= kMaxWaiting) waiting_.erase(std::prev(waiting_.end()));
    // A new controller may report a smaller index. Its reply still replaces the older ones.
    waiting_.erase(waiting_.lower_bound(commit_index), waiting_.end());
    waiting_[commit_index] = sent_at;
  }

  // Returns the latest time at which the metadata was up to date, given that the broker has applied
  // the index `applied`. Returns nullopt if there is no later time than at the previous call.
  std::optional<MonotonicTime> Take(LogIndex applied) {
    const auto end = waiting_.upper_bound(applied);
    if (end == waiting_.begin()) return std::nullopt;
    const MonotonicTime confirmed = std::prev(end)->second;
    waiting_.erase(waiting_.begin(), end);
    return confirmed;
  }

 private:
  static constexpr size_t kMaxWaiting = 100;

  std::map<LogIndex, MonotonicTime> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LIVENESS_METADATA_FRESHNESS_TRACKER_H_
