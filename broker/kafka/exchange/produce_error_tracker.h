#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCE_ERROR_TRACKER_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCE_ERROR_TRACKER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/types/time.h"

namespace conclave::kafka {

// Remembers which partitions have just refused a batch of one connection with a transient error,
// for example after a new leader epoch. The batches that the client has sent after the refused
// batch then have a gap in their sequence. They must get a retriable error, too: after
// OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka raises its epoch and resends the in-flight batches of
// all partitions, which duplicates those that were stored. Not thread-safe.
class ProduceErrorTracker {
 public:
  // The name or the id of a topic, and the index of a partition.
  using Key = std::pair<std::string, int32_t>;

  // Begin() registers a produce request and returns its id. Call End() after Add() has been called
  // for its failed partitions.
  uint64_t Begin() { return *unanswered_.insert(unanswered_.end(), next_++); }
  void End(uint64_t request) { unanswered_.erase(request); }
  // Returns true if an earlier produce request is still in progress, and so may still fail.
  bool HasEarlier(uint64_t request) const {
    return !unanswered_.empty() && *unanswered_.begin() < request;
  }

  void Add(Key partition, MonotonicTime now) {
    if (now >= forget_at_) until_.clear();
    forget_at_ = now + kCaution;
    if (until_.size() < kMaxPartitions || until_.contains(partition))
      until_[std::move(partition)] = forget_at_;
  }

  bool ExplainsGap(const Key& partition, MonotonicTime now) const {
    const auto found = until_.find(partition);
    return found != until_.end() && now < found->second;
  }
  size_t EstimatedBytes() const { return until_.size() * 336; }

 private:
  // How long a partition's error is remembered. Batches that were in flight at the error arrive
  // within this time.
  static constexpr Duration kCaution = Duration::Seconds(10);
  static constexpr size_t kMaxPartitions = 4096;

  uint64_t next_ = 0;
  std::set<uint64_t> unanswered_;
  std::map<Key, MonotonicTime> until_;
  MonotonicTime forget_at_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCE_ERROR_TRACKER_H_
