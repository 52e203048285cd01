#include "broker/server/fetch/message_size_tuner.h"

#include <algorithm>
#include <utility>

namespace conclave::broker {
namespace {

// This size crosses a link of 1 Mbit/s in half a second.
constexpr size_t kFirstMessageBytes = 64 << 10;
// The limit grows after a fast message, and shrinks after a slow one.
constexpr Duration kFastMessage = Duration::Milliseconds(500);
constexpr Duration kSlowMessage = Duration::Seconds(2);

}  // namespace

MessageSizeTuner::MessageSizeTuner(size_t most)
    : most_(most), limit_(std::min(most, kFirstMessageBytes)) {}

void MessageSizeTuner::OnSent(size_t bytes, MonotonicTime now) {
  sent_bytes_ = bytes;
  sent_at_ = now;
}

void MessageSizeTuner::OnDrained(MonotonicTime now) {
  if (!sent_at_) return;
  const Duration time = now - *std::exchange(sent_at_, std::nullopt);
  // A small message proves nothing about large ones, so the new limit depends on its size.
  if (time < kFastMessage) limit_ = std::clamp(2 * sent_bytes_, limit_, most_);
  if (time > kSlowMessage) limit_ = std::min(most_, std::max(limit_ / 2, kFirstMessageBytes));
}

}  // namespace conclave::broker
