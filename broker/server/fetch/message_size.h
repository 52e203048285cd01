#ifndef CONCLAVE_BROKER_SERVER_FETCH_MESSAGE_SIZE_H_
#define CONCLAVE_BROKER_SERVER_FETCH_MESSAGE_SIZE_H_

#include <cstddef>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::broker {

// Adapts the size of a fetch stream's messages to the speed of its connection. A consumer can use
// only whole messages, and pings wait behind them. On a slow link, a large message would therefore
// look like a broker that hangs. Not thread-safe.
class MessageSize {
 public:
  // `most` is the limit of the request, in bytes.
  explicit MessageSize(size_t most);

  // Returns the limit for the next message, in bytes.
  size_t limit() const { return limit_; }

  void OnSent(size_t bytes, MonotonicTime now);
  // Reports that the network has taken all messages. Further calls have no effect.
  void OnDrained(MonotonicTime now);

 private:
  const size_t most_;
  size_t limit_;
  // These two describe the message that the network has not taken yet.
  size_t sent_bytes_ = 0;
  std::optional<MonotonicTime> sent_at_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_MESSAGE_SIZE_H_
