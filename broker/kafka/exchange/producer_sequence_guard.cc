#include "broker/kafka/exchange/producer_sequence_guard.h"

namespace conclave::kafka {
namespace {

// The batches that the client has sent before it saw a refusal arrive within this time.
constexpr Duration kFirstBatchCaution = Duration::Seconds(60);
constexpr size_t kMaxFirstBatches = 4096;

// Sequence numbers continue at 0 after INT32_MAX.
bool IsLaterSequence(int32_t sequence, int32_t other) {
  const int64_t distance = (int64_t{sequence} - other) & INT32_MAX;
  return distance > 0 && distance < INT32_MAX / 2;
}

}  // namespace

bool ProducerSequenceGuard::Sent(const Batch& batch, MonotonicTime now) {
  if (now >= next_cleanup_) {
    std::erase_if(firsts_, [now](const auto& entry) { return entry.second.ends_at <= now; });
    next_cleanup_ = now + Duration::Seconds(1);
  }
  const auto first = firsts_.find(batch.key);
  // A batch for which there is no room may be behind another one for which there was none.
  if (first == firsts_.end() ? firsts_.size() >= kMaxFirstBatches
                             : IsLaterSequence(batch.sequence, first->second.sequence))
    return true;
  firsts_[batch.key] = {batch.sequence};
  return false;
}

void ProducerSequenceGuard::Answered(const Batch& batch, bool is_stored, MonotonicTime now) {
  const auto first = firsts_.find(batch.key);
  if (first == firsts_.end()) return;
  if (is_stored) {
    // The partition knows the producer now, and checks the order itself.
    firsts_.erase(first);
  } else if (first->second.sequence == batch.sequence) {
    first->second.ends_at = now + kFirstBatchCaution;
  }
}

}  // namespace conclave::kafka
