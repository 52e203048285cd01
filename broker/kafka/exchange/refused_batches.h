#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_REFUSED_BATCHES_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_REFUSED_BATCHES_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/types/time.h"

namespace conclave::kafka {

// Remembers which partitions have just refused a batch of one connection for a passing reason, such
// as a new leader epoch. The batches that the client has sent behind it then have a gap in their
// sequence. They must get a passing error, too: after OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka
// raises its epoch and repeats the open batches of all partitions, which duplicates those that were
// stored. Not thread-safe.
class RefusedBatches {
 public:
  // The name or the id of a topic, and the index of a partition.
  using Key = std::pair<std::string, int32_t>;

  // Call Begin() when a produce request starts, and End() after its refusals have been added.
  uint64_t Begin() { return *unanswered_.insert(unanswered_.end(), next_++); }
  void End(uint64_t request) { unanswered_.erase(request); }
  // Returns true if a request before this one may still be refused.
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
  // The batches that the client has sent before it saw the refusal arrive within this time.
  static constexpr Duration kCaution = Duration::Seconds(10);
  static constexpr size_t kMaxPartitions = 4096;

  uint64_t next_ = 0;
  std::set<uint64_t> unanswered_;
  std::map<Key, MonotonicTime> until_;
  MonotonicTime forget_at_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_REFUSED_BATCHES_H_
