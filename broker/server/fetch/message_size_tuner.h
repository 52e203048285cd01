#ifndef CONCLAVE_BROKER_SERVER_FETCH_MESSAGE_SIZE_TUNER_H_
#define CONCLAVE_BROKER_SERVER_FETCH_MESSAGE_SIZE_TUNER_H_

#include <cstddef>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::broker {

// Adapts the size of a fetch stream's messages to the speed of its connection. A consumer can use
// only whole messages, and pings wait behind them. On a slow link, a large message would therefore
// look like a broker that hangs. Not thread-safe.
class MessageSizeTuner {
 public:
  // `most` is the maximum message size in bytes that the fetch request allows.
  explicit MessageSizeTuner(size_t most);

  // Returns the limit for the next message, in bytes.
  size_t limit() const { return limit_; }

  void OnSent(size_t bytes, MonotonicTime now);
  // Reports that the stream's send queue is empty. Further calls have no effect.
  void OnDrained(MonotonicTime now);

 private:
  const size_t most_;
  size_t limit_;
  // The size of the message that is still in the stream's send queue.
  size_t sent_bytes_ = 0;
  std::optional<MonotonicTime> sent_at_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_MESSAGE_SIZE_TUNER_H_
