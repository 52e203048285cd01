#ifndef CONCLAVE_TOOLS_CLI_PRODUCE_SEND_WINDOW_H_
#define CONCLAVE_TOOLS_CLI_PRODUCE_SEND_WINDOW_H_

#include <algorithm>
#include <atomic>
#include <cstddef>

#include "common/base/types/time.h"

namespace conclave::tools {

// Limits how many bytes 'conclave produce' passes to the producer ahead of the acknowledgements. If
// a quota slows the command, records would otherwise expire while they wait in the buffer.
//
// The limit starts small, grows with prompt acknowledgements, and shrinks with late ones. One
// thread may report results while others call bytes().
class SendWindow {
 public:
  static constexpr size_t kLeastBytes = size_t{1} << 20;

  // `timeout` is the delivery timeout, and `most` the size of the producer's buffer in bytes.
  SendWindow(Duration timeout, size_t most) : prompt_(timeout / 8), most_(most) {}

  size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

  // Reports that a record of this size was stored, `latency` after it was sent.
  void Acknowledged(size_t size, Duration latency) {
    const size_t next = latency < prompt_ ? bytes() + size : bytes() - std::min(size, bytes());
    bytes_.store(std::min(std::max(next, kLeastBytes), most_), std::memory_order_relaxed);
  }
  // Removes the limit after a delivery timeout. Otherwise, during an outage, the input would fail
  // one small window at a time, and each window would wait for the whole timeout.
  void TimedOut() { bytes_.store(most_, std::memory_order_relaxed); }

 private:
  const Duration prompt_;
  const size_t most_;
  std::atomic<size_t> bytes_ = kLeastBytes;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PRODUCE_SEND_WINDOW_H_
